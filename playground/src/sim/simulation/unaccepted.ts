/** The reasons why a server that is handed a command doesn't append it. */

export interface Explanation {
  readonly title: string
  readonly text: string
  /** The section of the paper; null if the paper doesn't cover it. */
  readonly paper: string | null
}

export type Unaccepted = keyof typeof UNACCEPTED

/** Each one's message, and its explanation if "only the leader" isn't the reason. */
export const UNACCEPTED = {
  'not leader': { says: 'is not the leader and rejects the command' },
  removed: { says: 'is no longer a member and rejects the command' },
  crashed: {
    says: 'has crashed, so the command is lost',
    why: {
      title: 'A crashed server doesn’t respond',
      text: 'A client that gets no response must time out and try another server.',
      paper: 'section 8',
    },
  },
  paused: {
    says: 'is paused, so the command waits until it resumes',
    why: {
      title: 'A paused server doesn’t respond',
      text:
        'A client can’t tell a paused server from a crashed one. Its command may still ' +
        'be accepted when the server resumes.',
      paper: 'section 8',
    },
  },
  transfer: {
    says: 'is transferring leadership and rejects the command',
    why: {
      title: 'A leader accepts no commands during a transfer',
      text: 'Its log must stop growing, so that its successor can catch up.',
      paper: 'thesis 3.10',
    },
  },
  'no log': {
    says: 'has no log in this part and ignores the command',
    why: {
      title: 'Part 1 only elects leaders',
      text: 'Part 2 adds the log.',
      paper: null,
    },
  },
  /** Only modified code does this. */
  leader: {
    says: 'is the leader but rejects the command',
    why: {
      title: 'The leader rejects a command',
      text: 'Its submit method returned no index.',
      paper: null,
    },
  },
} satisfies Record<string, { says: string; why?: Explanation }>
