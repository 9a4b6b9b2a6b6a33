/** hashicorp/raft's lines, as they come out of another program's JSON logger. */
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import { type Line, summarize } from '../cluster-logs.ts'

/** Each leader wins the next term, misses its peers, and steps down. */
function reigns(leaders: readonly number[]): Line[] {
  return leaders.flatMap((id, i): Line[] => {
    const [at, term] = [10 * i, i + 2]
    const peers = [1, 2, 3].filter((peer) => peer !== id)
    return [
      [id, at, 'heartbeat timeout reached, starting election', { 'last-leader-id': '' }],
      [id, at, 'entering candidate state', { node: {}, term }],
      [id, at, 'election won', { tally: 2, term }],
      [id, at, 'entering leader state', { leader: {} }],
      ...peers.map(
        (peer): Line => [id, at + 5, 'failed to contact', { 'server-id': `s${peer}` }],
      ),
      [id, at + 5, 'entering follower state', { follower: {}, 'leader-address': '' }],
    ]
  })
}

const iso = (seconds: number) => new Date(1.7e12 + seconds * 1000).toISOString()

async function leadersIn(lines: Line[], format: (line: Line) => string, file?: string) {
  const pages = await summarize(lines, format, file ? () => file : undefined)
  return pages.flatMap(({ terms }) => terms.flatMap(({ leader }) => leader ?? []))
}

test('a peer is never taken for the writer', { tags: 'slow' }, async () => {
  const property = fc.asyncProperty(
    fc.array(fc.integer({ min: 1, max: 3 }), { minLength: 2, maxLength: 4 }),
    fc.constantFrom(['time', 'msg'], ['ts', 'msg'], ['timestamp', 'message']),
    // A program that names the writer may put all servers in one file.
    fc.constantFrom(undefined, 'node_id', 'instance'),
    fc.tuple(fc.boolean(), fc.boolean()),
    async (leaders, [timeKey, messageKey], writerKey, [isExcerpt, isSorted]) => {
      const format = ([id, at, msg, fields]: Line) =>
        JSON.stringify({
          [timeKey]: iso(at),
          ...(isSorted && fields),
          [messageKey]: msg,
          ...fields,
          ...(writerKey && { [writerKey]: `s${id}` }),
        })
      const lines = reigns(leaders).slice(isExcerpt ? 4 : 0)
      expect(await leadersIn(lines, format, writerKey && 'all.log')).toEqual(
        leaders.slice(isExcerpt ? 1 : 0).map((id) => `s${id}`),
      )
    },
  )
  await fc.assert(property, seeded(30))
})

test("a program's own `server-id` is its writer, even with the library's words", async () => {
  const format = ([id, at, msg]: Line) =>
    JSON.stringify({ time: iso(at), msg, term: at, 'server-id': `n${id}` })
  const lines = [1, 2].map((id): Line => [id, id, 'entering leader state'])
  expect(await leadersIn(lines, format, 'all.log')).toEqual(['n1', 'n2'])
})
