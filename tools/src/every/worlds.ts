/** Preset bounds for model checking a part that has an unknown bug. */
import type { Bounds } from './search.ts'
import { STORIES } from './situations.ts'
import type { Task } from './task.ts'

type World = Partial<Bounds & Pick<Task, 'servers' | 'after'>>

const LEADS = 'a server leads term 1'
const FIRST_ALONE = 'a leader of term 1 has an entry that nobody else has'
const SECOND_ALONE = 'a leader of term 2 has an entry that nobody else has'
const COMMITTED = 'entry 1 is committed'
const REPLACED = 'a majority has an entry of term 2, and another server one of term 1'

/** The presets to try, in order. The deep ones start `after` a given state. */
const WORLDS: Readonly<Record<string, readonly World[]>> = {
  part1: [
    { timeouts: 2 },
    { timeouts: 2, servers: 4 },
    { timeouts: 1, servers: 5, doubled: 1, after: [LEADS] },
    { timeouts: 3 },
    { timeouts: 3, after: [LEADS] },
  ],
  part2: [
    { timeouts: 2, commands: 1 },
    { timeouts: 2, commands: 2 },
    { timeouts: 2, heartbeats: 1, commands: 1 },
    { timeouts: 1, heartbeats: 2, commands: 1, after: [COMMITTED] },
    { timeouts: 1, heartbeats: 2, commands: 1, after: [FIRST_ALONE, SECOND_ALONE] },
    { timeouts: 1, heartbeats: 1, commands: 1, after: [FIRST_ALONE, REPLACED] },
    { timeouts: 1, heartbeats: 2, commands: 1, after: ['figure 8 (c)'] },
  ],
  part3: [
    { timeouts: 2, commands: 0, crashes: 1 },
    { timeouts: 1, commands: 1, crashes: 1 },
    { timeouts: 1, commands: 1, crashes: 1, after: [COMMITTED] },
    {
      ...{ timeouts: 1, heartbeats: 1, commands: 1, crashes: 0 },
      after: [FIRST_ALONE, SECOND_ALONE],
    },
    {
      ...{ timeouts: 1, heartbeats: 1, commands: 1, crashes: 1 },
      after: [FIRST_ALONE, REPLACED],
    },
  ],
}

/** The tasks for a part such as `part1`; empty if it cannot be model checked. */
export function tasksFor(part: string, limitMs: number): Task[] {
  return (WORLDS[part] ?? []).map(({ servers = 3, after = [], ...bounds }) => ({
    servers,
    bounds: {
      timeouts: 0,
      heartbeats: 0,
      commands: 0,
      crashes: 0,
      doubled: 0,
      ...bounds,
    },
    after: after.flatMap((name) => STORIES[name] ?? [name]),
    limitMs,
  }))
}

export function canBeSearched(part: string): boolean {
  return part in WORLDS
}
