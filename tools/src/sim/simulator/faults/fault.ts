import type { Part } from '../part.ts'
import type { Simulation } from '../simulation.ts'
import type { FaultSampler } from './sampler.ts'

/**
 * The types of fault fields. `explore/case-schema.ts` defines the valid range of each.
 */
export type FieldKind =
  | 'server'
  | 'groups'
  | 'chance'
  | 'ms'
  | 'clock rate'
  | 'speed'
  | 'count'
  | 'crash moment'

/** A fault's fields, by name. A trailing question mark means optional. */
export interface FaultFields {
  readonly [name: string]: FieldKind | `${FieldKind}?` | FaultFields
}

/**
 * Defines a kind of fault: how it is generated, injected, described and shrunk. A fault
 * names its target servers in the fields `server`, `from`, `to` or `groups`, so that
 * generic code can retarget it.
 */
export interface FaultKind<F extends object, Action extends string = never> {
  /**
   * How the explorer generates it. 'temper': as part of a seed's fault profile.
   * 'slowness': along with the other slowdown faults. 'apart': from a separate random
   * stream, so that adding a kind leaves the rest of each seed's schedule unchanged.
   * 'never': only tests inject it.
   */
  readonly drawn: 'temper' | 'slowness' | 'apart' | 'never'
  /** For 'apart' faults, the fraction of schedules that include it. */
  readonly chance?: number
  /** Whether a part must tolerate it. By default, every part must. */
  readonly appliesTo?: (part: Part) => boolean
  /** If it has no duration, it stays active during recovery and must be tolerated. */
  readonly mayStay?: true
  /** Its targets and severity: the fields allowed in a saved case. */
  readonly fields: FaultFields
  /** Generates random values for the fields. */
  draw(sampler: FaultSampler): F
  /** Starts the fault and logs it. */
  begin(simulation: Simulation, fault: F): void
  /** Ends the fault at a location and logs it. */
  end(simulation: Simulation, location: FaultLocation<F>): void
  /** Whether it can start now. For example, the server may have to be running. */
  canBegin?(simulation: Simulation, fault: F): boolean
  /** Whether it is currently active. */
  canEnd?(simulation: Simulation, location: FaultLocation<F>): boolean
  /** A crash ends it, because the server restarts on a fresh machine. */
  readonly endsWithCrash?: true
  /** It fires on its own trigger, and ends by itself some time later. */
  readonly endsByItself?: true
  /** Describes the start of the fault for a report. */
  sentence(fault: F, serverName: (id: number) => string): string
  /** The playground buttons that inject it. */
  readonly buttons?: FaultButtons<F, Action>
}

/** The buttons that start and end a fault at a server. The fault needs a `canEnd`. */
export interface FaultButtons<F, Action extends string> {
  readonly begin: Button<Action>
  readonly end: Button<Action>
  /** The fault that the button injects, including its severity. */
  at(server: number): F
}

interface Button<Action extends string> {
  /** Identifies the button in a shared link. */
  readonly word: Action
  /** The button's label. */
  readonly text: string
}

export interface ServerTarget {
  readonly server: number
}

/** A fault's targets, without its severity. */
export type FaultLocation<F> = Pick<F, Extract<keyof F, 'server' | 'from' | 'to'>>

/** When a scheduled fault starts, and how long it lasts. */
export interface FaultTiming {
  readonly atMs: number
  /** The duration. A fault without one stays active when the others stop. */
  readonly forMs?: number
  /**
   * Server IDs are offsets from the leader when the fault starts, so 0 is the leader.
   */
  readonly fromLeader?: boolean
}
