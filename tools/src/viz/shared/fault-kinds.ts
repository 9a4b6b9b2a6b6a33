import type { Fault } from './event.ts'

/** Maps each recovery event to the kind of fault it ends on the same target. */
const ENDED_KINDS: ReadonlyMap<string, string> = new Map([
  ['reconnect', 'disconnect'],
  ['restart', 'crash'],
  ['resume', 'pause'],
  ['keep-calls', 'drop-calls'],
  ['mend', 'cut'],
  ['reliable', 'unreliable'],
  ['fast-link', 'slow-link'],
  ['fast-machine', 'slow-machine'],
  ['fast-disk', 'slow-disk'],
])

/** The kind of fault that this event ends, or null if it starts one. */
export function kindEndedBy({ kind, rate, over }: Fault): string | null {
  const marksEnd = over === true || (kind === 'clock' && rate === 1)
  return ENDED_KINDS.get(kind) ?? (marksEnd ? kind : null)
}
