import type { InputLimits } from '../../base/cli/files/input-limits.ts'

/** Allows over a million operations, and fits in a 2 GB heap. */
export const HISTORY_LIMITS: InputLimits = {
  maxEvents: 2_500_000,
  maxBytes: 500_000_000,
}
