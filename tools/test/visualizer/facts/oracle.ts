/** Reads the servers' memory as each line is logged, and holds the page's facts to it. */
import { deepStrictEqual } from 'node:assert'
import { Readable } from 'node:stream'
import { onTestFinished, vi } from 'vitest'
import type { Rpc, TestLogLine } from '../../../src/base/testlog/event.ts'
import { Simulation } from '../../../src/sim/simulator/simulation.ts'
import { compareCandidate, electionAt } from '../../../src/visualizer/facts/elections.ts'
import {
  believedHolders,
  checkConsistency,
  commitChange,
  hasEntry,
  holdersAt,
  lastEntry,
  lossOf,
  type Position,
} from '../../../src/visualizer/facts/entries.ts'
import { lastCrash, ROLE, stateBefore } from '../../../src/visualizer/facts/servers.ts'
import { committedCount } from '../../../src/visualizer/facts/totals.ts'
import type { Timeline } from '../../../src/visualizer/model/timeline.ts'
import { pageOf } from '../logs.ts'

type Fact = (timeline: Timeline, row: number, lane: number) => unknown

/** A crash can only touch the end of a log. */
const TAIL_LENGTH = 20

export class Oracle {
  readonly lines: Buffer[] = []
  /** What was checked, such as "loss crashAfterSync". */
  readonly seen = new Set<string>()
  private simulation!: Simulation
  private readonly claims: { name: string; row: number; truth: unknown; fact: Fact }[] =
    []
  private readonly voteTerms = new Map<string, number>()
  private readonly votes = new Set<string>()
  private readonly committed = new Set<number>()
  private readonly commitIndexes = new Map<number, number>()
  private readonly crashes = new Map<
    number,
    { row: number; tail: Position[]; synced: number }
  >()
  private readonly isCorrect: boolean

  /** Watches the next simulation. @param isCorrect whether to trust the servers' own decisions. */
  constructor(isCorrect: boolean) {
    this.isCorrect = isCorrect
    const adopt = (simulation: Simulation) => {
      this.simulation = simulation
    }
    const spy = vi.spyOn(Simulation.prototype, 'boot')
    spy.mockImplementation(function (this: Simulation, id) {
      spy.mockRestore()
      adopt(this)
      return this.boot(id)
    })
    onTestFinished(() => spy.mockRestore())
  }

  /** The test log's destination. */
  write(text: string): void {
    this.lines.push(Buffer.from(text))
    const line: TestLogLine = JSON.parse(text)
    const { event, server: id, fault, role, rpc } = line
    if (fault?.kind === 'crash') this.onCrash(fault.peer as number)
    if (id === undefined || role === 'Dead' || line.teardown) return
    if (rpc) this.onMessage(id, event, rpc)
    if (event === 'role' && role === 'Leader') this.onElection(id)
    if (event === 'role' && role === 'Candidate' && this.isCorrect)
      this.claim(
        'prior term',
        this.view(id).term - 1,
        (page, row) => stateBefore(page, row).term,
      )
    if (event === 'commit') this.onCommit(id)
    if (event === 'start') this.onStart(id)
    if (!['start', 'commit', 'snapshot'].includes(event)) return
    this.commitIndexes.set(id, this.view(id).commitIndex)
  }

  async check(): Promise<Timeline> {
    if (this.isCorrect) this.claim('total', this.committed.size, committedCount)
    const inputs = [{ name: 'log', stream: Readable.from(this.lines) }]
    const { timeline } = await pageOf('', { inputs })
    for (const { name, row, truth, fact } of this.claims) {
      const found = fact(timeline, row, timeline.lane[row] ?? 0)
      deepStrictEqual({ name, row, value: found }, { name, row, value: truth })
      this.seen.add(typeof truth === 'string' ? `${name} ${truth}` : name)
    }
    return timeline
  }

  private claim(name: string, truth: unknown, fact: Fact): void {
    this.claims.push({ name, row: this.lines.length - 1, truth, fact })
  }

  private view(id: number) {
    return this.simulation.view(id)
  }

  // biome-ignore lint/suspicious/noExplicitAny: each part has its own private fields
  private raft(id: number): any {
    const server = this.simulation.server(id)
    return 'consensus' in server ? server.consensus : server
  }

  private quorum(id: number, counts: (member: number) => boolean) {
    const members = [...(this.view(id).members ?? this.simulation.ids)]
    const counted = members.filter(counts).sort((a, b) => a - b)
    return {
      members,
      counted,
      isMajority: counted.length > members.length - counted.length,
    }
  }

  private has(id: number, { index, term }: Position): boolean {
    if (!this.simulation.ids.includes(id)) return false
    if (this.simulation.machine(id).crashed && index > this.raft(id).lastSynced)
      return false
    return (
      index < this.view(id).firstIndex || this.view(id).entryAt(index)?.term === term
    )
  }

  private position(id: number, index: number): Position {
    return {
      index,
      term: this.view(id).entryAt(index)?.term ?? this.raft(id).base?.term ?? 0,
    }
  }

  private onMessage(
    id: number,
    event: string,
    { id: rpcId, method, from, args }: Rpc,
  ): void {
    if (method === 'RequestVote' && args.voteGranted) {
      if (event === 'send') this.voteTerms.set(rpcId, this.view(id).term)
      if (event === 'receive')
        this.votes.add(`${from} ${id} ${this.voteTerms.get(rpcId)}`)
    }
    const { version } = Object(args.result)
    if (event === 'send' && version && this.isCorrect)
      this.claim(
        'applied first',
        true,
        (page, row, lane) => version <= (page.stateAt(lane, row).lastApplied ?? 0),
      )
    if (event !== 'receive') return
    if (typeof args.lastLogIndex === 'number') {
      const theirs = { index: args.lastLogIndex, term: args.lastLogTerm as number }
      const own = this.position(id, this.view(id).lastIndex)
      const key = theirs.term === own.term ? 'index' : 'term'
      const truth = ['behind', 'equal', 'ahead'][Math.sign(theirs[key] - own[key]) + 1]
      this.claim('candidate', truth, (page, row) =>
        compareCandidate(page, row, theirs.index > 0 ? theirs : null),
      )
    }
    if (
      typeof args.prevLogIndex === 'number' &&
      args.prevLogIndex >= this.view(id).firstIndex
    ) {
      const previous = { index: args.prevLogIndex, term: args.prevLogTerm as number }
      const mismatch = this.view(id).entryAt(previous.index) ? 'conflict' : 'shorter'
      this.claim(
        'consistency',
        this.has(id, previous) ? 'match' : mismatch,
        (page, row, lane) => checkConsistency(page, lane, row, previous),
      )
    }
  }

  private onElection(id: number): void {
    const hasVoted = (voter: number) =>
      this.isCorrect
        ? this.raft(id).votesReceived.has(voter)
        : voter === id || this.votes.has(`${voter} ${id} ${this.view(id).term}`)
    this.claim('election', this.quorum(id, hasVoted), (page, row) => {
      const { members, counted, isMajority } = electionAt(page, row)
      return { members, counted, isMajority }
    })
  }

  private onCommit(id: number): void {
    const { commitIndex: after, role } = this.view(id)
    const before = this.commitIndexes.get(id) ?? 0
    this.claim('commit', { before, after }, commitChange)
    for (let index = before + 1; index <= after; index += 1) this.committed.add(index)
    if (!this.view(id).entryAt(after)) return
    const entry = this.position(id, after)
    this.claim(
      'holders',
      this.quorum(id, (member) => this.has(member, entry)),
      (page, row) => holdersAt(page, row, entry),
    )
    const isCredited = (member: number) =>
      member === id || this.raft(id).matchIndex.get(member) >= after
    this.claim(
      'belief',
      role === 'Leader' ? this.quorum(id, isCredited) : null,
      believedHolders,
    )
  }

  private onCrash(id: number): void {
    const { firstIndex, lastIndex } = this.view(id)
    const length = Math.min(TAIL_LENGTH, lastIndex - firstIndex + 1)
    const tail = Array.from({ length }, (_, i) => this.position(id, lastIndex - i))
    const synced = this.raft(id).lastSynced
    if (!this.crashes.has(id))
      this.crashes.set(id, { row: this.lines.length - 1, tail, synced })
    for (const entry of tail)
      this.claim('on disk', entry.index <= synced, (page, row) =>
        hasEntry(page, page.laneOfServer(id), row, entry),
      )
  }

  private onStart(id: number): void {
    const { term, votedFor, lastIndex } = this.view(id)
    const truth = [ROLE.Follower, term, votedFor, this.position(id, lastIndex)]
    this.claim('start', truth, (page, row, lane) => {
      const now = page.snapshot(lane, row)
      const { index = 0, term = 0 } = lastEntry(page, lane, row) ?? {}
      return [now.role, now.term, now.state.votedFor, { index, term }]
    })
    const crash = this.crashes.get(id)
    this.crashes.delete(id)
    if (!crash) return
    this.claim(
      'restart',
      crash.row,
      (page, row, lane) => lastCrash(page, lane, row)?.row,
    )
    for (const entry of crash.tail) {
      const cause = entry.index <= crash.synced ? 'crashAfterSync' : 'crashBeforeSync'
      this.claim('loss', this.has(id, entry) ? 'none' : cause, (page, row, lane) => {
        const loss = lossOf(page, lane, entry, row)
        return loss?.row === row ? loss.cause : 'none'
      })
    }
  }
}
