/**
 * Each part's raft.ts with the exercise's methods stubbed out, keyed by part number.
 * ../../mistakes.ts fills this in at build time.
 */
export const SKELETONS: Readonly<Record<number, string>> = {}
