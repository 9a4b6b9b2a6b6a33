/** Figures on client requests, sessions and linearizable reads. */
import { MAX_DRIFT } from '../../part5/src/reads.ts'
import type { Figure } from './render.ts'
import {
  arrow,
  arrowhead,
  box,
  label,
  path,
  remark,
  straightArrow,
  tile,
} from './shapes.ts'

export const CLIENT_FIGURES: readonly Figure[] = [
  {
    name: 'sessions',
    height: 290,
    title: 'An append is in the log three times, but executes only once',
    draw: sessions,
  },
  {
    name: 'read-round',
    height: 316,
    title: 'A read waits for a heartbeat round that starts after it arrives',
    draw: readIndexRound,
  },
  {
    name: 'request-path',
    height: 346,
    title: 'A request’s path through the service, Raft and the store',
    draw: requestPath,
  },
  {
    name: 'lease',
    height: 290,
    title: 'The leader’s lease ends before any follower’s promise does',
    draw: lease,
  },
]

/** The run that opens part 5, in which client 2 sends the same append three times. */
function sessions(): string[] {
  const entries = ['register', 'put', 'append', 'append', 'append'].flatMap((op, i) => {
    const x = 25 + i * 134
    const caption = i === 0 ? 'opens session 2' : `client 2, sequence ${Math.min(i, 2)}`
    return [
      label(x + 67, 50, `${i + 2}`, 'small'),
      box(x, 58, 134, 48, 't1'),
      label(x + 67, 78, op, 'code'),
      label(x + 67, 96, caption, 'small'),
    ]
  })
  return [
    label(24, 30, 'the log', 'strong', 'start'),
    ...entries,
    label(24, 196, 'session 2', 'strong', 'start'),
    tile(25, 208, 134, 32, 'none', 'sequence 1', 'small'),
    tile(25, 240, 134, 32, 'box', 'sequence 2', 'small'),
    tile(159, 208, 170, 32, 'none', 'acknowledged, dropped', 'small'),
    tile(159, 240, 170, 32, 'box', 'version 4', 'strong'),
    path('M 360 106 V 248 H 334', 'wire'),
    arrowhead(331, 248, Math.PI),
    label(350, 140, 'executes, and caches', 'small', 'end'),
    label(350, 156, 'the response', 'small', 'end'),
    path('M 329 264 H 628 V 110 M 494 264 V 110', 'mark'),
    path('M 488 120 l 6 -10 l 6 10 M 622 120 l 6 -10 l 6 10', 'mark'),
    label(561, 180, 'both retries get the', 'note'),
    label(561, 196, 'cached response', 'note'),
  ]
}

/** ReadIndex in a cluster of three: which heartbeat replies count for a read. */
function readIndexRound(): string[] {
  const [clientY, leaderY, followerY] = [56, 136, 236]
  const out: string[] = []
  for (const [name, y] of [
    ['client', clientY],
    ['leader', leaderY],
    ['follower', followerY],
  ] as const) {
    out.push(label(24, y + 5, name, 'strong', 'start'), path(`M 100 ${y} H 696`, 'wire'))
  }
  return [
    ...out,
    box(232, leaderY - 12, 260, 24, 'leader'),
    label(362, leaderY + 5, 'the read waits'),
    straightArrow(190, clientY, 230, leaderY - 4),
    label(180, clientY - 12, 'get x', 'code'),
    straightArrow(496, leaderY - 4, 536, clientY + 2),
    label(544, clientY - 12, 'x = 1', 'code'),
    straightArrow(150, leaderY, 210, followerY - 2),
    straightArrow(222, followerY, 282, leaderY + 14),
    label(186, followerY + 24, 'round 7', 'strong'),
    label(186, followerY + 42, 'sent before the read arrived:', 'note'),
    label(186, followerY + 58, 'does not count', 'note'),
    straightArrow(310, leaderY + 12, 380, followerY - 2),
    straightArrow(400, followerY, 470, leaderY + 14),
    label(410, followerY + 24, 'round 8', 'strong'),
    label(410, followerY + 42, 'sent after it and acknowledged:', 'small'),
    label(410, followerY + 58, 'two of three follow this leader', 'small'),
  ]
}

function requestPath(): string[] {
  const server = (y: number, role: string, applyY = y + 20) => [
    box(96, y - 14, 544, 68, role),
    label(86, y + 24, role, 'small', 'end'),
    tile(110, y, 84, 40, 'box', 'store'),
    tile(316, y, 84, 40, 'box', 'service'),
    tile(540, y, 84, 40, 'box', 'Raft'),
    straightArrow(540, applyY, 402, applyY),
    label(470, applyY + 17, '4 apply', 'strong'),
    straightArrow(316, y + 20, 196, y + 20),
    label(256, y + 11, '5 execute', 'strong'),
  ]
  return [
    ...server(112, 'leader', 141),
    ...[194, 276].flatMap((y) => [
      ...server(y, 'follower'),
      arrow([
        [624, 132],
        [676, 132],
        [676, y + 20],
        [626, y + 20],
      ]),
    ]),
    label(668, 88, '3 replicate', 'strong'),
    path('M 668 94 V 128', 'none'),
    tile(316, 16, 84, 40, 'box', 'client'),
    straightArrow(342, 56, 342, 110),
    label(334, 82, '1 request', 'strong', 'end'),
    straightArrow(374, 112, 374, 58),
    label(382, 82, '6 response', 'strong', 'start'),
    straightArrow(400, 123, 538, 123),
    label(470, 115, '2 submit', 'strong'),
  ]
}

/** One heartbeat round, to scale, on clocks that don't drift. */
function lease(): string[] {
  const promiseMs = 150
  const leaseMs = Math.round((promiseMs * (1 - MAX_DRIFT)) / (1 + MAX_DRIFT))
  const at = (ms: number) => 120 + ms * 3
  const follower = (y: number, receivedMs: number) => [
    label(24, y + 21, 'follower', 'strong', 'start'),
    straightArrow(at(0), 76, at(receivedMs) - 1, y),
    tile(
      at(receivedMs),
      y,
      promiseMs * 3,
      32,
      'follower',
      `promise: no votes for ${promiseMs} ms`,
    ),
    remark(at(receivedMs) + 6, y - 7, 'receives it'),
  ]
  return [
    label(24, 65, 'leader', 'strong', 'start'),
    remark(at(0), 36, 'sends a heartbeat'),
    tile(at(0), 44, leaseMs * 3, 32, 'leader', `lease: ${leaseMs} ms`),
    tile(
      at(leaseMs),
      44,
      (promiseMs - leaseMs) * 3,
      32,
      'none',
      'drift margin',
      'small',
    ),
    ...follower(114, 20),
    ...follower(184, 10),
    path(`M ${at(160)} 26 V 248`, 'mark'),
    label(at(163), 56, 'no new leader', 'note', 'start'),
    label(at(163), 72, 'before this line', 'note', 'start'),
    remark(24, 252, 'time'),
    straightArrow(at(0), 248, 700, 248),
    ...[0, leaseMs, promiseMs].flatMap((ms) => [
      path(`M ${at(ms)} 243 v 10`, 'wire'),
      label(at(ms), 270, `${ms} ms`, 'small'),
    ]),
  ]
}
