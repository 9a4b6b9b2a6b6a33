// The released types under `tools/every` that lead to a server's state. Their searches
// restore states by copying, so each state has its `life` and its `memory`.
import type { Checkpoint } from '../src/model-check/checkpoint.ts'
import type { CrashPoint, Incarnation } from '../src/model-check/incarnation.ts'
import * as search from '../src/model-check/search.ts'
import * as model from '../src/model-check/server-model.ts'

/** @deprecated Use `ServerState`. */
export interface State extends model.ServerState {
  readonly life: Incarnation
  readonly memory: Checkpoint
  readonly effects: Map<unknown, Effect>
}

/** @deprecated Use `EventEffect`. */
export interface Effect extends model.EventEffect {
  readonly state: State
  crashes: readonly { readonly crash: CrashPoint; readonly effect: Effect }[] | null
}

/** @deprecated Use `Transition`. */
export interface Step extends search.Transition {
  readonly effect: Effect
}

/** @deprecated Use `ClusterState`. */
export interface Situation extends search.ClusterState {
  readonly servers: readonly State[]
  readonly before: Situation | null
  readonly step: Step | null
}

/** @deprecated Use `SearchResult`. */
export interface Found extends search.SearchResult {
  readonly end: Situation | null
}

export interface SearchOptions extends Omit<search.SearchOptions, 'isGoal'> {
  readonly isGoal: ((cluster: Situation) => boolean) | null
}

/** @deprecated Use `CopiedServer`. */
export type SearchedServer = {
  start(): State
  effectOf(state: State, event: model.ModelEvent): Effect
  crashesOf(state: State, event: model.ModelEvent): NonNullable<Effect['crashes']>
} & model.CopiedServer

export const SearchedServer = model.CopiedServer as new (
  ...args: ConstructorParameters<typeof model.CopiedServer>
) => SearchedServer

/** @deprecated Use `ModelChecker`. */
export type Search = {
  readonly start: Situation
  run(from: Situation, options: SearchOptions): Found
  stepsFrom(cluster: Situation, bounds: search.Bounds): Step[]
  take(
    cluster: Situation,
    step: Step,
  ): { readonly after: Situation; readonly violation: Error | null }
} & search.ModelChecker

export const Search = search.ModelChecker as new (
  ...args: ConstructorParameters<typeof search.ModelChecker>
) => Search
