// @module-tag real-time
/** Rejoining and file descriptor leaks, tested with in-process servers. */
import { once } from 'node:events'
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pino } from 'pino'
import { freePorts } from 'tools/testing'
import { request } from 'undici'
import { expect, onTestFinished, test, vi } from 'vitest'
import { FileStorage } from '../../../part7/src/storage.ts'
import { StartError } from '../../src/errors.ts'
import { type Member, parseMember, toRaftMember } from '../../src/members.ts'
import type { MembershipView } from '../../src/part7/cluster/membership.ts'
import {
  type KeyValueServer,
  type ServeOptions,
  startServer,
} from '../../src/part7/node/serve.ts'

/** Addresses for two servers. The first one forms the initial cluster. */
async function twoMembers(): Promise<{ folder: string; one: Member; two: Member }> {
  const directory = mkdtempSync(join(tmpdir(), 'raft-joining-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const ports = await freePorts(4)
  const [one, two] = [0, 1].map((id) =>
    parseMember(`${id}=127.0.0.1:${ports[2 * id]}/${ports[2 * id + 1]}`),
  ) as [Member, Member]
  return { folder: directory, one, two }
}

async function start(
  directory: string,
  self: Member,
  membership: Pick<ServeOptions, 'members' | 'join' | 'timing'>,
  log: string[] = [],
): Promise<KeyValueServer> {
  const server = await startServer({
    id: self.id,
    own: self,
    ...membership,
    folder: join(directory, `${self.id}`),

    logger: pino({}, { write: (line) => log.push(line) }),
    insecure: false,
    lease: false,
    timeoutMs: 20_000,
    allowOrigins: [],
    maxConnections: 100,
  })
  onTestFinished(() => server.stop())
  return server
}

async function fetchMembership({ http }: Member): Promise<MembershipView> {
  return (await request(`http://${http}/members`)).body.json() as Promise<MembershipView>
}

/** Writes a server's directory, with a log of configurations of the cluster `inLog`. */
function writeConfigurations(
  directory: string,
  { id }: Member,
  cluster: string,
  configurations: readonly (readonly Member[])[],
  logCluster = cluster,
) {
  mkdirSync(join(directory, `${id}`))
  const pathTo = (name: string) => join(directory, `${id}`, name)
  writeFileSync(pathTo('id'), `${id}\n`)
  writeFileSync(pathTo('cluster'), `${cluster}\n`)
  const entries = configurations.map((members) => ({
    term: 1,
    command: null,
    configuration: {
      cluster: logCluster,
      members: members.map(toRaftMember),
      removed: [],
    },
  }))
  const storage = new FileStorage(pathTo('raft.log'))
  storage.load()
  storage.saveTermAndVote(1, null)
  storage.saveEntries(1, entries)
  storage.sync()
  storage.close()
}

test('a server that only its own log lists as a member asks to be added', {
  tags: 'slow',
}, async () => {
  const { folder: directory, one, two } = await twoMembers()
  await start(directory, one, { members: [one], join: [] })
  const { cluster } = await vi.waitFor(async () => {
    const view = await fetchMembership(one)
    expect(view).toMatchObject({ cluster: expect.any(String), committed: true })
    return view
  }, 20_000)
  // Its log says that it was added, in an entry that the cluster overwrote.
  writeConfigurations(directory, two, cluster as string, [[one], [one, two]])
  const server = await start(directory, two, { members: [], join: [one.http] })
  await server.join()
  const { members } = await fetchMembership(one)
  expect(members.map(({ id }) => id)).toEqual([0, 1])
})

test('a server that leads at a new address records its own move', async () => {
  const { folder: directory, one, two } = await twoMembers()
  writeConfigurations(directory, one, 'ours', [[one]])
  const moved = { ...two, id: one.id }
  const timing = { electionTimeout: [20, 40] } as const
  await (await start(directory, moved, { members: [], join: [one.http], timing })).join()
  expect((await fetchMembership(moved)).members).toEqual([moved])
}, 20_000)

test("a joining server doesn't wait for an unresponsive contact", {
  tags: 'slow',
}, async () => {
  const { folder: directory, one, two } = await twoMembers()
  await start(directory, one, { members: [one], join: [] })
  const silentServer = createServer().listen(0, '127.0.0.1')
  onTestFinished(() => void silentServer.close())
  await once(silentServer, 'listening')
  const silentAddress = `127.0.0.1:${(silentServer.address() as AddressInfo).port}`
  const server = await start(directory, two, {
    members: [],
    join: [silentAddress, one.http],
  })
  await server.join()
  expect((await fetchMembership(one)).members.map(({ id }) => id)).toEqual([0, 1])
})

test('a server that is waiting to join ignores a survivor of the old cluster', {
  tags: 'slow',
}, async () => {
  const { folder: directory, one, two } = await twoMembers()
  const log: string[] = []
  // With the joiner's vote, the survivor would have a quorum of the old members.
  writeConfigurations(directory, one, 'old', [[one, two]])
  await start(directory, one, { members: [], join: [] })
  const joiner = await start(directory, two, { members: [], join: [one.http] }, log)
  void joiner.join()
  await vi.waitFor(() => {
    expect(log.join()).toContain('server 1 has not joined a cluster')
    expect(log.join()).toContain(`${one.http} knows no leader`)
  }, 20_000)
  expect(await fetchMembership(one)).toMatchObject({ leader: null })
  expect(existsSync(join(directory, '1', 'cluster'))).toBe(false)
})

test("a server doesn't campaign under a configuration of the cluster before a restore", {
  tags: 'slow',
}, async () => {
  const { folder: directory, one, two } = await twoMembers()
  const log: string[] = []
  writeConfigurations(directory, one, 'new', [[one]], 'old')
  await start(directory, one, { members: [one], join: [] }, log)
  // The control: a server that starts later, with longer timeouts, does get elected.
  writeConfigurations(directory, two, 'new', [[two]])
  const timing = { electionTimeout: [600, 700] } as const
  await start(directory, two, { members: [], join: [], timing })
  await vi.waitFor(
    async () => expect((await fetchMembership(two)).leader).toBe(1),
    20_000,
  )
  expect(await fetchMembership(one)).toMatchObject({ leader: null })
  expect(log.join()).toContain('its log ends in another cluster')
})

test('without onRejected, a rejected server stops, and its next start throws', {
  tags: 'slow',
}, async () => {
  const { folder: directory, one, two } = await twoMembers()
  const membership = { members: [one, two], join: [] }
  writeConfigurations(directory, one, 'ours', [[one, two]])
  const objector = await start(directory, one, membership)
  const rejected = await start(directory, two, membership)
  await vi.waitFor(
    () => expect(fetchMembership(two)).rejects.toThrow('ECONNREFUSED'),
    20_000,
  )
  await Promise.all([objector.stop(), rejected.stop()])
  for (const flags of [membership, { members: [], join: [one.http] }]) {
    const starting = start(directory, two, flags)
    await expect(starting).rejects.toThrow(StartError)
    await expect(starting).rejects.toThrow('has no data')
  }
})

test('a server that is told to join itself says so', async () => {
  const { folder: directory, one } = await twoMembers()
  const log: string[] = []
  void (await start(directory, one, { members: [], join: [one.http] }, log)).join()
  await vi.waitFor(() => expect(log.join()).toContain("this server's own address"))
})

/** Counts only this directory, because other tests share the process. */
function countOpenSnapshots(directory: string): number {
  return readdirSync('/proc/self/fd').filter((fd) => {
    try {
      const path = readlinkSync(`/proc/self/fd/${fd}`)
      return path.startsWith(directory) && path.includes('.snapshot-')
    } catch {
      return false // It was closed after we listed it.
    }
  }).length
}

const testOnLinux = test.skipIf(process.platform !== 'linux')

testOnLinux('HEAD /snapshot leaves no file open', { tags: 'slow' }, async () => {
  const { folder: directory, one } = await twoMembers()
  await start(directory, one, { members: [one], join: [] })
  await vi.waitFor(
    async () => expect((await fetchMembership(one)).leader).toBe(0),
    20_000,
  )
  // More data than a stream buffers.
  for (let i = 0; i < 8; i += 1) {
    const put = { method: 'PUT', body: 'x'.repeat(200_000) } as const
    await (await request(`http://${one.http}/kv/${i}`, put)).body.dump()
  }
  for (let i = 0; i < 5; i += 1) {
    const head = await request(`http://${one.http}/snapshot`, { method: 'HEAD' })
    expect(head.statusCode).toBe(200)
    expect(head.headers['content-type']).toBe('application/x-ndjson')
    await head.body.dump()
  }
  expect(countOpenSnapshots(directory)).toBe(0)
})
