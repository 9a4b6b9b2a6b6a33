// @module-tag slow
// @module-tag real-time
/** In-process servers whose directories are renamed, which they can't tell from deleted. */
import { mkdtempSync, renameSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { silentLogger } from 'tools/simulator'
import { freePorts } from 'tools/testing'
import { expect, onTestFinished, test } from 'vitest'
import { parseMembers } from '../../src/members.ts'
import { startServer } from '../../src/part7/node/serve.ts'

const POLLING = { timeout: 30_000 }

async function startCluster() {
  const directory = mkdtempSync(join(tmpdir(), 'raft-lost-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const ports = await freePorts(6)
  const members = parseMembers(
    [0, 1, 2].map((id) => `${id}=127.0.0.1:${ports[id]}/${ports[3 + id]}`).join(),
  )
  const folderOf = (id: number) => join(directory, `${id}`)
  const servers = await Promise.all(
    members.map(({ id }) =>
      startServer({
        ...{ id, members, explicit: members, join: [], folder: folderOf(id) },
        ...{ logger: silentLogger, insecure: false, lease: false, timeoutMs: 20_000 },
        ...{ allowOrigins: [], maxConnections: 100 },
      }),
    ),
  )
  onTestFinished(async () => void (await Promise.all(servers.map((s) => s.stop()))))
  const ask = async (id: number, method: string, path: string, body?: string) => {
    const url = `http://${members[id]?.http}${path}`
    const response = await fetch(url, { method, body: body ?? null })
    return `${response.status} ${await response.text()}`
  }
  const until = (pattern: RegExp, ...request: Parameters<typeof ask>) =>
    expect.poll(() => ask(...request), POLLING).toMatch(pattern)
  await until(/"unstarted":\[\]/, 0, 'GET', '/status')
  await until(/^200/, 0, 'PUT', '/kv/x', 'old')
  return {
    ...{ ask, until },
    lead: (id: number) => until(/^200/, id, 'POST', '/transfer', `{"to":${id}}`),
    async lose(id: number) {
      renameSync(folderOf(id), `${folderOf(id)}-moved`)
      await until(/^503 .*was deleted/, id, 'GET', '/ready')
    },
    putBack: (id: number) => renameSync(`${folderOf(id)}-moved`, folderOf(id)),
  }
}

// Windows cannot rename a directory that has an open file.
const testUnix = test.skipIf(process.platform === 'win32')

testUnix('without a majority of logs, only writes stop', async () => {
  const { ask, until, lead, lose, putBack } = await startCluster()
  await lose(0)
  await lose(1)
  for (const leader of [0, 2, 1]) {
    await lead(leader)
    await until(/^200 old/, leader, 'GET', '/kv/x')
    expect(await ask(leader, 'PUT', '/kv/x', 'new')).toMatch(/^503 .*on servers 0, 1\./)
    await until(/^200 .*x=old/s, 2, 'GET', '/snapshot')
  }
  putBack(0)
  await until(/^200/, 1, 'PUT', '/kv/x', 'new')
})

testUnix.each([
  ['the leader', 0],
  ['a follower', 1],
])('if %s has no log, a write waits for both other disks', async (_, id) => {
  const { ask, until, lead, lose } = await startCluster()
  await lead(0)
  await lose(id)
  await until(/^200/, 0, 'PUT', '/kv/x', 'on two disks')
  await ask(2, 'POST', '/block')
  let reply = 'none'
  void ask(0, 'PUT', '/kv/x', 'on one disk').then((text) => (reply = text))
  await until(/^200 on one disk/, 0, 'GET', '/kv/x')
  await until(/"id":2,"heardMsAgo":\d{4}/, 0, 'GET', '/status')
  expect(await ask(0, 'PUT', '/kv/x', 'later')).toMatch(/^503 .*too few running servers/)
  expect(reply).toBe('none')
  await ask(2, 'POST', '/unblock')
  await expect.poll(() => reply, POLLING).toMatch(/^200/)
})
