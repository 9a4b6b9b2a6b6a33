/** A replicated counter. A command is the amount to add, and its result is the new count. */
import type { Machine } from 'raft-tutorial/replica'

export const counter: Machine<{ count: number }, number, number> = {
  name: 'counter',
  initial: { count: 0 },
  apply(state, amount) {
    if (!Number.isInteger(amount)) throw new Error('the amount must be an integer')
    state.count += amount
    return state.count
  },
}
