// @module-tag slow
// @module-tag real-time
/** A reader keeps keys, logs and data in the clone. The site must publish none of them. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, onTestFinished, test, vi } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { launchBrowser } from '../../../src/repo/browser/launch.ts'
import { pageTest } from '../../support/page-test.ts'
import { run, scriptCommand } from '../../support/start-command.ts'
import { writeFiles } from '../../support/temp-folder.ts'
import { ScratchRepo } from '../docs/scratch.ts'
import { startDevServer } from './dev-server.ts'

const TIMEOUT_MS = 180_000
vi.setConfig({ testTimeout: TIMEOUT_MS })

pageTest(
  'the dev server serves the playground, and no file that it can do without',
  async () => {
    const address = await startDevServer(ROOT)
    const browser = await launchBrowser()
    onTestFinished(() => browser.close())
    const page = await browser.newPage()
    page.setDefaultTimeout(TIMEOUT_MS)
    const refused: string[] = []
    page.on('response', (response) => {
      if ([403, 500].includes(response.status())) refused.push(response.url())
    })
    await page.goto(`${address}/playground.html#part=1`)
    await page.getByRole('button', { name: 'Edit …' }).click()
    await page.locator('.cm-content', { hasText: 'import' }).waitFor()
    expect(refused).toEqual([])

    // Every package.json has this word, and the site needs none of them.
    const word = 'engines'
    const paths = [
      '/package.json',
      '/node_modules/playground/package.json',
      '/@id/part7/package.json',
      `/@id/${ROOT}/part7/package.json`,
      `/@fs${ROOT}/package.json`,
      `/@fs${ROOT}/part7/package.json`,
      `/@fs${ROOT}/node_modules/.pnpm/node_modules/part7/package.json`,
    ]
    const queries = [
      '',
      '?import',
      '?import&raw',
      '?import&mistake=figure-8',
      '?import&vue&src=1',
    ]
    for (const url of paths.flatMap((path) => queries.map((query) => path + query)))
      expect(await (await fetch(address + url)).text(), url).not.toContain(word)
  },
)

test("a diff page leaves out a reader's files in a part's folder", async () => {
  const scratch = new ScratchRepo(ROOT)
  onTestFinished(() => scratch.remove())
  const cwd = scratch.folder
  for (const file of ['part2/tls/token', 'part2/src/keys.ndjson'])
    writeFiles(cwd, { [file]: 'hunter2\n' })
  const script = `
    import { writeDiff } from './scripts/site/diffs.ts'
    writeDiff({ path: '', from: 'part1', to: 'part2' }, '.')`
  const expectOnlyOurFiles = async () => {
    await run(scriptCommand(script), { cwd, reject: true })
    const html = readFileSync(join(cwd, 'index.html'), 'utf8')
    expect(html.includes('src/raft.ts')).toBe(true)
    expect(html.match(/hunter2|tls\/token|left out[.:]/gi)).toBeNull()
  }
  // First as in an unpacked archive, where git tracks nothing.
  await expectOnlyOurFiles()
  await execa('git', ['add', 'part1', 'part2/src/*.ts'], { cwd })
  await expectOnlyOurFiles()
})
