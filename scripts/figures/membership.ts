/** Figures on membership changes. */
import type { Figure } from './render.ts'
import { circle, label, logCells, path } from './shapes.ts'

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
