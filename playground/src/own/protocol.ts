/** Messages between the page and the worker that runs the user's code. */
import type { ModelCheckReport, ModelCheckTask } from 'tools/model-check/task'
import type { Action, ClusterSetup } from '../sim/action.ts'
import type { ClientRequest } from '../sim/simulation/client.ts'
import type { PlayEvent } from '../sim/simulation/event-recorder.ts'
import type { Run } from '../sim/simulation/simulation.ts'

/** A part's source files, keyed by repository path. */
export type SourceFiles = Readonly<Record<string, string>>

export type WorkerRequest =
  /** Loads a part, and reports whether that worked. */
  | { readonly do: 'load'; readonly part: number; readonly texts: SourceFiles }
  /** Starts a run of the most recently loaded part. */
  | { readonly do: 'begin'; readonly setup: ClusterSetup }
  | { readonly do: 'perform'; readonly action: Action }
  | { readonly do: 'runTo'; readonly time: number }
  | { readonly do: 'step'; readonly end: number }
  /** Model checks the most recently loaded part. */
  | { readonly do: 'search'; readonly task: ModelCheckTask }

export type WorkerReply =
  /** A keepalive: the worker has started, or its run is still making progress. */
  | { readonly kind: 'works' }
  | { readonly kind: 'loaded'; readonly problem: LoadProblem | null }
  | { readonly kind: 'searched'; readonly report: ModelCheckReport }
  /** An error after which the simulation cannot continue. */
  | { readonly kind: 'failed'; readonly text: string }
  | { readonly kind: 'state'; readonly state: RunState; readonly hasHappened: boolean }

/** Why code cannot be loaded. */
export interface LoadProblem {
  readonly text: string
  /** 1-based; null if the error has no location. */
  readonly line: number | null
}

/** Everything that the page shows of a run, as plain data. */
export interface RunState {
  readonly now: number
  /** The events since the last reply. */
  readonly events: readonly PlayEvent[]
  readonly inFlight: Run['inFlight']
  readonly requests: ClientRequest[]
  readonly servers: readonly ServerState[]
  readonly members: readonly number[]
  readonly waitingChanges: Run['waitingChanges']
  readonly isReliable: boolean
  readonly clientId: number | null
  readonly heldResponses: number | null
  readonly violation: { readonly invariant: string; readonly text: string } | null
}

export interface ServerState {
  readonly view: Omit<ReturnType<Run['view']>, 'entryAt'>
  /** The entries of its log, from `firstIndex` on. */
  readonly entries: readonly ReturnType<ReturnType<Run['view']>['entryAt']>[]
  readonly condition: ReturnType<Run['condition']>
  readonly keys: ReturnType<Run['keysAt']>
  readonly buttons: ReturnType<Run['buttonsAt']>
  readonly canTakeSnapshot: ReturnType<Run['canTakeSnapshot']>
  readonly changes: ReturnType<Run['changesAt']>
  readonly nonMemberStatus: ReturnType<Run['nonMemberStatus']>
  /** The servers that it has a link to. */
  readonly linkedTo: readonly number[]
}
