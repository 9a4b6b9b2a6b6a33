/**
 * What differs when a program embeds a server to run a state machine of its own, in place
 * of the key/value store (docs/own-machine.md).
 *
 * A log means nothing to another machine, so the cluster ID and a directory's server ID
 * both end in `@MACHINE`. Every request and backup carries the first, and releases that
 * know only the key/value store reject the second.
 */
import * as querystring from 'node:querystring'
import type { Clock } from '../../../part7/src/messages.ts'
import type { Request, Store } from '../../../part7/src/sessions.ts'

export interface Embedding {
  /** `NAME:HASH`, where the hash covers the initial state. */
  readonly machine: string
  readonly createStore: () => Store
  /** Makes the commands in a line of the test log readable. */
  readonly translateLogLine: (line: string) => string
  /** Receives the errors that would otherwise end the process. */
  readonly onFatal: (error: Error) => void
  /** Receives what the program must hear of even without a log, each time it's noticed. */
  readonly onProblem: (kind: ProblemKind, text: string) => void
  /** Each says why a state that is wrong, or may be, rules this out. Otherwise null. */
  readonly whyNoResult: (request: Request) => string | null
  readonly whyNoSnapshot: () => string | null
  readonly whyNotReady: () => string | null
  /** Applies an entry now or later, in order. `whyNoSnapshot` leaves none waiting. */
  readonly schedule: (applyEntry: () => void) => void
  /** Applies the entries that are waiting, before a snapshot replaces the store. */
  readonly flush: () => void
  /** Called once a snapshot has replaced the store. */
  readonly onRestored: () => void
}

export type ProblemKind =
  | 'two clusters'
  | 'wrong address'
  | 'unstorable state'
  | 'deleted log'
  | 'unsynced directory'

/** Undefined stands for the key/value store. */
export type MachineId = string | undefined

export function withMachine(id: string, machine: MachineId): string {
  return machine === undefined ? id : `${id}@${machine}`
}

export function machineOf(id: string | undefined): MachineId {
  return id?.split('@')[1]
}

/** Names the machine that was found, and how it differs from ours. */
export function contrastMachines(found: MachineId, ours: MachineId): string {
  const [foundName, ourName] = [found, ours].map((machine) =>
    machine
      ? `the machine "${querystring.unescape(machine.split(':')[0] ?? '')}"`
      : 'the key/value store',
  )
  return foundName === ourName
    ? `${foundName} with a different \`initial\`, which must never change (even the ` +
        'order of its fields counts)'
    : `${foundName}, not ${ourName}`
}

/** A setting as its user knows it: a flag of `serve`, or an option of `startReplica`. */
export function settingName(name: string, machine: MachineId): string {
  return machine === undefined ? `--${name}` : `\`${name}\``
}

/**
 * Replicas forward commands below this path. Another cluster may have taken over a dead
 * member's address, and it could ignore a header, but not an unknown path.
 */
export function forwardingPrefix(cluster: string): string {
  return `/kv-of-${cluster}`
}

/** A clock whose timers pass their errors to `onError`. */
export function guardClock(clock: Clock, onError: (error: Error) => void): Clock {
  return {
    ...clock,
    setTimeout: (callback, ms) =>
      clock.setTimeout(() => {
        try {
          callback()
        } catch (error) {
          onError(error as Error)
        }
      }, ms),
  }
}
