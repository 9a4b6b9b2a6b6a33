/** Figures on replicated state machines, quorums and elections. */
import type { Figure } from './render.ts'
import {
  arrow,
  box,
  circle,
  curve,
  label,
  logCells,
  path,
  remark,
  straightArrow,
} from './shapes.ts'

export const ELECTION_FIGURES: readonly Figure[] = [
  {
    name: 'machines',
    height: 276,
    title: 'Replicated state machines, fed by identical logs',
    draw: replicatedStateMachines,
  },
  {
    name: 'majorities-meet',
    height: 176,
    title: 'Two majorities of five servers share at least one server',
    draw: quorumOverlap,
  },
  {
    name: 'terms',
    height: 190,
    title: 'Time is divided into terms; each begins with an election',
    draw: terms,
  },
  {
    name: 'roles',
    height: 290,
    title: 'Server roles and the transitions between them',
    draw: roles,
  },
]

/**
 * A client's command is replicated to identical logs and applied to each state machine.
 */
function replicatedStateMachines(): string[] {
  const out: string[] = []
  out.push(
    box(24, 120, 96, 56, 'box'),
    label(72, 145, 'client'),
    label(72, 164, 'x = 3', 'code small'),
  )
  const names = ['leader', 'follower', 'follower']
  names.forEach((name, i) => {
    const y = 40 + i * 84
    out.push(box(200, y - 18, 490, 68, i === 0 ? 'leader' : 'follower'))
    out.push(label(250, y + 21, name, 'strong'))
    out.push(
      ...logCells(310, y, [
        [1, 'x=1'],
        [1, 'y=2'],
        [1, 'x=3'],
      ]),
    )
    out.push(straightArrow(484, y + 16, 542, y + 16))
    out.push(
      box(546, y - 6, 128, 44, 'box'),
      label(610, y + 13, 'state machine', 'small'),
    )
    out.push(label(610, y + 30, 'x=3  y=2', 'code small'))
  })
  out.push(
    arrow([
      [120, 136],
      [160, 136],
      [160, 56],
      [196, 56],
    ]),
  )
  out.push(label(396, 16, 'the log', 'small'))
  out.push(
    straightArrow(216, 92, 216, 104),
    arrow([
      [204, 92],
      [204, 98],
      [188, 98],
      [188, 224],
      [196, 224],
    ]),
  )
  return out
}

/** Any two majorities of five servers overlap. */
function quorumOverlap(): string[] {
  const out: string[] = []
  for (let id = 0; id < 5; id += 1) {
    const x = 160 + id * 100
    out.push(circle(x, 88, 22, id === 2 ? 'leader' : 'follower'))
    out.push(label(x, 93, `${id}`, 'strong'))
  }
  return [
    ...out,
    path('M 122 46 H 398 V 122 H 122 Z', 'mark'),
    path('M 322 54 H 598 V 130 H 322 Z', 'wire'),
    label(222, 34, 'a majority', 'note'),
    label(530, 150, 'another majority', 'small'),
    label(360, 158, 'server 2 is in both', 'strong'),
  ]
}

function terms(): string[] {
  const out = [remark(24, 30, 'time'), straightArrow(60, 26, 690, 26)]
  const spans: [string, number, number, number][] = [
    ['term 1', 24, 40, 140],
    ['term 2', 212, 60, 160],
    ['term 3', 440, 56, 0],
    ['term 4', 504, 44, 140],
  ]
  for (const [name, x, electionWidth, leaderWidth] of spans) {
    out.push(box(x, 60, electionWidth, 48, 'candidate'))
    if (leaderWidth > 0) out.push(box(x + electionWidth, 60, leaderWidth, 48, 'leader'))
    out.push(label(x + (electionWidth + leaderWidth) / 2, 130, name))
  }
  out.push(label(468, 152, 'split vote:', 'note'), label(468, 168, 'no leader', 'note'))
  out.push(box(24, 152, 14, 14, 'candidate'), remark(46, 164, 'election'))
  out.push(
    box(112, 152, 14, 14, 'leader'),
    remark(134, 164, 'one leader at most, and heartbeats'),
  )
  return out
}

function roles(): string[] {
  const y = 150
  return [
    circle(122, y, 56, 'follower'),
    label(122, y + 5, 'Follower', 'strong'),
    circle(366, y, 56, 'candidate'),
    label(366, y + 5, 'Candidate', 'strong'),
    circle(610, y, 56, 'leader'),
    label(610, y + 5, 'Leader', 'strong'),
    straightArrow(24, y, 62, y),
    label(40, y - 12, 'start', 'code small'),
    straightArrow(176, y - 14, 310, y - 14),
    label(244, y - 44, 'election timeout', 'small'),
    label(244, y - 26, 'startElection', 'code small'),
    straightArrow(422, y - 14, 554, y - 14),
    label(488, y - 44, 'majority of votes', 'small'),
    label(488, y - 26, 'becomeLeader', 'code small'),
    straightArrow(312, y + 16, 178, y + 16),
    label(244, y + 38, 'a leader, or', 'small'),
    label(244, y + 54, 'a higher term', 'small'),
    label(244, y + 72, 'becomeFollower', 'code small'),
    curve('M 402 107 C 392 40, 340 40, 332 103'),
    label(366, 40, 'split vote: new term', 'small'),
    label(366, 22, 'startElection', 'code small'),
    curve('M 590 204 C 540 290, 200 290, 144 206'),
    label(400, 236, 'a higher term', 'small'),
    label(400, 253, 'becomeFollower', 'code small'),
    label(700, 274, 'from any role, stop(): Dead', 'small', 'end'),
  ]
}
