/** A lock service, with locks that expire and fencing tokens. */
import type { Machine } from 'raft-tutorial/replica'

export interface State {
  locks: Map<string, { token: number; expiresAt: number }>
  lastToken: number
  /** How many locks were taken over because they had expired. */
  expiries: number
}

export type Command =
  | { type: 'acquire'; name: string; ttlMs: number; now: number }
  | { type: 'release'; name: string; token: number }

/** A command returns the token that it acquired or released, or else null. */
export const lockService: Machine<State, Command, number | null> = {
  name: 'locks',
  initial: { locks: new Map(), lastToken: 0, expiries: 0 },
  apply(state, command) {
    const held = state.locks.get(command.name)
    if (command.type === 'release') {
      if (held?.token !== command.token) return null
      state.locks.delete(command.name)
      return command.token
    }
    const now = command.now
    if (held && now < held.expiresAt) return null
    if (held) state.expiries += 1
    state.lastToken += 1
    const token = state.lastToken
    state.locks.set(command.name, { token, expiresAt: now + command.ttlMs })
    return token
  },
}
