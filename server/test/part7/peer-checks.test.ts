import { realClock } from 'tools/simulator'
import { expect, test } from 'vitest'
import { toRaftMember } from '../../src/members.ts'
import { checkNewAddress } from '../../src/part7/node/peer-checks.ts'

test.each([
  ['accepts a member that keeps receiving entries', 0, null],
  ['rejects a copy that lacks one', 1, expect.objectContaining({ isFinal: true })],
])('the check of a new HTTP port %s', async (_, missing, expected) => {
  const moved = { id: 1, raft: 'a:7001', http: 'a:9001' }
  const members = [toRaftMember({ ...moved, http: 'a:8001' })]
  const configuration = { cluster: 'ours', members, removed: [] }
  const configurations = { ...configuration, latest: { configuration } }
  const matchIndex = new Map([[1, 10]])
  const request = async (server: string) => {
    const last = matchIndex.get(1) as number
    matchIndex.set(1, last + 1)
    const status = { ...configuration, ...moved, log: { last: last - missing } }
    const body = { text: async () => JSON.stringify(status) }
    return { statusCode: server === moved.http ? 200 : 404, headers: {}, body }
  }
  const network = { clock: realClock, connect: () => ({ request, close() {} }) }
  const leader = { role: 'Leader', configurations, matchIndex }
  expect(await checkNewAddress(network as never, leader as never, moved)).toEqual(
    expected,
  )
})
