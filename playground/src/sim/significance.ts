/** Ranks events by significance. */
import { FIRST_CLIENT_ID, isHeartbeat, rpcFamily } from 'tools/testlog/rpc'
import type { PlayEvent } from './simulation/event-recorder.ts'

/** Whether an RPC is a client's request or the reply to one. */
export function isClientRpc({ from, to }: { from: number; to: number }): boolean {
  return from >= FIRST_CLIENT_ID || to >= FIRST_CLIENT_ID
}

/** Whether an event is background noise, such as a heartbeat. */
export function isRoutine({ event, rpc, isFutile }: PlayEvent): boolean {
  if (event === 'persist' || isFutile) return true
  if (rpc && isClientRpc(rpc)) return false
  if (!rpc || rpcFamily(rpc.method) !== 'append') return false
  if (event === 'drop') return rpc.kind === 'reply' || isHeartbeat(rpc)
  if (event !== 'send' && event !== 'receive') return false
  return rpc.kind === 'reply' ? rpc.args.success === true : isHeartbeat(rpc)
}

/** Among simultaneous events, the one with the highest weight gets explained. */
const EVENT_WEIGHTS: ReadonlyMap<string, number> = new Map(
  Object.entries({
    check: 9,
    return: 8,
    invoke: 6,
    role: 8,
    start: 8,
    commit: 7,
    truncate: 6,
    submit: 5,
    vote: 5,
    progress: 3,
    timer: 4,
    append: 4,
    fault: 4,
    apply: 3,
    receive: 2,
    send: 1,
    drop: 0,
  }),
)
/** Unlisted kinds are specific to a part, and usually worth a look. */
const DEFAULT_WEIGHT = 5

/** The most significant event among those with the latest timestamp. */
export function mostSignificantEvent(events: readonly PlayEvent[]): PlayEvent | null {
  const last = events.at(-1)
  if (!last) return null
  let best = last
  for (let at = events.length - 1; at >= 0; at -= 1) {
    const event = events[at]
    if (!event || event.time !== last.time) break
    if (weightOf(event) > weightOf(best)) best = event
  }
  return best
}

function weightOf(event: PlayEvent): number {
  return isRoutine(event) ? 0 : (EVENT_WEIGHTS.get(event.event) ?? DEFAULT_WEIGHT)
}
