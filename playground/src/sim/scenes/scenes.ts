import type { Action, Recording } from '../action.ts'
import { crash, cutLinks, healLinks, restart, type Scene, timeout } from './scene.ts'
import { SERVICE_SCENES } from './service-scenes.ts'

function submit(at: number, server: number, command: string): Action {
  return { do: 'submit', at, server, command }
}

/** What opens without a link: a cluster that has a leader to crash and logs to compare. */
export const OPENING: { readonly recording: Recording; readonly time: number } = {
  recording: {
    part: 3,
    servers: 5,
    seed: 1,
    actions: [timeout(100, 0), submit(200, 0, 'a=1'), submit(300, 0, 'b=2')],
  },
  time: 500,
}

export const FIRST_ELECTION: Scene = {
  id: 'first-election',
  title: 'A first election',
  showsTally: true,
  recording: { part: 1, servers: 5, seed: 1, actions: [] },
  captions: [
    {
      at: 0,
      text:
        'Five servers start as followers in term 0. The ring around each is its ' +
        'election timer, and every timeout is different.',
    },
    {
      at: 317.4,
      text:
        'Server 1 was the first to time out. It is now a candidate in term 1, has ' +
        'voted for itself, and requests votes from the others.',
    },
    {
      at: 345,
      text:
        'The others haven’t voted in term 1 yet, so they vote for server 1 and ' +
        'reset their timers. Their replies are in flight.',
    },
    {
      at: 366.5,
      text:
        'Three votes out of five are a majority. Server 1 is the leader of term 1, ' +
        'and immediately sends everyone a heartbeat.',
    },
    {
      at: 700,
      text:
        'Each heartbeat resets the timers before they expire. This continues until ' +
        'the leader fails. To see that, take over and disconnect it.',
    },
  ],
}

const SPLIT_VOTE: Scene = {
  id: 'split-vote',
  title: 'A split vote',
  recording: {
    part: 1,
    servers: 4,
    seed: 5,
    actions: [timeout(100, 0), timeout(100, 1)],
  },
  captions: [
    { at: 0, text: 'There are four servers, and two will time out at the same moment.' },
    {
      at: 100,
      text: 'Servers 0 and 1 are both candidates in term 1. Who gets the other two votes?',
    },
    {
      at: 180,
      text:
        'They get one each. Two votes out of four aren’t a majority, so term 1 will ' +
        'never have a leader. Every timer restarts with a new random timeout.',
    },
    {
      at: 660,
      text:
        'Server 2 timed out first, ran unopposed, and is the leader of term 2. ' +
        'Randomized timeouts broke the tie without any extra rule.',
    },
  ],
}

const OLD_LEADER: Scene = {
  id: 'old-leader-returns',
  title: 'An old leader returns',
  recording: {
    part: 2,
    servers: 5,
    seed: 1,
    actions: [
      timeout(100, 0),
      submit(250, 0, 'x=1'),
      { do: 'disconnect', at: 600, server: 0 },
      submit(640, 0, 'x=2'),
      timeout(700, 2),
      submit(850, 2, 'x=3'),
      { do: 'reconnect', at: 1300, server: 0 },
    ],
  },
  captions: [
    { at: 0, text: 'Server 0 will lead, accept a command, and then be disconnected.' },
    {
      at: 590,
      text: 'x=1 has reached every server. A majority has it, so it is committed.',
    },
    {
      at: 690,
      text:
        'Server 0 is disconnected but doesn’t know it. It accepted x=2, but can’t ' +
        'replicate the entry, so it can’t commit it.',
    },
    {
      at: 1290,
      text:
        'The others elected server 2 in term 2 and committed x=3. There are now two ' +
        'leaders in different terms, but only one can reach a majority.',
    },
    {
      at: 1700,
      text:
        'Server 0 reconnected, saw term 2 and stepped down. x=2 was never ' +
        'committed, so x=3 overwrote it.',
    },
  ],
}

/** Steps (a) to (c) of the paper's Figure 8. Its S1 to S5 are servers 0 to 4. */
const FIGURE_8_START: readonly Action[] = [
  timeout(100, 0),
  submit(250, 0, 'a'),
  crash(600, 0),
  restart(610, 0),
  timeout(620, 0),
  ...cutLinks(800, 0, [2, 3, 4]),
  submit(801, 0, 'b'),
  crash(850, 0),
  timeout(900, 4),
  ...cutLinks(1000, 4, [0, 1, 2, 3]),
  submit(1001, 4, 'c'),
  crash(1060, 4),
  restart(1100, 0),
  ...healLinks(1100, 0, [2, 3]),
  timeout(1110, 0),
  timeout(1111, 0),
  ...cutLinks(1150, 0, [3]),
]

const FIGURE_8_CAPTIONS = [
  {
    at: 590,
    text:
      'Figure 8 of the paper shows why a leader never commits entries from earlier ' +
      'terms by counting replicas. To begin with, entry a is committed everywhere.',
  },
  {
    at: 849,
    text:
      'Figure 8(a). Server 0 restarts, which makes it forget what was committed, ' +
      'and wins term 2. It appends b, but can reach only server 1.',
  },
  {
    at: 1059,
    text:
      'Figure 8(b). Server 0 crashes. Server 4 wins term 3 with votes from 2, 3 ' +
      'and itself, and appends c at the same index as b. Then its links are cut.',
  },
  {
    at: 1390,
    text:
      'Figure 8(c). Server 4 crashes, and server 0 returns to lead term 4. Now a ' +
      'majority (0, 1 and 2) has b. Even so, server 0 doesn’t commit b, because b ' +
      'is from term 2.',
  },
]

const FIGURE_8: Scene = {
  id: 'figure-8',
  title: 'Figure 8: a majority is not enough',
  recording: {
    part: 3,
    servers: 5,
    seed: 1,
    actions: [
      ...FIGURE_8_START,
      crash(1400, 0),
      restart(1420, 4),
      ...healLinks(1420, 4, [0, 1, 2, 3]),
      timeout(1430, 4),
      timeout(1431, 4),
      submit(1700, 4, 'e'),
    ],
  },
  captions: [
    ...FIGURE_8_CAPTIONS,
    {
      at: 1690,
      text:
        'Figure 8(d). Server 0 crashes, and server 4 wins term 5, because c has a ' +
        'higher term than b. So c overwrites b. Had b been committed, a committed ' +
        'entry would now be lost.',
    },
    {
      at: 1900,
      text:
        'Server 4 commits a new entry, e, from its own term, and that commits c ' +
        'too. The next scene has the other ending.',
    },
  ],
}

const FIGURE_8_SAFE: Scene = {
  id: 'figure-8-safe',
  title: 'Figure 8: an entry from the current term',
  recording: {
    part: 3,
    servers: 5,
    seed: 1,
    actions: [
      ...FIGURE_8_START,
      submit(1400, 0, 'd'),
      crash(1500, 0),
      restart(1520, 4),
      ...healLinks(1520, 4, [0, 1, 2, 3]),
      timeout(1530, 4),
      timeout(1531, 4),
    ],
  },
  captions: [
    ...FIGURE_8_CAPTIONS,
    {
      at: 1499,
      text:
        'Figure 8(e). This time server 0 appends d in its own term, 4, and a ' +
        'majority stores it. That commits d, and b along with it.',
    },
    {
      at: 1600,
      text:
        'Server 4 can’t get enough votes: servers 1 and 2 have an entry from term ' +
        '4, and its log ends in term 3. No server can win without d and b.',
    },
  ],
}

const CRASH_LOSES_STATE: Scene = {
  id: 'a-crash-forgets',
  title: 'What a crash forgets',
  showsTally: true,
  recording: {
    part: 2,
    servers: 3,
    seed: 1,
    amnesia: 'yes',
    actions: [...cutLinks(0, 0, [2]), timeout(10, 0), crash(135, 1), restart(450, 1)],
  },
  captions: [
    {
      at: 130,
      text:
        'Server 1 has voted for server 0, which leads term 1 with two votes out of ' +
        'three. A cut link keeps server 2 from hearing of it.',
    },
    {
      at: 150,
      text: 'Server 1 crashes. Part 2 keeps its term and its vote only in memory.',
    },
    {
      at: 450,
      text: 'Server 1 restarts in term 0. It has forgotten that it ever voted.',
    },
    {
      at: 585,
      text:
        'Server 2 times out and runs in term 1 too. Server 1 sees no reason to say ' +
        'no, and casts its second vote of that term.',
    },
    {
      at: 600,
      text:
        'Term 1 now has two leaders, and both counted server 1’s vote. That’s why part ' +
        '3 persists the term and the vote, along with the log.',
    },
  ],
}

const DELAYED_RESPONSE: Scene = {
  id: 'a-late-answer',
  title: 'A delayed response',
  recording: {
    part: 5,
    servers: 3,
    seed: 1,
    actions: [
      timeout(100, 0),
      { do: 'ask', at: 400, what: 'put', key: 'x', value: 'a' },
      { do: 'hold', at: 800 },
      { do: 'ask', at: 900, what: 'append', key: 'x', value: 'b' },
      { do: 'release', at: 2300 },
    ],
  },
  captions: [
    {
      at: 0,
      text: 'Server 0 will lead. A client sets x to "a", and then appends "b" to it.',
    },
    {
      at: 890,
      text:
        'The put is done. From now on, server 0’s responses to the client are held ' +
        'back. Unaware of this, the client will send its append.',
    },
    {
      at: 1000,
      text:
        'Entry 4 is committed and applied, so x is "ab" on server 0. But the ' +
        'response is held back.',
    },
    {
      at: 2290,
      text:
        'After a second of silence, the client retried with the same sequence ' +
        'number: entry 5. Every server skips that duplicate, so x is still "ab". ' +
        'Without sessions, it would be "abb".',
    },
    {
      at: 2500,
      text:
        'Both responses arrive, and they agree: the append was applied once, as ' +
        'version 4 (entry 4). Take over and read x, and you’ll get "ab".',
    },
  ],
}

export const SCENES: readonly Scene[] = [
  FIRST_ELECTION,
  SPLIT_VOTE,
  OLD_LEADER,
  CRASH_LOSES_STATE,
  FIGURE_8,
  FIGURE_8_SAFE,
  DELAYED_RESPONSE,
  ...SERVICE_SCENES,
]

export function findScene(id: string): Scene | null {
  return SCENES.find((scene) => scene.id === id) ?? null
}
