import type { LogRecord } from './format.ts'

/** Lists every field of a type, even those without a value. */
export type AllFields<T> = { -readonly [Key in keyof Required<T>]: T[Key] | undefined }

/**
 * A record to fill in. V8 reads a field several times faster if all objects have the
 * same fields, and each record is read dozens of times.
 */
export function blankRecord(): AllFields<LogRecord> {
  return {
    event: undefined,
    mayBeUnrelated: undefined,
    msg: undefined,
    time: undefined,
    timeResolutionMs: undefined,
    server: undefined,
    serverName: undefined,
    clusterId: undefined,
    groups: undefined,
    program: undefined,
    peers: undefined,
    startsFrom: undefined,
    term: undefined,
    role: undefined,
    votedFor: undefined,
    commitIndex: undefined,
    index: undefined,
    command: undefined,
    entries: undefined,
    rpc: undefined,
    test: undefined,
    status: undefined,
    isReason: undefined,
    isStartup: undefined,
    isTermInferred: undefined,
    isIndexInferred: undefined,
    isCommitAtStart: undefined,
    isProse: undefined,
    knownLeader: undefined,
    voteFrom: undefined,
    electionCause: undefined,
    clue: undefined,
  }
}
