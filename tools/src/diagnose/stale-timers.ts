/**
 * Notices a timer that should have been canceled. A server may also let old timers fire
 * and ignore them, so a timer counts only if its callback acts.
 */
import type { Site } from './diagnosis.ts'

/** The fields that every part's ConsensusModule has. */
interface Server {
  readonly role: string
  readonly currentTerm: number
}

/** A shorter timer is a tick or a poll, and several of those may overlap. */
const MIN_ELECTION_TIMEOUT_MS = 100

/** The callback of each server's latest timer, by the line that set it. */
const latestTimers = new WeakMap<Server, Map<string, unknown>>()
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
  const roleWhenSet = owner.role
  const watched = (): void => {
    const { role, currentTerm } = owner
    const isReplaced = latest.get(site) !== watched && ms >= MIN_ELECTION_TIMEOUT_MS
    const rpcsBefore = rpcCount
    callback()
    const hasCampaigned = owner.currentTerm > currentTerm
    const hasSent = rpcCount > rpcsBefore
    const roleChange = `the server became ${role}`
    if (role === 'Leader' || role === 'Dead') {
      if (hasCampaigned && role !== roleWhenSet)
        note(site, 'started an election', roleChange)
    } else if (hasCampaigned && isReplaced) {
      note(site, 'started an election', 'a newer timer replaced it')
    }
    if (roleWhenSet === 'Leader' && role !== 'Leader' && hasSent && !hasCampaigned)
      note(site, 'sent requests', roleChange)
  }
  latestTimers.set(owner, latest.set(site, watched))
  return [watched, ms]
}

function isServer(owner: unknown): owner is Server {
  return typeof (owner as Server | undefined)?.currentTerm === 'number'
}

function note(site: string, action: string, cause: string): void {
  if (report !== null || !clock) return
  const { file, line }: Site = JSON.parse(site)
  report =
    `A stale timer fired at ${clock.now()} ms: it ${action} after ${cause}.\n` +
    `It was set at ${file}:${line}. Keep its handle, and cancel it with this.clock.clearTimeout(handle).`
}
