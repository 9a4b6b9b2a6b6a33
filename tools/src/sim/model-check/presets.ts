/** Preset bounds for model checking a part that has an unknown bug. */
import type { Bounds } from './search.ts'
import { START_SEQUENCES } from './start-states.ts'
import type { ModelCheckTask } from './task.ts'

type Preset = Partial<Bounds & Pick<ModelCheckTask, 'servers' | 'after'>>

const LEADER_ELECTED = 'a server leads term 1'
const UNREPLICATED_IN_TERM_1 = 'a leader of term 1 has an entry that nobody else has'
const UNREPLICATED_IN_TERM_2 = 'a leader of term 2 has an entry that nobody else has'
const ENTRY_COMMITTED = 'entry 1 is committed'
const CONFLICTING_ENTRIES =
  'a majority has an entry of term 2, and another server one of term 1'

/** The presets to try, in order. The deep ones start `after` a given state. */
const PRESETS: Readonly<Record<string, readonly Preset[]>> = {
  part1: [
    { timeouts: 2 },
    { timeouts: 2, servers: 4 },
    { timeouts: 1, servers: 5, doubled: 1, after: [LEADER_ELECTED] },
    { timeouts: 3 },
    { timeouts: 3, after: [LEADER_ELECTED] },
  ],
  part2: [
    { timeouts: 2, commands: 1 },
    { timeouts: 2, commands: 2 },
    { timeouts: 2, heartbeats: 1, commands: 1 },
    { timeouts: 1, heartbeats: 2, commands: 1, after: [ENTRY_COMMITTED] },
    {
      timeouts: 1,
      heartbeats: 2,
      commands: 1,
      after: [UNREPLICATED_IN_TERM_1, UNREPLICATED_IN_TERM_2],
    },
    {
      timeouts: 1,
      heartbeats: 1,
      commands: 1,
      after: [UNREPLICATED_IN_TERM_1, CONFLICTING_ENTRIES],
    },
    { timeouts: 1, heartbeats: 2, commands: 1, after: ['figure 8 (c)'] },
  ],
  part3: [
    { timeouts: 2, commands: 0, crashes: 1 },
    { timeouts: 1, commands: 1, crashes: 1 },
    { timeouts: 1, commands: 1, crashes: 1, after: [ENTRY_COMMITTED] },
    {
      timeouts: 1,
      heartbeats: 1,
      commands: 1,
      crashes: 0,
      after: [UNREPLICATED_IN_TERM_1, UNREPLICATED_IN_TERM_2],
    },
    {
      timeouts: 1,
      heartbeats: 1,
      commands: 1,
      crashes: 1,
      after: [UNREPLICATED_IN_TERM_1, CONFLICTING_ENTRIES],
    },
  ],
}

/** The tasks for a part such as `part1`; empty if it cannot be model checked. */
export function presetTasks(part: string, limitMs: number): ModelCheckTask[] {
  return (PRESETS[part] ?? []).map(({ servers = 3, after = [], ...bounds }) => ({
    servers,
    bounds: {
      timeouts: 0,
      heartbeats: 0,
      commands: 0,
      crashes: 0,
      doubled: 0,
      ...bounds,
    },
    after: after.flatMap((name) => START_SEQUENCES[name] ?? [name]),
    limitMs,
  }))
}

export function canModelCheck(part: string): boolean {
  return part in PRESETS
}
