/** A captioned run that a chapter links to, and shorthands for writing one. */
import type { Action, Recording } from '../action.ts'

export interface Scene {
  readonly id: string
  readonly title: string
  /** With a gallery bug, the scene shows only the cluster that has it. */
  readonly recording: Recording
  /** Draws the timers to one scale, lists the voters, and leaves out the logs. */
  readonly showsTally?: true
  /** The steps. Each describes the cluster at a time, in simulated ms. */
  readonly captions: readonly { readonly at: number; readonly text: string }[]
}

export const timeout = (at: number, server: number): Action => ({
  do: 'timeout',
  at,
  server,
})
export const crash = (at: number, server: number): Action => ({
  do: 'crash',
  at,
  server,
})
export const restart = (at: number, server: number): Action => ({
  do: 'restart',
  at,
  server,
})

export function cutLinks(
  at: number,
  server: number,
  others: readonly number[],
): Action[] {
  return others.map((other) => ({ do: 'cut', at, server, other }))
}

export function healLinks(
  at: number,
  server: number,
  others: readonly number[],
): Action[] {
  return others.map((other) => ({ do: 'mend', at, server, other }))
}
