/** Figures on log replication and the commit rules. */
import type { Figure } from './render.ts'
import {
  box,
  circle,
  label,
  logCells,
  path,
  remark,
  straightArrow,
  tile,
} from './shapes.ts'

export const REPLICATION_FIGURES: readonly Figure[] = [
  {
    name: 'log',
    height: 300,
    title: 'Three logs of terms and commands, and the commit index',
    draw: replicatedLogs,
  },
  {
    name: 'figure-8',
    height: 330,
    title: 'Why counting replicas cannot commit an entry from an earlier term',
    draw: figure8,
  },
  {
    name: 'winner',
    height: 300,
    title: 'A candidate that lacks a committed entry cannot win a majority',
    draw: electionRestriction,
  },
  {
    name: 'own-entry',
    height: 252,
    title: 'An entry from the leader’s own term moves the commit index past an old one',
    draw: commitWithCurrentTerm,
  },
  {
    name: 'conflict',
    height: 330,
    title: 'Backtracking a term at a time after a conflict',
    draw: conflictBacktracking,
  },
  {
    name: 'lost-entry',
    height: 404,
    title: 'How a leader detects that an AppendEntries was lost',
    draw: lostEntry,
  },
  {
    name: 'backing-up',
    height: 330,
    title: 'The leader backs up until the logs match, then replaces the rest',
    draw: backingUp,
  },
]

function replicatedLogs(): string[] {
  const out: string[] = []
  const log: [number, string][] = [
    [1, 'x=3'],
    [1, 'y=1'],
    [1, 'y=9'],
    [2, 'x=2'],
    [3, 'x=0'],
    [3, 'y=7'],
  ]
  const rows = [
    ['leader of term 3', 6],
    ['follower', 5],
    ['lagging follower', 3],
  ] as const
  for (let i = 1; i <= 6; i += 1)
    out.push(label(196 + (i - 1) * 60, 44, `${i}`, 'small'))
  out.push(remark(24, 44, 'index'))
  rows.forEach(([name, length], i) => {
    out.push(remark(24, 83 + i * 62, name))
    out.push(...logCells(168, 60 + i * 62, log.slice(0, length), 60))
  })
  out.push(path('M 466 52 V 238', 'mark'), label(466, 256, 'commitIndex = 5', 'note'))
  out.push(label(466, 272, 'on two of three, in the leader’s term', 'note'))

  out.push(
    label(600, 136, 'nextIndex 6', 'code small'),
    label(600, 154, 'matchIndex 5', 'code small'),
  )
  out.push(
    label(600, 198, 'nextIndex 4', 'code small'),
    label(600, 216, 'matchIndex 3', 'code small'),
  )

  out.push(label(600, 82, 'the leader tracks:', 'small'))
  return out
}

function figure8(): string[] {
  const out: string[] = []
  const steps: [string, number, (number | null)[][]][] = [
    ['a', 0, [[1, 2], [1, 2], [1], [1], [1]]],
    ['b', 4, [[1, 2], [1, 2], [1], [1], [1, 3]]],
    ['c', 0, [[1, 2, 4], [1, 2], [1, 2], [1], [1, 3]]],
    [
      'd',
      4,
      [
        [1, 3],
        [1, 3],
        [1, 3],
        [1, 3],
        [1, 3],
      ],
    ],
    ['e', 0, [[1, 2, 4], [1, 2, 4], [1, 2, 4], [1], [1, 3]]],
  ]
  for (let server = 0; server < 5; server += 1) {
    out.push(remark(24, 75 + server * 40, `server ${server}`))
  }
  steps.forEach(([name, leader, servers], i) => {
    const x = 96 + i * 124
    out.push(label(x + 45, 36, name, 'strong'))
    servers.forEach((log, server) => {
      const y = 56 + server * 40
      if (server === leader)
        out.push(
          path(`M ${x - 8} ${y - 3} H ${x + 98} V ${y + 31} H ${x - 8} Z`, 'mark'),
        )
      log.forEach((term, at) => {
        out.push(
          box(x + at * 30, y, 30, 28, `t${term}`),
          label(x + at * 30 + 15, y + 19, `${term}`, 'code'),
        )
      })
    })
  })
  out.push(
    remark(
      24,
      286,
      'Entries show their term; the leader is outlined. In c, the term 2 entry is on a majority.',
    ),
  )
  out.push(
    remark(
      24,
      306,
      'In d it is overwritten anyway. In e it is safe, because an entry from the leader’s own term 4 follows it.',
    ),
  )
  return out
}

/** The votes that two candidates get when an entry is on three of five servers. */
function electionRestriction(): string[] {
  const out = [
    label(170, 30, 'log, by term', 'small'),
    label(420, 30, 'server 4 runs', 'strong'),
    label(600, 30, 'server 1 runs', 'strong'),
  ]
  const votes: [string, string][] = [
    ['no', 'yes'],
    ['no', 'self'],
    ['no', 'yes'],
    ['yes', 'yes'],
    ['self', 'yes'],
  ]
  votes.forEach(([voteForFour, voteForOne], server) => {
    const y = 48 + server * 40
    out.push(remark(24, y + 19, `server ${server}`))
    const log = server < 3 ? [1, 1, 2] : [1, 1]
    log.forEach((term, i) => {
      out.push(box(110 + i * 40, y, 40, 28, `t${term}`))
      out.push(label(130 + i * 40, y + 19, `${term}`, 'code'))
    })
    out.push(label(420, y + 19, voteForFour, voteForFour === 'no' ? 'note' : ''))
    out.push(label(600, y + 19, voteForOne))
  })
  return [
    ...out,
    path('M 186 44 H 234 V 160 H 186 Z', 'mark'),
    label(244, 98, 'committed:', 'note', 'start'),
    label(244, 114, 'on three of five', 'note', 'start'),
    path('M 340 254 H 680', 'wire'),
    label(420, 276, '2 of 5: loses', 'strong'),
    label(600, 276, '5 of 5: wins', 'strong'),
  ]
}

/** Three points in one run: server 1 is leader in term 1, then server 2 in term 2. */
function commitWithCurrentTerm(): string[] {
  const x1: [number, string] = [1, 'x=1']
  const y1: [number, string] = [2, 'y=1']
  const moments: [number, [number, string][][], string, string][] = [
    [1, [[x1], [x1], [x1]], 'server 1 leads term 1,', 'then is partitioned'],
    [2, [[x1], [x1], [x1]], 'server 2 leads term 2:', 'commitIndex stays 0'],
    [2, [[x1, y1], [x1], [x1, y1]], 'it appends y=1:', 'commitIndex is 2'],
  ]
  const out = [0, 1, 2].map((id) => remark(24, 67 + id * 48, `server ${id}`))
  moments.forEach(([leader, logs, first, second], i) => {
    const x = 116 + i * 204
    out.push(label(x + 56, 28, `${i + 1}`, 'strong'))
    logs.forEach((log, id) => {
      const y = 44 + id * 48
      if (id === leader)
        out.push(path(`M ${x - 6} ${y - 5} h 124 v 46 h -124 Z`, 'mark'))
      out.push(...logCells(x, y, log))
    })
    const cssClass = i === 2 ? 'strong' : 'small'
    out.push(label(x + 56, 208, first, 'small'), label(x + 56, 228, second, cssClass))
  })
  return out
}

function conflictBacktracking(): string[] {
  const out: string[] = []
  const leaderLog = [1, 1, 1, 4, 4, 4, 4, 4, 4, 4]
  const followerLog = [1, 1, 1, 2, 2, 2, 3, 3, 3, 3]
  const drawRow = (y: number, log: readonly number[]) =>
    log.map(
      (term, i) =>
        box(150 + i * 50, y, 50, 34, `t${term}`) +
        label(175 + i * 50, y + 22, `${term}`, 'code'),
    )
  for (let i = 1; i <= 10; i += 1) out.push(label(125 + i * 50, 36, `${i}`, 'small'))
  out.push(label(24, 70, 'leader', 'strong', 'start'), ...drawRow(48, leaderLog))
  out.push(label(24, 124, 'follower', 'strong', 'start'), ...drawRow(102, followerLog))
  const drawProbe = (from: number, y: number, text: string, note: string) => {
    const x = 125 + from * 50
    out.push(straightArrow(x, y, x, 140), remark(24, y + 4, text))
    out.push(
      label(x + (from > 7 ? -10 : 10), y + 4, note, 'small', from > 7 ? 'end' : 'start'),
    )
  }
  drawProbe(10, 176, 'prevLogIndex 10', 'conflictTerm 3, conflictIndex 7')

  drawProbe(6, 222, 'prevLogIndex 6', 'conflictTerm 2, conflictIndex 4')
  drawProbe(
    3,
    262,
    'prevLogIndex 3',
    'both have term 1 here: the leader sends entries 4 to 10',
  )
  out.push(
    remark(
      24,
      302,
      'Skipping two conflicting terms takes three messages. Backing up one entry at a time would take eight.',
    ),
  )
  return out
}

/** A four-step sequence diagram between a leader and a follower. */
function lostEntry(): string[] {
  const [leaderX, followerX] = [250, 540]
  const steps: [string, string, string, string | null, string][] = [
    ['sends entry 2', 'nextIndex: 2 → 3', 'prevLogIndex 1, entry 2', null, ''],
    ['heartbeat', 'the follower is alive', 'prevLogIndex 1', 'yes', 'has entry 1'],
    ['probe', 'nextIndex: 3 → 2', 'prevLogIndex 2', 'no', 'has no entry 2'],
    [
      'resends entry 2',
      'nextIndex: 2 → 3',
      'prevLogIndex 1, entry 2',
      'yes',
      'has entries 1, 2',
    ],
  ]
  const out = [
    box(leaderX - 50, 20, 100, 32, 'leader'),
    label(leaderX, 41, 'leader', 'strong'),
    box(followerX - 50, 20, 100, 32, 'follower'),
    label(followerX, 41, 'follower', 'strong'),
    path(`M ${leaderX} 52 V 386`, 'none'),
    path(`M ${followerX} 52 V 386`, 'none'),
  ]
  steps.forEach(([name, detail, request, reply, followerState], i) => {
    const y = 92 + i * 80
    const end = reply === null ? followerX - 36 : followerX - 3
    out.push(
      circle(36, y + 8, 13, 'box'),
      label(36, y + 13, `${i + 1}`, 'strong'),
      label(60, y + 4, name, 'strong', 'start'),
      remark(60, y + 23, detail),
      label((leaderX + followerX) / 2, y - 8, request, 'code'),
      straightArrow(leaderX + 3, y, end, y),
    )
    if (reply === null) {
      out.push(path(`M ${end + 5} ${y - 7} l 14 14 m 0 -14 l -14 14`, 'mark'))
      out.push(label(end + 12, y + 24, 'lost', 'note'))
      return
    }
    out.push(
      label((leaderX + followerX) / 2, y + 21, reply, reply === 'no' ? 'note' : 'small'),
      straightArrow(followerX - 3, y + 28, leaderX + 3, y + 28),
      remark(followerX + 16, y + 4, followerState),
    )
  })
  return out
}

/** A new leader repairs a follower's log as in part 2, one entry per rejection. */
function backingUp(): string[] {
  const leaderLog = [1, 1, 3, 3]
  const followerLog = [1, 1, 2, 2, 2]
  const row = (y: number, name: string, log: number[]) => [
    label(24, y + 22, name, 'strong', 'start'),
    ...log.map((term, i) =>
      tile(116 + i * 44, y, 44, 34, `t${term}`, `${term}`, 'code'),
    ),
  ]
  const attempts = [4, 3, 2].flatMap((prev, i) => {
    const y = 104 + i * 54
    const [term, found] = [leaderLog[prev - 1], followerLog[prev - 1]]
    const request = `prevLogIndex ${prev}, prevLogTerm ${term}`
    const reply = `${term === found ? 'accepts' : 'rejects'}: its entry ${prev} has term ${found}`
    return [
      ...row(y, i === 0 ? 'follower' : '', followerLog),
      path(`M ${72 + prev * 44} ${y - 4} h 44 v 42 h -44 Z`, 'mark'),
      label(356, y + 13, `nextIndex ${prev + 1}`, 'strong', 'start'),
      label(460, y + 13, request, 'code', 'start'),
      label(460, y + 31, reply, term === found ? 'small' : 'note', 'start'),
    ]
  })
  return [
    remark(24, 30, 'index'),
    ...followerLog.map((_, i) => label(138 + i * 44, 30, `${i + 1}`, 'small')),
    ...row(40, 'leader', leaderLog),
    remark(356, 62, 'Each entry shows its term.'),
    ...attempts,
    ...row(276, 'repaired', leaderLog),
    remark(356, 298, 'The leader’s entries replace everything after entry 2.'),
  ]
}
