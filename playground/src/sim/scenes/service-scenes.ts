/** The scenes about reads, snapshots and membership, from parts 4 to 7. */
import type { Action } from '../action.ts'
import { crash, cutLinks, healLinks, restart, type Scene, timeout } from './scene.ts'

const put = (at: number, value: string): Action => ({
  do: 'ask',
  at,
  what: 'put',
  key: 'x',
  value,
})

/** Server 1 leads first, so that the client's second put goes straight to it. */
const DEPOSED_LEADER: readonly Action[] = [
  timeout(100, 1),
  put(300, 'old'),
  timeout(800, 0),
  ...cutLinks(1100, 0, [1, 2]),
  timeout(1300, 1),
  put(1600, 'new'),
  { do: 'ask', at: 1900, what: 'get at server', key: 'x', value: '0' },
]

const DEPOSED_LEADER_CAPTIONS = [
  {
    at: 1550,
    text:
      'Server 0 is cut off from its peers, and they elect server 1 in term 3. Nobody ' +
      'can tell server 0, so it still believes that it leads.',
  },
  {
    at: 1890,
    text:
      'The client sets x to "new". Servers 1 and 2 are a majority, so the put is done. ' +
      'Server 0 still has "old".',
  },
  {
    at: 1922,
    text:
      'Now a read of x goes to server 0, as it might from any client that hasn’t heard ' +
      'of the new leader. It’s the square marked G, for get.',
  },
]

const STALE_READ: Scene = {
  id: 'stale-read',
  title: 'A stale leader serves an old value',
  recording: {
    part: 4,
    servers: 3,
    seed: 1,
    mistake: 'reads-beside-log',
    actions: DEPOSED_LEADER,
  },
  captions: [
    {
      at: 1090,
      text:
        'These servers have a bug: a leader answers reads from its own memory, without ' +
        'asking anyone. Server 0 leads, and x is "old".',
    },
    ...DEPOSED_LEADER_CAPTIONS,
    {
      at: 1946.5,
      text:
        'Server 0 returns "old", although the put of "new" was done before the read ' +
        'began. That is a stale read, and it violates linearizability.',
    },
  ],
}

const READ_WAITS: Scene = {
  id: 'read-waits-for-a-quorum',
  title: 'A read waits for a quorum',
  recording: {
    part: 5,
    servers: 3,
    seed: 1,
    actions: [...DEPOSED_LEADER, ...healLinks(2400, 0, [1, 2])],
  },
  captions: [
    {
      at: 1090,
      text:
        'In part 5, a leader answers a read only after a majority has replied to a new ' +
        'heartbeat. This is ReadIndex. Server 0 leads, and x is "old".',
    },
    ...DEPOSED_LEADER_CAPTIONS,
    {
      at: 2345,
      text:
        'Server 0 has the read, but its heartbeats get no replies, so it can’t ' +
        'confirm that it still leads. The get stays pending.',
    },
    {
      at: 2750,
      text:
        'The links heal. Server 0 learns of term 3, steps down and catches up. The ' +
        'client’s retry returns "new", and "old" was never served.',
    },
  ],
}

const SNAPSHOT: Scene = {
  id: 'snapshot',
  title: 'A follower gets a snapshot',
  recording: {
    part: 6,
    servers: 3,
    seed: 1,
    actions: [
      timeout(100, 0),
      put(300, 'a'),
      crash(700, 2),
      put(800, 'b'),
      put(1000, 'c'),
      put(1200, 'd'),
      restart(2000, 2),
      put(2400, 'e'),
    ],
  },
  captions: [
    {
      at: 690,
      text:
        'All three servers have entries 1 to 3: the leader’s no-op, the client’s ' +
        'session, and a put.',
    },
    {
      at: 1190,
      text: 'Server 2 crashes. The other two commit entries 4 and 5 without it.',
    },
    {
      at: 1500,
      text:
        'Servers 0 and 1 each save a snapshot that covers entries 1 to 6, and ' +
        'delete all but the last of those. Entry 4 is now in nobody’s log.',
    },
    {
      at: 2150,
      text:
        'Server 2 restarts and needs entry 4, which the leader no longer has. So the ' +
        'leader sends its snapshot: the square marked S.',
    },
    {
      at: 2390,
      text:
        'Server 2 replaces its state and its log with the snapshot. It has caught up ' +
        'to entry 6 without ever seeing entries 4 to 6.',
    },
    {
      at: 2700,
      text: 'From here on, server 2 gets entries as usual, starting with entry 7.',
    },
  ],
}

const JOIN: Scene = {
  id: 'a-server-joins',
  title: 'A new server catches up and joins',
  recording: {
    part: 7,
    servers: 3,
    seed: 1,
    actions: [timeout(100, 0), put(300, '1'), { do: 'add', at: 800 }],
  },
  captions: [
    {
      at: 790,
      text:
        'The list of members is itself a log entry. Entry 1 lists servers 0, 1 and 2, ' +
        'so a quorum is two of them.',
    },
    {
      at: 890,
      text:
        'An operator asks to add server 3. Its log is empty, so it couldn’t help to ' +
        'commit anything, and the leader doesn’t make it a member yet.',
    },
    {
      at: 980,
      text:
        'First, server 3 catches up as a learner. It receives the log, but it doesn’t ' +
        'count toward a quorum.',
    },
    {
      at: 1010,
      text:
        'Server 3 has caught up, so the leader appends entry 4, which adds it. The ' +
        'entry is still on its way to the others, but the leader already needs ' +
        'three of four to commit.',
    },
    {
      at: 1190,
      text: 'Entry 4 is committed, and every server knows that server 3 is a member.',
    },
  ],
}

const SERVER_RETURNS: readonly Action[] = [
  timeout(100, 0),
  { do: 'disconnect', at: 400, server: 2 },
  put(500, '1'),
  { do: 'reconnect', at: 2000, server: 2 },
]

const SERVER_LEFT_CAPTION = {
  at: 850,
  text:
    'Server 0 leads term 1. Server 2 has been disconnected, and the other two have ' +
    'committed a put without it.',
}

const DISRUPTION: Scene = {
  id: 'disruptive-server',
  title: 'A returning server disrupts the cluster',
  recording: { part: 6, servers: 3, seed: 1, actions: SERVER_RETURNS },
  captions: [
    SERVER_LEFT_CAPTION,
    {
      at: 1510,
      text:
        'Server 2 hears no leader, so it starts one election after another. Its ' +
        'requests are lost (the red crosses), but each election raises its term.',
    },
    {
      at: 2200,
      text:
        'Server 2 returns, and its higher term makes a healthy leader step down. Its ' +
        'own log is too old to win, so now nobody leads.',
    },
    {
      at: 2750,
      text:
        'After another timeout, server 1 wins term 5. Until then the cluster could ' +
        'serve no client, although a majority was healthy all along.',
    },
  ],
}

const PRE_VOTE: Scene = {
  id: 'pre-vote',
  title: 'Pre-vote stops the disruption',
  recording: { part: 7, servers: 3, seed: 1, actions: SERVER_RETURNS },
  captions: [
    SERVER_LEFT_CAPTION,
    {
      at: 1430,
      text:
        'Without pre-vote, server 2 would now raise its term again and again. With ' +
        'it, it first asks whether it could win. Its requests are lost, so it stays ' +
        'in term 1.',
    },
    {
      at: 2020,
      text:
        'Server 2 returns and asks again: the diamonds marked P. The others have a ' +
        'working leader, so they will ignore it.',
    },
    {
      at: 2400,
      text:
        'Server 2 hears from the leader and catches up. There was no election, and ' +
        'server 0 still leads term 1.',
    },
  ],
}

export const SERVICE_SCENES: readonly Scene[] = [
  STALE_READ,
  READ_WAITS,
  SNAPSHOT,
  JOIN,
  DISRUPTION,
  PRE_VOTE,
]
