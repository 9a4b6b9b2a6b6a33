/**
 * Follows a test through its statements. `dotest/steps/mark-steps.ts` compiles in the calls.
 * They are all synchronous, so the test's promises settle in the same order as without.
 */
import { types } from 'node:util'
import type { Excerpt } from '../../../base/testlog/step.ts'
import { evidenceOf } from '../../simulator/evidence.ts'
import { isSkip } from '../current-test.ts'
import type { BodySite, StepSite } from './sites.ts'
import { type Execution, StepLog } from './step-log.ts'
import { StepValues } from './values.ts'

/** How many rounds of a loop are shown. */
const MAX_ROUNDS = 3

/** What the compiled body calls. The methods that take a value return it. */
interface Markers {
  /** @param index into the body's `steps`. */
  begin(index: number): void
  /** @param index into the statement's `labels`. */
  see<T>(index: number, value: T): T
  /** Takes what a check has returned. */
  checked<T>(value: T): T
  /** @param _begun lets one expression hold both `begin` and the statement. */
  end<T>(_begun: unknown, value: T): T
  /** Ends a round of a loop without braces. */
  endRound(): void
  /** The running statement threw, and the test goes on. */
  abandon(): void
  fail(error: unknown): void
  leave(): void
}

/** For a function that is the body of one test, while another uses it as a helper. */
const IGNORED: Markers = {
  begin() {},
  see: (_, value) => value,
  checked: (value) => value,
  end: (_, value) => value,
  endRound() {},
  abandon() {},
  fail() {},
  leave() {},
}

/** A failed `expect.soft` doesn't throw. It only adds to these errors. */
interface Test {
  readonly result?: { readonly errors?: readonly unknown[] } | undefined
}

export class StepRecorder {
  readonly log = new StepLog()
  /** For each failed `expect.soft`, the line of its statement. */
  readonly softLines = new Map<unknown, number>()
  private readonly excerpts = new Map<number, readonly Excerpt[]>()
  /** How often each statement has run, by the ID of its body and its index there. */
  private readonly rounds = new Map<number, number[]>()
  private isInBody = false
  private readonly test: Test | null

  /** @param test null to record nothing. */
  constructor(test: Test | null) {
    this.test = test
  }

  enter({ id, source, steps }: BodySite): Markers {
    if (this.isInBody || !this.test) return IGNORED
    if (!this.excerpts.has(id)) {
      this.excerpts.set(id, source.excerpts)
      this.log.setSource({ ...source, excerpts: [...this.excerpts.values()].flat() })
    }
    if (!steps) return IGNORED
    this.isInBody = true
    const rounds = this.rounds.get(id) ?? []
    this.rounds.set(id, rounds)
    return new BodyRecorder(this, this.test, steps, rounds, () => {
      this.isInBody = false
    })
  }
}

class BodyRecorder implements Markers {
  private readonly onLeave: () => void
  private readonly log: StepLog
  private readonly softLines: Map<unknown, number>
  private readonly test: Test
  private readonly steps: readonly StepSite[]
  private readonly rounds: number[]
  private current: Execution | null = null
  /** A statement that threw, if only `finally` blocks have run since. */
  private thrower: Execution | null = null
  /** Whether all of the statement's checks have held. Null if none has run. */
  private hasHeld: boolean | null = null
  private errorsBefore = 0

  constructor(
    { log, softLines }: StepRecorder,
    test: Test,
    steps: readonly StepSite[],
    rounds: number[],
    onLeave: () => void,
  ) {
    this.log = log
    this.softLines = softLines
    this.steps = steps
    this.rounds = rounds
    this.test = test
    this.onLeave = onLeave
  }

  begin(index: number): void {
    const site = this.steps[index] as StepSite
    // Only an exception keeps a statement from ending.
    if (this.current) this.log.end()
    this.thrower = site.isCleanup ? (this.current ?? this.thrower) : null
    const round = (this.rounds[index] ?? 0) + 1
    this.rounds[index] = round
    this.current = { site, values: new StepValues(site), isRepeat: round > MAX_ROUNDS }
    this.hasHeld = null
    this.errorsBefore = this.errorCount()
    this.log.begin(this.current)
  }

  see<T>(index: number, value: T): T {
    const { current } = this
    current?.values.add(index, value, !current.isRepeat)
    return value
  }

  checked<T>(value: T): T {
    this.hasHeld = this.hasHeld !== false && value !== false && !isPending(value)
    return value
  }

  end<T>(_begun: unknown, value: T): T {
    if (this.noteSoftFailures()) this.log.end('fail')
    else this.log.end(this.hasHeld ? 'pass' : undefined)
    this.current = null
    return value
  }

  endRound(): void {
    this.current?.values.endRound()
  }

  abandon(): void {
    // Otherwise the error came through a `finally` block.
    if (!this.current) this.thrower = null
    this.log.end()
    this.current = null
  }

  fail(error: unknown): void {
    if (isSkip(error)) return
    this.noteSoftFailures()
    const isAtFault = !comesFromServers(error)
    if (this.current) this.log.end(isAtFault ? 'fail' : 'interrupted')
    else if (this.thrower && isAtFault) this.log.blame(this.thrower)
  }

  leave(): void {
    this.abandon()
    this.onLeave()
  }

  /** @returns whether the running statement has had any. */
  private noteSoftFailures(): boolean {
    if (this.errorCount() <= this.errorsBefore) return false
    const line = this.current?.site.line
    for (const error of this.test.result?.errors?.slice(this.errorsBefore) ?? [])
      if (line !== undefined) this.softLines.set(error, line)
    return true
  }

  private errorCount(): number {
    return this.test.result?.errors?.length ?? 0
  }
}

/** A check that nobody awaited hasn't held yet. Vitest's `resolves` returns a thenable. */
function isPending(value: unknown): boolean {
  return types.isPromise(value) || (value instanceof Object && 'then' in value)
}

/** Such an error surfaces in whichever statement happens to be letting time pass. */
function comesFromServers(error: unknown): boolean {
  return (
    Object(error).invariant !== undefined ||
    evidenceOf(error).some(({ kind }) => kind === 'exception')
  )
}
