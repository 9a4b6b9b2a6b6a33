/** Figures on client sessions and linearizable reads. */
import type { Figure } from './render.ts'
import { arrow, box, label, path } from './shapes.ts'

export const CLIENT_FIGURES: readonly Figure[] = [
  {
    name: 'sessions',
    height: 282,
    title: 'An append is in the log twice, and the session table caches its response',
    draw: sessions,
  },
  {
    name: 'read-round',
    height: 316,
    title: 'A read waits for a heartbeat round that starts after it arrives',
    draw: readIndexRound,
  },
]

/** The run that opens part 5, in which client 2 sends its operation 2 twice. */
function sessions(): string[] {
  const out: string[] = [label(24, 30, 'the log', 'strong', 'start')]
  const entries = [
    ['register', 'a new client: 2'],
    ['put', 'client 2, operation 1'],
    ['append', 'client 2, operation 2'],
    ['append', 'client 2, operation 2'],
  ] as const
  entries.forEach(([command, caption], i) => {
    const x = 24 + i * 168
    out.push(label(x + 84, 50, `${i + 2}`, 'small'))
    out.push(box(x, 58, 168, 48, i < 2 ? 't1' : 't3'))
    out.push(label(x + 84, 78, command, 'code'), label(x + 84, 96, caption, 'small'))
  })
  out.push(label(24, 158, 'the session table', 'strong', 'start'))
  const rows = [
    ['client', 'operation', 'response'],
    ['2', '1', 'dropped: the client has it'],
    ['2', '2', 'done, version 4'],
  ] as const
  const columns = [
    [24, 56],
    [80, 84],
    [164, 196],
  ] as const
  rows.forEach((row, i) => {
    const y = 146 + i * 36
    columns.forEach(([x, width], at) => {
      if (i > 0) out.push(box(x, y, width, 36, i === 1 ? 'none' : 't2'))
      const cssClass = i === 2 && at === 2 ? 'strong' : 'small'
      out.push(label(x + width / 2, y + (i === 0 ? 29 : 23), row[at] ?? '', cssClass))
    })
  })
  return [
    ...out,
    arrow([
      [444, 106],
      [444, 230],
      [364, 230],
    ]),
    label(454, 150, 'First time: apply it and', 'small', 'start'),
    label(454, 166, 'cache the response.', 'small', 'start'),
    path('M 360 244 H 620 V 114', 'mark'),
    path('M 614 122 L 620 112 L 626 122', 'mark'),
    label(454, 264, 'Retry: return the cached response.', 'note', 'start'),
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
  const message = (from: [number, number], to: [number, number]) => arrow([from, to])
  return [
    ...out,
    box(232, leaderY - 12, 260, 24, 'leader'),
    label(362, leaderY + 5, 'the read waits'),
    message([190, clientY], [230, leaderY - 4]),
    label(180, clientY - 12, 'get x', 'code'),
    message([496, leaderY - 4], [536, clientY + 2]),
    label(544, clientY - 12, 'x = 1', 'code'),
    message([150, leaderY], [210, followerY - 2]),
    message([222, followerY], [282, leaderY + 14]),
    label(186, followerY + 24, 'round 7', 'strong'),
    label(186, followerY + 42, 'sent before the read arrived:', 'note'),
    label(186, followerY + 58, 'does not count', 'note'),
    message([310, leaderY + 12], [380, followerY - 2]),
    message([400, followerY], [470, leaderY + 14]),
    label(410, followerY + 24, 'round 8', 'strong'),
    label(410, followerY + 42, 'sent after it and acknowledged:', 'small'),
    label(410, followerY + 58, 'two of three follow this leader', 'small'),
  ]
}
