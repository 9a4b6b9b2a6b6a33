import { availableParallelism, totalmem } from 'node:os'

/** A worker in a runaway loop can fill 1 GB, and other programs need memory too. */
const BYTES_PER_WORKER = 2 * 2 ** 30

/** The machine's memory, or its container's limit. */
export function memoryBytes(): number {
  return Math.min(totalmem(), process.constrainedMemory() || Infinity)
}

/**
 * How many workers to start, as far as memory allows. A learner's bug hits them all at once.
 *
 * @param wanted by default, one for each core.
 */
export function workerCount(wanted = availableParallelism()): number {
  return Math.max(1, Math.min(wanted, Math.round(memoryBytes() / BYTES_PER_WORKER)))
}
