/**
 * Limits on a log line. They are far above anything a test writes, but low enough to
 * rule out stack and integer overflows.
 */

export const MAX_NESTING_DEPTH = 500

/** The limit for IDs and terms, which pages store in 32-bit columns. */
export const MAX_INT32 = 2 ** 31 - 1
