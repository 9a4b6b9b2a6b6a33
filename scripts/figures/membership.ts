/** Figures on membership changes. */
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
    name: 'catch-up',
    height: 220,
    title: 'Catch-up rounds shrink until one takes less than an election timeout',
    draw: catchUpRounds,
  },
  {
    name: 'removed-leader',
    height: 232,
    title: 'A leader that is removing itself may be the only server that can win',
    draw: removedLeader,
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
  const out = [0, 1, 2, 3].map((id) => remark(16, 109 + id * 46, `server ${id}`))
  steps.forEach(([name, caption, leader, logs, result], i) => {
    const x = 78 + i * 160
    out.push(label(x, 28, name, 'strong', 'start'))
    caption.forEach((line, at) => {
      out.push(remark(x, 48 + at * 16, line))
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
    remark(
      16,
      334,
      'Each entry shows its term on top. “−0” removes server 0. The leader is outlined.',
    ),
  )
  return out
}

/** The rounds in the chapter's run, to scale. */
function catchUpRounds(): string[] {
  const at = (ms: number) => 160 + ms * 0.2
  const rounds = [
    ['entries 1–22, large', 1_688, 'clients write 23–50'],
    ['entries 23–50, small', 401, 'clients write 51–56'],
    [
      'entries 51–56, small',
      100,
      'short enough: the leader appends the new configuration',
    ],
  ] as const
  return [
    ...rounds.flatMap(([entries, ms, note], i) => {
      const y = 48 + i * 54
      const isLast = i === rounds.length - 1
      const textX = Math.max(at(ms), at(300)) + 10
      return [
        label(24, y + 14, `round ${i + 1}`, 'strong', 'start'),
        remark(24, y + 31, entries),
        box(at(0), y, at(ms) - at(0), 36, isLast ? 'leader' : 'follower'),
        label(textX, y + 14, `${ms.toLocaleString('en-US')} ms`, '', 'start'),
        remark(textX, y + 31, isLast ? note : `meanwhile, ${note}`),
      ]
    }),
    path(`M ${at(300)} 36 V 204`, 'mark'),
    label(at(300), 28, 'one election timeout, 300 ms', 'note'),
  ]
}

/** A cluster of two, in which server 0 has appended its own removal and restarted. */
function removedLeader(): string[] {
  const before: [number, string][] = [[1, 'no-op']]
  const removal: [number, string][] = [...before, [1, '−0']]
  const after: [number, string][] = [...removal, [2, 'no-op']]
  const steps = [
    [
      'server 1 campaigns',
      removal,
      before,
      'It needs both of {0, 1},',
      'and server 0 rejects it.',
    ],
    [
      'server 0 campaigns',
      removal,
      before,
      'It needs only {1},',
      'and server 1 votes for it.',
    ],
    [
      'server 0 leads term 2',
      after,
      after,
      'The removal commits,',
      'and server 0 steps down.',
    ],
  ] as const
  return [
    ...[0, 1].map((id) => remark(24, 69 + id * 46, `server ${id}`)),
    ...steps.flatMap(([name, first, second, ...result], i) => {
      const x = 96 + i * 208
      return [
        label(x, 32, name, 'strong', 'start'),
        ...logCells(x, 46, first, 52),
        ...logCells(x, 92, second, 52),
        ...result.map((line, at) =>
          label(x, 154 + at * 16, line, i === 0 ? 'note' : 'small', 'start'),
        ),
      ]
    }),
    remark(24, 210, 'Each entry shows its term on top. “−0” removes server 0.'),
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
    remark(
      24,
      260,
      'The latest configuration in a server’s log sets the majorities for its elections and commits.',
    ),
  ]
}
