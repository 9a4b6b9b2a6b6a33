// @module-tag slow
// @module-tag real-time
/** A backup that runs into a corrupt snapshot file. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { request } from 'undici'
import { expect, onTestFinished, test } from 'vitest'
import { eventually, ProcessCluster } from '../support/process-cluster.ts'

test('the backup fails, and the server replaces the file from memory', async () => {
  const cluster = await ProcessCluster.start(1)
  onTestFinished(() => cluster.remove())
  const url = `http://${cluster.address(0)}`
  const download = async () => (await request(`${url}/snapshot`)).body.text()
  await request(`${url}/kv/balance`, { method: 'PUT', body: '1000' })
  const healthySnapshot = await download()
  const name = readdirSync(cluster.dataDir(0)).find((each) =>
    each.includes('.snapshot-'),
  )
  const file = join(cluster.dataDir(0), name as string)
  writeFileSync(file, healthySnapshot.replace('balance=1000', 'balance=9000'))

  await expect(download()).rejects.toThrow()
  await eventually('the corruption is not logged', async () => {
    return cluster.program(0).stderr.includes(`cannot read ${file}`) || null
  })
  expect(await download()).toBe(healthySnapshot)
  expect(readFileSync(file, 'utf8')).toBe(healthySnapshot)
})
