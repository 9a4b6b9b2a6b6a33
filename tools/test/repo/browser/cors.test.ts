// @module-tag slow
// @module-tag real-time
/** Only a real browser enforces CORS and changes Origin after a redirect. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, vi } from 'vitest'
import { launchBrowser } from '../../../src/repo/browser/launch.ts'
import { startHttpCluster } from '../../support/http-cluster.ts'
import { pageTest } from '../../support/page-test.ts'
import { exhaustiveUnless } from '../../support/sizes.ts'

for (const part of ['part4', 'part5', 'part6', 'part7'])
  pageTest(
    `${part}: a page can use a follower only if its origin is allowed`,
    exhaustiveUnless(part === 'part7'),
    async () => {
      const site = createServer((_, response) => response.end('page'))
      await once(site.listen(0, '127.0.0.1'), 'listening')
      onTestFinished(() => void site.close())
      const { port } = site.address() as AddressInfo
      const browser = await launchBrowser('--no-proxy-server')
      onTestFinished(() => browser.close())
      const page = await browser.newPage()
      const origin = `http://localhost:${port}`
      await page.goto(origin)
      const { follower } = await startHttpCluster(part, 3, { allowOrigins: [origin] })
      const send = (method: string, body: string | null, headers = {}) =>
        page.evaluate(
          async ({ url, ...init }) => {
            const response = await fetch(url, init)
            const etag = response.headers.get('etag')
            return { status: response.status, etag, text: await response.text() }
          },
          { url: `http://${follower}/kv/a%2Fb`, method, body, headers },
        )
      // A busy machine can cause an election, and these requests are safe to retry.
      await vi.waitFor(async () => {
        const { status, etag } = await send('PUT', 'é')
        expect(status).toBe(200)
        expect((await send('PUT', 'x', { 'If-None-Match': '*' })).status).toBe(412)
        expect(await send('GET', null)).toEqual({ status: 200, etag, text: 'é' })
      }, 15_000)
      await page.goto(`http://127.0.0.1:${port}`)
      await expect(send('GET', null)).rejects.toThrow('Failed to fetch')
    },
  )
