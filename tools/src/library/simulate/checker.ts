/**
 * Checks each command as a server applies it. The first time, the command also runs on a
 * copy of the state that went through a snapshot, and every server must match that copy.
 */

import { withEvidence } from '../../sim/simulator/evidence.ts'
import { InvariantViolation } from '../../sim/simulator/index.ts'
import { type AnyMachine, discardIfPromise } from '../replica/machine.ts'
import { MachineStore, type Outcome, showOutcome } from '../replica/machine-store.ts'
import { decode } from '../replica/values/encoding.ts'
import { show } from '../replica/values/plain-data.ts'
import { callUserCode, describeThrown, framesOf } from '../replica/values/thrown.ts'
import { type Difference, firstDifference } from './difference.ts'
import { withTimers } from './timers.ts'
import { withTraps } from './traps.ts'

export type UserInvariant = (state: never) => unknown

/** What a command did. States and commands are encoded throughout this file. */
interface Effect {
  readonly state: string
  readonly outcome: Outcome
  readonly thrown: unknown
}

/** A command's effect on the copy, which is made when the first server applies it. */
export interface Step extends Effect {
  readonly before: string
  readonly command: string
  readonly server: number
}

/** How a server got its state: from `initial` or a snapshot, and then by commands. */
export interface Lineage {
  base: string
  readonly commands: string[]
}

/** How often a difference must repeat before we blame the snapshot rather than chance. */
const REPEATS = 10
/** How much of a state that violates the invariant is shown, in characters. */
const MAX_STATE_LENGTH = 1_000

export class MachineChecker {
  /** By log index. */
  readonly expected = new Map<number, Step>()
  private readonly machine: AnyMachine
  private readonly invariant: UserInvariant | undefined

  constructor(machine: AnyMachine, invariant: UserInvariant | undefined) {
    this.machine = machine
    this.invariant = invariant
  }

  /** Applies the last command of a lineage to a server's store. @throws InvariantViolation */
  apply(store: MachineStore, lineage: Lineage, index: number, id: number): void {
    const command = lineage.commands.at(-1) as string
    const entry = nameEntry(index, command)
    const replay = ({ base, commands }: Lineage) => {
      const copy = new MachineStore(this.machine, base)
      for (const earlier of commands.slice(0, -1))
        withTimers(() => copy.execute(earlier))
      return execute(copy, command, entry)
    }
    const known = this.expected.get(index)
    const before = known?.before ?? store.encodeState()
    if (!known) this.checkForDate(before, command, entry)
    const fromSnapshot = { base: before, commands: [command] }
    const actual = execute(store, command, entry)
    const expected = known ?? { ...replay(fromSnapshot), before, command, server: id }
    this.expected.set(index, expected)
    const difference = compareEffects(actual, expected)
    if (!difference) {
      if (!known) this.checkInvariant(actual.state, `after ${entry}`)
      return
    }
    const isRepeatable = Array.from({ length: REPEATS }).every(
      () =>
        !compareEffects(replay(lineage), actual) &&
        !compareEffects(replay(fromSnapshot), expected),
    )
    const { path, a, b } = difference
    const facts = `after ${entry} ${path} is ${a} on server ${id}, but ${b}`
    if (isRepeatable) {
      throw new InvariantViolation(
        'Snapshots Keep State',
        `${facts} when restored from a snapshot first. A snapshot loses an object's ` +
          'identity and whether it is frozen; compare IDs instead of objects',
      )
    }
    throw outsideState(facts)
  }

  /**
   * Runs each command again, last first. The servers share an outside flag, so they agree
   * while the seed runs. Now it has the value that a later command gave it.
   *
   * @throws InvariantViolation
   */
  rerun(): void {
    for (const [index, step] of [...this.expected].reverse()) {
      const { before, command, server } = step
      const entry = nameEntry(index, command)
      const again = execute(new MachineStore(this.machine, before), command, entry)
      const difference = compareEffects(step, again)
      if (!difference) continue
      const { path, a, b } = difference
      const facts = `after ${entry} ${path} is ${a} on server ${server}, but ${b}`
      throw withEvidence(outsideState(facts), { kind: 'apply', server, index })
    }
  }

  /** The trap can change a correct command's effect, so it gets a run of its own. */
  private checkForDate(state: string, command: string, entry: string): void {
    const copy = new MachineStore(this.machine, state)
    const [, calls] = withTimers(() => withTraps(() => copy.execute(command), true))
    rejectCalls(calls, entry)
  }

  /** The invariant gets a copy, so that it can't change the run. */
  checkInvariant(state: string, when: string): void {
    let verdict: string
    let stack = ''
    try {
      const result = callUserCode(() => this.invariant?.(decode(state) as never))
      if (discardIfPromise(result))
        verdict = 'must be synchronous, but returned a promise'
      else if (result === false) verdict = 'returned false'
      else return
    } catch (error) {
      verdict = `threw "${describeThrown(error)}"`
      stack = stackOf(error)
    }
    throw new InvariantViolation(
      'Your Invariant',
      `${when} \`invariant\` ${verdict} for ${show(decode(state), MAX_STATE_LENGTH)}${stack}`,
    )
  }
}

/** The lines to add to a message about what the user's code threw. */
export function stackOf(thrown: unknown): string {
  return framesOf(thrown)
    .map((frame, i) => `\n  ${i === 0 ? 'thrown' : 'called'} ${frame}`)
    .join('')
}

function nameEntry(index: number, command: string): string {
  return `entry ${index}, ${show(decode(command))},`
}

function outsideState(facts: string): InvariantViolation {
  return new InvariantViolation(
    'No Outside State',
    `${facts} in another run from the same state. \`apply\` is nondeterministic, ` +
      'because it depends on something outside `state`: move a variable into `state`, ' +
      'and a time or random value into the command',
  )
}

/** Runs a command and its timers, with the checks that need no second run. */
function execute(store: MachineStore, command: string, entry: string): Effect {
  const checkTimer = ({ state }: Effect, isPromiseTimer: boolean) => {
    const change = firstDifference(decode(state), store.state, 'state')
    if (!change && !isPromiseTimer) return
    const problem = change
      ? `changes ${change.path}, but it fires between different commands on each ` +
        'server. Store a deadline in the state, and put the time in the commands'
      : "resolves a promise, so its effect on the state can't be checked. To notify " +
        'other code, use `watch`, or a timer with a callback'
    throw new InvariantViolation(
      'Deterministic Apply',
      `in ${entry} \`apply\` started a timer that ${problem}`,
    )
  }
  return withTimers(() => executeApply(store, command, entry), checkTimer)
}

function rejectCalls([call]: readonly string[], entry: string): void {
  if (call === undefined) return
  throw new InvariantViolation(
    'Deterministic Apply',
    `in ${entry} \`apply\` called ${call}, which is nondeterministic. Call it ` +
      'before `submit`, and put the value in the command',
  )
}

function executeApply(store: MachineStore, command: string, entry: string): Effect {
  const before = store.encodeState()
  const [outcome, calls] = withTraps(() => store.execute(command))
  rejectCalls(calls, entry)
  const problem = store.whyUnstorable()
  if (problem) {
    throw new InvariantViolation(
      'Snapshots Keep State',
      `after ${entry} a snapshot is impossible: ${problem}`,
    )
  }
  const state = store.encodeState()
  const { thrown } = store
  if (!('error' in outcome)) return { state, outcome, thrown }
  if (!outcome.hasThrown)
    throw new InvariantViolation('Storable Results', `in ${entry} ${outcome.error}`)
  const change = compare(before, state, 'state')
  if (!change) return { state, outcome, thrown }
  throw new InvariantViolation(
    'Atomic Apply',
    `in ${entry} \`apply\` threw "${outcome.error}" after changing ${change.path} from ` +
      `${change.a} to ${change.b}. Nothing rolls back, so check first and then change` +
      stackOf(thrown),
  )
}

function compareEffects(a: Effect, b: Effect): Difference | null {
  return compare(a.state, b.state, 'state') ?? compareOutcomes(a.outcome, b.outcome)
}

function compareOutcomes(a: Outcome, b: Outcome): Difference | null {
  if ('result' in a && 'result' in b) return compare(a.result, b.result, 'result')
  if ('error' in a && 'error' in b && a.error === b.error) return null
  return { path: 'result', a: showOutcome(a), b: showOutcome(b) }
}

/** Different texts may differ only in which objects are shared, which is harmless so far. */
function compare(a: string, b: string, name: string): Difference | null {
  return a === b ? null : firstDifference(decode(a), decode(b), name)
}
