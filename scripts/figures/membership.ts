/** Figures on membership changes and disruptive servers. */
import type { Figure } from './render.ts'
import { circle, label, logCells, path, straightArrow, tile } from './shapes.ts'

export const MEMBERSHIP_FIGURES: readonly Figure[] = [
  {
    name: 'majorities',
    height: 200,
    title: 'From three servers to five at once, and from three to four',
    draw: configurationOverlap,
  },
  {
    name: 'two-changes',
    height: 354,
    title: 'How two leaders remove each other, and a committed entry is lost',
    draw: concurrentChangesBug,
  },
  {
    name: 'pre-vote',
    height: 400,
    title:
      'An isolated server deposes the leader on its return, unless it uses pre-vote',
    draw: () => [...rejoin(0, false), ...rejoin(196, true)],
  },
  {
    name: 'joint-consensus',
    height: 280,
    title: 'Joint consensus: between two configurations, a majority of each must agree',
    draw: jointConsensus,
  },
]

/** Why membership changes one server at a time: old and new majorities must overlap. */
function configurationOverlap(): string[] {
  const out: string[] = []
  const drawServer = (x: number, id: number, isNew: boolean) => {
    out.push(circle(x, 92, 20, isNew ? 'candidate' : 'follower'))
    out.push(label(x, 97, `${id}`, 'strong'))
  }
  out.push(label(180, 28, 'from three to five at once', 'strong'))
  for (let id = 0; id < 5; id += 1) drawServer(56 + id * 60, id, id > 2)
  out.push(path('M 28 62 H 144 V 122 H 28 Z', 'mark'))
  out.push(path('M 148 62 H 324 V 122 H 148 Z', 'wire'))
  out.push(label(86, 144, 'two of the old three', 'note'))
  out.push(label(236, 144, 'three of the new five', 'small'))
  out.push(label(180, 176, 'no overlap: two leaders in one term', 'note'))

  out.push(label(546, 28, 'from three to four', 'strong'))
  for (let id = 0; id < 4; id += 1) drawServer(456 + id * 60, id, id > 2)
  out.push(path('M 428 56 H 544 V 128 H 428 Z', 'mark'))
  out.push(path('M 488 62 H 664 V 122 H 488 Z', 'wire'))
  out.push(label(470, 150, 'two of the old three', 'note'))
  out.push(label(618, 144, 'three of the new four', 'small'))
  out.push(label(546, 176, 'server 1 is in both and votes only once', 'small'))
  return out
}

/**
 * The 2015 membership bug in three steps, and its fix. Entries are `[term, command]`.
 */
function concurrentChangesBug(): string[] {
  const firstNoOp: [number, string] = [1, 'no-op']
  const secondNoOp: [number, string] = [2, 'no-op']
  const staleLog: [number, string][] = [firstNoOp, [1, '−0']]
  const removalLog: [number, string][] = [firstNoOp, secondNoOp, [2, '−1']]
  const noOpLog: [number, string][] = [firstNoOp, secondNoOp]
  const steps: [string, string[], number, [number, string][][], string[]][] = [
    [
      '1: term 1',
      ['Server 1, isolated,', 'removes server 0.'],
      1,
      [[firstNoOp], staleLog, [firstNoOp], [firstNoOp]],
      ['1 needs', 'two of {1, 2, 3}'],
    ],
    [
      '2: term 2',
      ['Server 0 leads now,', 'and removes server 1.'],
      0,
      [removalLog, staleLog, removalLog, [firstNoOp]],
      ['0 and 2 commit −1:', 'two of {0, 2, 3}'],
    ],
    [
      '3: term 3',
      ['Server 3 votes for 1:', 'its own log is behind.'],
      1,
      [removalLog, staleLog, removalLog, [firstNoOp]],
      ['1 and 3 elect 1,', 'which lacks −1'],
    ],
    [
      'the fix',
      ['First the no-op must', 'reach three of four.'],
      0,
      [noOpLog, staleLog, noOpLog, noOpLog],
      ['3 has term 2 now,', 'and rejects server 1'],
    ],
  ]
  const out = [0, 1, 2, 3].map((id) =>
    label(16, 109 + id * 46, `server ${id}`, 'small', 'start'),
  )
  steps.forEach(([name, caption, leader, logs, result], i) => {
    const x = 78 + i * 160
    out.push(label(x, 28, name, 'strong', 'start'))
    caption.forEach((line, at) => {
      out.push(label(x, 48 + at * 16, line, 'small', 'start'))
    })
    logs.forEach((log, id) => {
      const y = 86 + id * 46
      if (id === leader) {
        out.push(path(`M ${x - 4} ${y - 4} h 140 v 44 h -140 Z`, 'mark'))
      }
      out.push(...logCells(x, y, log, 44))
    })
    result.forEach((line, at) => {
      out.push(label(x, 284 + at * 16, line, i === 2 ? 'note' : 'small', 'start'))
    })
  })
  out.push(
    label(
      16,
      334,
      'Each entry shows its term on top. “−0” removes server 0. The leader is outlined.',
      'small',
      'start',
    ),
  )
  return out
}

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
    label(24, leaderY + 21, 'server 1', 'small', 'start'),
    span(92, leaderY, hasPreVote ? 604 : 478, 'leader', 'leader of term 1'),
    ...(hasPreVote ? [] : [span(570, leaderY, 126, 'follower', 'term 4')]),
    label(24, serverY + 21, 'server 0', 'small', 'start'),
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

/** The paper's §6, replacing {0, 1, 2} with {2, 3, 4}. */
function jointConsensus(): string[] {
  const phases = [
    ['C-old', true, false],
    ['C-old,new', true, true],
    ['C-new', false, true],
  ] as const
  const columns = phases.flatMap(([name, needsOld, needsNew], i) => {
    const x = 24 + i * 224
    const out = [
      tile(x, 60, 104, 34, 't4', name, 'strong'),
      ...[104, 144, 184].map((dx) => tile(x + dx, 60, 40, 34, 'box', '…')),
      path(`M ${x + 6} 102 v 6 h 212 v -6`, 'wire'),
    ]
    for (let id = 0; id < 5; id += 1) {
      const isVoter = (needsOld && id <= 2) || (needsNew && id >= 2)
      out.push(circle(x + 36 + id * 38, 156, 14, isVoter ? 'follower' : 'none'))
      out.push(label(x + 36 + id * 38, 161, `${id}`, isVoter ? 'strong' : 'small'))
    }
    if (needsOld) out.push(path(`M ${x + 17} 130 h 114 v 46 h -114 Z`, 'mark'))
    if (needsNew) out.push(path(`M ${x + 93} 136 h 114 v 46 h -114 Z`, 'wire'))
    const quorums = [
      ...(needsOld ? ['two of {0, 1, 2}'] : []),
      ...(needsNew ? [`${needsOld ? 'and ' : ''}two of {2, 3, 4}`] : []),
    ]
    return [...out, ...quorums.map((text, at) => label(x + 112, 208 + at * 20, text))]
  })
  return [
    label(24, 46, 'the log', 'strong', 'start'),
    label(524, 28, 'appended once C-old,new commits', 'small'),
    straightArrow(524, 35, 524, 58),
    ...columns,
    label(
      24,
      260,
      'The latest configuration in a server’s log sets the majorities for its elections and commits.',
      'small',
      'start',
    ),
  ]
}
