/** The fields that a rule test's scripted messages get from the learner's own code. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { AddedFields } from '../../../src/sim/harness/added-fields.ts'

type Entry = { command: string; term: number; position?: number }
type Request = {
  term: number
  prevLogIndex: number
  prevLogTerm: number
  entries: Entry[]
}

/** Tells everything about its log, in fields of its own. */
class Learner {
  role = 'Dead'
  currentTerm = 0
  votedFor = null
  id = 0
  log: Entry[] = []

  start() {}
  stop() {}

  submit(command: string) {
    this.log.push({ command, term: this.currentTerm, position: this.log.length + 1 })
  }

  requestVote() {
    return { term: this.currentTerm, voteGranted: true, voter: this.id }
  }

  appendEntries({ prevLogIndex, prevLogTerm, entries }: Request) {
    console.log('a learner’s line')
    const success = (this.log[prevLogIndex - 1]?.term ?? 0) === prevLogTerm
    if (success) this.log.push(...entries)
    const terms = this.log.map(({ term }) => term).join('')
    return { term: 99, success, conflictIndex: 99, terms }
  }
}

const fieldsOf = (Server = Learner) =>
  new AddedFields(
    ({ id }) => ({ server: Object.assign(new Server(), { id }) }),
    ['conflictIndex'],
  )

/** @returns a function that sends a request, and then one that delivers a reply to it. */
function scriptedPeer(
  fields = fieldsOf(),
  method: 'appendEntries' | 'requestVote' = 'appendEntries',
) {
  const send = vi.fn()
  const peer = fields.toReplies({ id: 2, appendEntries: send, requestVote: send })
  return (prevLogIndex: number, ...terms: number[]) => {
    const onReply = vi.fn()
    const entries = terms.map((term) => ({ command: 'x', term }))
    peer[method]({ term: 3, prevLogIndex, prevLogTerm: 3, entries }, onReply)
    const deliver = send.mock.lastCall?.[1]
    return (reply: object) => {
      deliver({ term: 3, ...reply })
      return onReply.mock.lastCall?.[0]
    }
  }
}

beforeEach(() => void vi.stubEnv('RAFT_WORDING', 'any'))
afterEach(() => {
  vi.unstubAllEnvs()
  vi.restoreAllMocks()
})

test('a reply gains the learner’s fields, none of ours, and prints nothing', () => {
  const log = vi.spyOn(console, 'log').mockImplementation(() => {})
  const reply = scriptedPeer()(2, 3)({ success: true })
  expect(reply).toEqual({ term: 3, success: true, terms: '333' })
  expect(log).not.toHaveBeenCalled()
  console.log('the console is back')
  expect(log).toHaveBeenCalledOnce()
  const vote = scriptedPeer(fieldsOf(), 'requestVote')(0)({ voteGranted: false })
  expect(vote).toEqual({ term: 3, voteGranted: false, voter: 2 })
})

test('a rejection comes from a log that fits its hint, or the earlier replies', () => {
  const send = scriptedPeer()
  const rejection = { success: false }
  expect(send(4)({ ...rejection, conflictTerm: 2, conflictIndex: 3 }).terms).toBe('1122')
  expect(send(4)({ ...rejection, conflictTerm: 0, conflictIndex: 2 }).terms).toBe('1')
  const early = send(4)
  send(1, 3)({ success: true })
  expect(early(rejection).terms).toBe('')
  expect(send(4)(rejection).terms).toBe('11')
  expect(send(500)({ success: true }).terms).toHaveLength(500)
})

test('an entry gains the fields that submit gives the entry at its index', () => {
  const appendEntries = vi.fn()
  const server = Object.assign(new Learner(), { appendEntries })
  fieldsOf().toEntries(server)
  const entries = [{ command: 'x', term: 2 }]
  server.appendEntries({ term: 2, prevLogIndex: 4, prevLogTerm: 1, entries })
  expect(appendEntries.mock.lastCall?.[0].entries).toEqual([
    { command: 'x', term: 2, position: 5 },
  ])
})

test('a stub, or an impossible request, leaves the reply as it was scripted', () => {
  class Unfinished extends Learner {
    override appendEntries(): never {
      throw new Error('not yet: appendEntries (5.3)')
    }
  }
  const reply = { term: 3, success: true }
  expect(scriptedPeer(fieldsOf(Unfinished))(0)(reply)).toEqual(reply)
  for (const prevLogIndex of [-1, Number.NaN, 1e9])
    expect(scriptedPeer()(prevLogIndex)(reply)).toEqual(reply)
})

test('outside an exercise, no other server runs', () => {
  vi.stubEnv('RAFT_WORDING', '')
  expect(scriptedPeer()(1)({ success: true })).toEqual({ term: 3, success: true })
})
