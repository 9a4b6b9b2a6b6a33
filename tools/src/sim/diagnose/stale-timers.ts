/**
 * Notices a timer that should have been canceled. A server may also let old timers fire
 * and ignore them, so a timer counts only if its callback acts.
 */
import type { Site } from '../../base/source/syntax-tree.ts'

/** The fields that every part's ConsensusModule has. */
interface Server {
  readonly role: string
  readonly currentTerm: number
}

interface FiredTimer {
  readonly site: string
  readonly roleWhenSet: string
  /** Whether the same line has set another election timer since. */
  readonly isReplaced: boolean
}

/** A shorter timer is a tick or a poll, and several of those may overlap. */
const MIN_ELECTION_TIMEOUT_MS = 100

/** The callback of each server's latest timer, by the line that set it. */
const latestTimers = new WeakMap<Server, Map<string, unknown>>()
let firing: FiredTimer | null = null
let rpcCount = 0
let clock: { now(): number } | null = null
let report: string | null = null

/** Call this before each event. A new clock means a new run. */
export function noteClock(current: typeof clock): void {
  if (current !== clock) report = null
  clock = current
}

export function noteRpc(): void {
  rpcCount += 1
}

/** Describes the first stale timer of the current run. */
export function staleTimerReport(): string | null {
  return report
}

/** Makes a run on the side, without forgetting the current one. */
export function keepingStaleTimerReport<T>(run: () => T): T {
  const current = { clock, report }
  const result = run()
  ;({ clock, report } = current)
  return result
}

/**
 * @param site a `Site` as JSON.
 * @param owner the `this` of the code that sets the timer.
 * @returns the arguments for `setTimeout`.
 */
export function watchTimer(
  site: string,
  owner: unknown,
  callback: () => void,
  ms: number,
): [callback: () => void, ms: number] {
  if (!isServer(owner)) return [callback, ms]
  const latest = latestTimers.get(owner) ?? new Map()
  // From part 3 on, a timeout defers its election with a zero-delay timer.
  const deferredBy = ms === 0 ? firing : null
  const roleWhenSet = owner.role
  const watched = (): void => {
    const { role, currentTerm } = owner
    const isReplaced = latest.get(site) !== watched && ms >= MIN_ELECTION_TIMEOUT_MS
    const timer = deferredBy ?? { site, roleWhenSet, isReplaced }
    const rpcsBefore = rpcCount
    firing = timer
    try {
      callback()
    } finally {
      firing = null
    }
    const hasCampaigned = owner.currentTerm > currentTerm
    if (hasCampaigned || rpcCount > rpcsBefore) checkAction(timer, role, hasCampaigned)
  }
  latestTimers.set(owner, latest.set(site, watched))
  return [watched, ms]
}

function isServer(owner: unknown): owner is Server {
  return typeof (owner as Server | undefined)?.currentTerm === 'number'
}

/** For a timer that started an election or sent requests while its server had this role. */
function checkAction(
  { site, roleWhenSet, isReplaced }: FiredTimer,
  role: string,
  hasCampaigned: boolean,
): void {
  const hasOutlivedRole =
    role !== roleWhenSet &&
    (role === 'Dead' || (hasCampaigned ? role : roleWhenSet) === 'Leader')
  // A follower's only requests are pre-votes.
  const isEarly = isReplaced && (hasCampaigned || role === 'Follower')
  if (report !== null || !clock || !(hasOutlivedRole || isEarly)) return
  const action = hasCampaigned ? 'started an election' : 'sent requests'
  const cause = isEarly ? 'a newer timer replaced it' : `the server became ${role}`
  const { file, line }: Site = JSON.parse(site)
  report =
    `A stale timer fired at ${clock.now()} ms: it ${action} after ${cause}.\n` +
    `It was set at ${file}:${line}. Keep its handle, and cancel it with this.clock.clearTimeout(handle).`
}
