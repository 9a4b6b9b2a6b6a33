/** Figures on keeping a stable leader. */
import type { Figure } from './render.ts'
import { label, path, remark, straightArrow, tile } from './shapes.ts'

export const LEADERSHIP_FIGURES: readonly Figure[] = [
  {
    name: 'pre-vote',
    height: 400,
    title:
      'An isolated server deposes the leader on its return, unless it uses pre-vote',
    draw: () => [...rejoin(0, false), ...rejoin(196, true)],
  },
  {
    name: 'check-quorum',
    height: 226,
    title: 'A leader that gets no replies steps down, so that a follower can take over',
    draw: checkQuorum,
  },
  {
    name: 'transfer',
    height: 290,
    title: 'The four steps of a leadership transfer',
    draw: transfer,
  },
]

/** One panel: a server times out three times while isolated, and then reconnects. */
function rejoin(top: number, hasPreVote: boolean): string[] {
  const [leaderY, serverY] = [top + 46, top + 122]
  const span = (x: number, y: number, width: number, role: string, text: string) =>
    tile(x, y, width, 32, role, text)
  const timeouts = [2, 3, 4].map((term, i) =>
    hasPreVote
      ? label(222 + i * 92, serverY - 8, 'pre-vote fails', 'small')
      : span(176 + i * 92, serverY, term < 4 ? 92 : 336, 'candidate', `term ${term}`) +
        label(222 + i * 92, serverY - 8, 'election fails', 'small'),
  )
  return [
    label(
      24,
      top + 30,
      hasPreVote ? 'with pre-vote' : 'without pre-vote',
      'strong',
      'start',
    ),
    remark(24, leaderY + 21, 'server 1'),
    span(92, leaderY, hasPreVote ? 604 : 478, 'leader', 'leader of term 1'),
    ...(hasPreVote ? [] : [span(570, leaderY, 126, 'follower', 'term 4')]),
    remark(24, serverY + 21, 'server 0'),
    span(
      92,
      serverY,
      hasPreVote ? 604 : 84,
      'follower',
      hasPreVote ? 'stays in term 1' : 'term 1',
    ),
    ...timeouts,
    path(`M 124 ${serverY + 38} v 6 H 460 v -6`, 'mark'),
    label(292, serverY + 60, 'isolated', 'note'),
    straightArrow(524, leaderY + 32, 542, serverY - 2),
    label(520, leaderY + 52, 'heartbeat', 'small', 'end'),
    straightArrow(552, serverY, 570, leaderY + 34),
    label(
      574,
      leaderY + 60,
      hasPreVote ? 'term 1: success' : 'term 4: step down',
      hasPreVote ? 'small' : 'note',
      'start',
    ),
  ]
}

function checkQuorum(): string[] {
  const [leaderY, followerY] = [56, 150]
  const heartbeat = (x: number, isAcknowledged: boolean) => [
    straightArrow(x, leaderY + 32, x + 14, followerY - 2),
    isAcknowledged
      ? straightArrow(x + 18, followerY, x + 32, leaderY + 34)
      : path(
          `M ${x + 18} ${followerY} l 6 -26 m -5 -10 l 10 10 m 0 -10 l -10 10`,
          'mark',
        ),
  ]
  return [
    remark(24, leaderY + 21, 'server 1'),
    tile(92, leaderY, 320, 32, 'leader', 'leader of term 1'),
    tile(412, leaderY, 284, 32, 'follower', 'steps down'),
    remark(24, followerY + 21, 'server 0'),
    tile(92, followerY, 484, 32, 'follower', 'follower'),
    tile(576, followerY, 120, 32, 'leader', 'leads term 2'),
    ...[104, 148, 192, 236, 280, 324, 368].flatMap((x, i) => heartbeat(x, i === 0)),
    path(`M 104 ${leaderY - 6} v -6 H 412 v 6`, 'mark'),
    label(258, leaderY - 20, 'an election timeout without a quorum', 'note'),
    path(`M 382 ${followerY + 38} v 6 H 576 v -6`, 'wire'),
    label(479, followerY + 60, 'its election timer runs out', 'small'),
    label(420, 124, 'heartbeats arrive, but the replies are lost', 'note', 'start'),
  ]
}

function transfer(): string[] {
  const [leaderY, targetY, otherY] = [50, 146, 232]
  return [
    remark(24, leaderY + 21, 'old leader'),
    tile(96, leaderY, 64, 32, 'leader', 'leader'),
    tile(160, leaderY, 352, 32, 'leader', '1. accepts no commands'),
    tile(512, leaderY, 184, 32, 'follower', 'follower'),
    remark(24, targetY + 21, 'target'),
    tile(96, targetY, 384, 32, 'follower', 'follower'),
    tile(480, targetY, 112, 32, 'candidate', 'candidate'),
    tile(592, targetY, 104, 32, 'leader', 'leader'),
    remark(24, otherY + 21, 'other'),
    tile(96, otherY, 600, 32, 'follower', 'follower'),
    label(248, 120, '2. missing entries', 'strong', 'end'),
    straightArrow(252, leaderY + 32, 274, targetY - 2),
    straightArrow(282, targetY, 304, leaderY + 34),
    label(456, 120, '3. TimeoutNow', 'strong', 'end'),
    straightArrow(456, leaderY + 32, 478, targetY - 2),
    straightArrow(490, targetY, 512, leaderY + 34),
    straightArrow(490, targetY + 32, 512, otherY - 2),
    label(488, 210, '4. RequestVote, with isHandover', 'strong', 'end'),
    straightArrow(568, leaderY + 32, 590, targetY - 2),
    straightArrow(568, otherY, 590, targetY + 34),
    remark(592, 120, 'vote'),
    remark(592, 210, 'vote'),
  ]
}
