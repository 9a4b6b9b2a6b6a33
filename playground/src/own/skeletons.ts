/**
 * Each part's raft.ts with the exercise's methods stubbed out, keyed by part number.
 * ../../gallery-plugin.ts fills this in at build time.
 */
export const SKELETONS: Readonly<Record<number, string>> = {}
