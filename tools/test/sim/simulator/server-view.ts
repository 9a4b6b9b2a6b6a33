import type { ServerView } from '../../../src/sim/simulator/view.ts'

export type Entry = { readonly term: number; readonly command: string }
export type ViewFields = Partial<ServerView> & { readonly log?: readonly Entry[] }

/** Builds a server view whose log starts at `firstIndex`. */
export function view({ log = [], firstIndex = 1, ...fields }: ViewFields): ServerView {
  return {
    term: 0,
    votedFor: null,
    role: 'Follower',
    commitIndex: 0,
    lastApplied: 0,
    firstIndex,
    lastIndex: firstIndex + log.length - 1,
    entryAt: (index) => log[index - firstIndex],
    ...fields,
  }
}
