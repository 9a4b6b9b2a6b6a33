// @module-tag slow
// @module-tag real-time
/** The output and exit codes of the commands that show and change the membership. */
import { freePorts } from 'tools/testing'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Member } from '../../src/members.ts'
import { startFakeServer } from '../support/fake-server.ts'
import {
  CliProcess,
  eventually,
  ProcessCluster,
  run,
  STABLE_LEADER,
} from '../support/process-cluster.ts'

let cluster: ProcessCluster

beforeAll(async () => {
  cluster = await ProcessCluster.start(3, STABLE_LEADER)
})

afterAll(() => cluster.remove())

async function runOnLeader(...args: readonly string[]) {
  return run(...args, ...(await cluster.leaderOptions()))
}

/** A line of `members` output, without the leader's marker. */
const memberLine = ({ id, raft, http }: Member) => `${id}=${raft}/${http.split(':')[1]}`

test('members lists the cluster, and transfer changes the leader', async () => {
  const oldLeaderId = await cluster.leader()
  const members = await runOnLeader('members')
  const lines = cluster.members.map(memberLine)
  lines[oldLeaderId] += ' (leader)'
  expect(members).toMatchObject({ code: 0, output: `${lines.join('\n')}\n` })

  const to = (oldLeaderId + 1) % 3
  const transfer = await runOnLeader('transfer', '--to', `${to}`)
  expect(transfer).toMatchObject({ code: 0, output: `server ${to} is the leader\n` })
  expect(await cluster.leader()).toBe(to)
  const log = () => cluster.program(oldLeaderId).stderr
  await expect.poll(log).toContain(`is transferring leadership to ${to}`)
  // Transferring to the current leader is a no-op.
  const repeated = await runOnLeader('transfer', '--to', `${to}`, '--json')
  expect(JSON.parse(repeated.output)).toMatchObject({ leader: to, removed: [] })
  const unknownTarget = await runOnLeader('transfer', '--to', '7')
  expect(unknownTarget).toMatchObject({
    code: 1,
    errors: 'not done: there is no other member with that ID\n',
  })
})

test('a server is added, remembers its address, moves, and is removed permanently', async () => {
  const member = await cluster.reserveMember()
  const { id } = member
  const memberSpec = memberLine(member)
  const address = memberSpec.replace(/^.*=/, '')
  const serveArgs = [
    'serve',
    '--id',
    `${id}`,
    '--data',
    cluster.dataDir(id),
    ...STABLE_LEADER,
  ]
  const joiner = new CliProcess([...serveArgs, '--address', address])
  await eventually('the server did not start', () => cluster.status(id))
  // A wrong HTTP port gets a warning, and repeating the command corrects it.
  const typo = await runOnLeader('add-server', `${id}=${member.raft}/1`)
  expect(typo.code).toBe(0)
  expect(typo.errors).toMatch(/^warning: .* 127\.0\.0\.1:1$/m)
  const add = await runOnLeader('add-server', memberSpec)
  expect(add.code).toBe(0)
  expect(add.errors).not.toContain('warning')
  expect(add.output).toContain(`${memberSpec}\n`)
  expect((await runOnLeader('add-server', memberSpec)).output).toBe(add.output)
  const conflict = await runOnLeader('add-server', memberSpec.replace(/^\d+/, '9'))
  expect(conflict.code).toBe(1)
  expect(conflict.errors).toContain(`not done: server ${id} already uses ${member.raft}`)

  // Its address now comes from its log, and --cluster is ignored.
  expect((await joiner.kill('SIGTERM')).errors).toContain('waiting to be added')
  const restarted = new CliProcess([...serveArgs, '--cluster', '0=127.0.0.1:1/2'])
  await eventually('the server did not restart', () => cluster.status(id))
  const newStatus = await cluster.status(id)
  expect(newStatus?.members).toEqual(cluster.members)
  const { code, errors } = await restarted.kill('SIGTERM')
  expect(errors).toContain('ignoring --cluster')
  expect(code).toBe(0)

  // It moves, and tells the others its new address.
  const [raft, http] = await freePorts(2)
  const newAddress = `127.0.0.1:${raft}/${http}`
  const joinArgs = ['--join', cluster.address(0)]
  const moved = new CliProcess([...serveArgs, '--address', newAddress, ...joinArgs])
  cluster.members = cluster.members.map((each) =>
    each.id === id ? { id, raft: `127.0.0.1:${raft}`, http: `127.0.0.1:${http}` } : each,
  )
  await eventually('the new address was not recorded', async () => {
    const status = await cluster.status(id)
    return status?.members.at(-1)?.http === cluster.address(id) || null
  })

  cluster.forget(id)
  const removed = await runOnLeader('remove-server', `${id}`, '--json')
  expect(JSON.parse(removed.output)).toMatchObject({ removed: [id] })
  const { code: exitCode, errors: stderr } = await moved.ended
  expect(stderr).toContain('removed from the cluster; shutting down')
  expect(exitCode).toBe(0)
  const freshArgs = [
    '--data',
    `${cluster.dataDir(id)}-fresh`,
    '--address',
    newAddress,
    ...joinArgs,
  ]
  const rejoin = await run('serve', '--id', `${id}`, ...freshArgs)
  expect(rejoin.code).toBe(1)
  expect(rejoin.errors).toContain('IDs are never reused')
  const usedDataArgs = [
    '--data',
    cluster.dataDir(id),
    '--address',
    newAddress,
    ...joinArgs,
  ]
  const wrongId = await run('serve', '--id', '9', ...usedDataArgs)
  expect(wrongId.code).toBe(1)
  expect(wrongId.errors).toContain(`belongs to server ${id}, not server 9`)
  expect((await runOnLeader('remove-server', `${id}`)).code).toBe(0)
  const readded = await runOnLeader('add-server', memberSpec)
  expect(readded.code).toBe(1)
  expect(readded.errors).toContain('IDs are never reused')
  const unknownId = await runOnLeader('remove-server', '77')
  const message = 'not done: there is no server 77 in the cluster\n'
  expect(unknownId).toMatchObject({ code: 1, errors: message })
})

test('add-server warns of a stranger at the HTTP port, if it can reach the leader', async () => {
  const stranger = await startFakeServer(200, '{}')
  const addWithLeaderAt = async (http: string) => {
    const view = { leader: 0, members: [{ id: 0, raft: '127.0.0.1:2', http }] }
    const server = await startFakeServer(200, JSON.stringify(view))
    return run('add-server', `3=${stranger.replace(':', ':3/')}`, '--server', server)
  }
  expect(await addWithLeaderAt(await startFakeServer(200, '{"id":0}'))).toMatchObject({
    code: 0,
    errors: expect.stringContaining(stranger),
  })
  expect(await addWithLeaderAt('127.0.0.1:1')).toMatchObject({ code: 0, errors: '' })
})
