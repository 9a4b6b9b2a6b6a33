/** Figures on persistence, batching and snapshots. */
import { crc32 } from 'node:zlib'
import type { Figure } from './render.ts'
import {
  arrowhead,
  box,
  label,
  logCells,
  path,
  remark,
  straightArrow,
  tile,
} from './shapes.ts'

export const PERSISTENCE_FIGURES: readonly Figure[] = [
  {
    name: 'promise',
    height: 206,
    title: 'A follower persists its state before it replies',
    draw: persistBeforeReply,
  },
  {
    name: 'turns',
    height: 396,
    title: 'A command’s path through the event loops of leader, follower and client',
    draw: eventLoopTurns,
  },
  {
    name: 'record',
    height: 230,
    title: 'Records in the write-ahead log, and a torn write',
    draw: logRecords,
  },
  {
    name: 'snapshot',
    height: 236,
    title: 'A snapshot replaces a prefix of the log',
    draw: snapshot,
  },
  {
    name: 'base-and-tail',
    height: 350,
    title:
      'A follower catches up from the tail, or from the snapshot if it is behind the base',
    draw: baseAndTail,
  },
]

/** The steps of an RPC handler, and what a crash loses before and after the write. */
function persistBeforeReply(): string[] {
  const steps = ['request arrives', 'update memory', 'write to disk', 'reply']
  const stepX = (step: number) => 24 + step * 176
  return [
    ...steps.flatMap((name, i) => [
      box(stepX(i), 28, 144, 48, i === 2 ? 'leader' : 'box'),
      label(stepX(i) + 72, 57, name, i === 2 ? 'strong' : ''),
    ]),
    ...[1, 2, 3].map((i) => straightArrow(stepX(i) - 30, 52, stepX(i) - 3, 52)),
    path('M 24 100 V 108 H 518 V 100', 'mark'),
    label(271, 134, 'A crash here may lose the change.', 'note'),
    label(271, 154, 'No reply was sent, so no promise is broken.', 'small'),
    path('M 534 100 V 108 H 696 V 100', 'wire'),
    label(615, 134, 'A crash here loses nothing:', 'small'),
    label(615, 154, 'the disk has the change.', 'small'),
    remark(24, 188, 'One turn of a follower’s event loop.'),
  ]
}

function eventLoopTurns(): string[] {
  const out: string[] = []
  const lanes: [string, number, string][] = [
    ['leader', 40, 'leader'],
    ['follower', 170, 'follower'],
    ['client', 290, 'box'],
  ]
  for (const [name, y] of lanes) {
    out.push(
      label(24, y + 30, name, 'strong', 'start'),
      path(`M 100 ${y + 25} H 700`, 'wire'),
    )
  }
  const drawTurn = (
    x: number,
    y: number,
    w: number,
    cssClass: string,
    lines: string[],
  ) => {
    out.push(box(x, y, w, 52, cssClass))
    lines.forEach((line, i) => {
      out.push(
        label(x + w / 2, y + 21 + i * 18 + (lines.length === 1 ? 9 : 0), line, 'code'),
      )
    })
  }
  drawTurn(100, 40, 84, 'leader', ['submit(a)', 'submit(b)'])
  drawTurn(204, 40, 52, 'leader', ['wait'])
  drawTurn(276, 40, 56, 'leader', ['send', 'a, b'])
  drawTurn(352, 40, 84, 'leader', ['sync once'])
  drawTurn(320, 170, 158, 'follower', ['storeEntries, sync', 'reply'])
  drawTurn(470, 40, 124, 'leader', ['onAppendReply', 'commit, apply'])
  drawTurn(624, 170, 76, 'follower', ['commit', 'apply'])
  drawTurn(584, 290, 116, 'box', ['a, b done'])
  for (const x of [194, 266, 342]) {
    out.push(arrowhead(x + 9, 65, 0), label(x, 30, '0 ms', 'small'))
  }
  out.push(
    straightArrow(304, 92, 336, 166),
    label(310, 136, 'AppendEntries', 'small', 'end'),
    straightArrow(460, 170, 490, 96),
    label(464, 136, 'success', 'small', 'end'),
    straightArrow(606, 65, 640, 166),
    remark(636, 116, 'next'),
    remark(636, 132, 'heartbeat'),
    path('M 532 92 V 305 H 576', 'wire'),
    arrowhead(582, 305, 0),
    straightArrow(124, 315, 124, 96),
    remark(134, 270, 'commands'),
  )
  out.push(
    remark(
      24,
      378,
      'Each box is one turn of an event loop and runs without interruption. “0 ms” is a timer.',
    ),
  )
  return out
}

function logRecords(): string[] {
  const out: string[] = []
  const records = [
    '{"format":3,"term":1,"votedFor":0}',
    '{"index":1,"term":1,"command":"x=1"}',
    '{"index":2,"term":1,"command":"y=2"}',
  ]
  let offset = 0
  let syncedOffset = 0
  records.forEach((json, i) => {
    const y = 48 + i * 44
    const isTorn = i === records.length - 1
    const text = `${json.length} ${syncedOffset} ${json}`
    const checksum = crc32(text, offset).toString(16).padStart(8, '0')
    offset += checksum.length + text.length + 2
    // The vote was synced on its own, while both entries belong to one write.
    if (i === 0) syncedOffset = offset
    const [length, syncedField] = text.split(' ', 2)
    out.push(box(24, y, 92, 34, 't1'), label(70, y + 22, checksum, 'code'))
    out.push(box(116, y, 48, 34, 't3'), label(140, y + 22, `${length}`, 'code'))
    out.push(box(164, y, 48, 34, 't4'), label(188, y + 22, `${syncedField}`, 'code'))
    out.push(box(212, y, isTorn ? 170 : 330, 34, 'box'))
    out.push(label(222, y + 22, isTorn ? json.slice(0, 18) : json, 'code', 'start'))
    if (isTorn) return
    out.push(box(542, y, 34, 34, 't2'), label(559, y + 22, '\\n', 'code'))
  })
  out.push(
    label(70, 36, 'CRC-32', 'small'),
    label(140, 36, 'length', 'small'),
    label(188, 36, 'synced', 'small'),
    label(377, 36, 'the record, as JSON', 'small'),
    label(559, 36, 'end', 'small'),
    remark(590, 70, 'term and vote'),
    remark(590, 114, 'entry 1'),
    path('M 382 128 L 376 140 L 388 150 L 376 162 L 382 178', 'mark'),
    label(400, 158, 'torn write: incomplete, so dropped', 'note', 'start'),
    remark(
      24,
      208,
      'If a complete record fails its checksum, the whole file is rejected.',
    ),
  )
  return out
}

/** Entries up to 5 are replaced by the state that they produced. */
function snapshot(): string[] {
  const log: [number, string][] = [
    [1, 'x=1'],
    [1, 'y=2'],
    [1, 'x=3'],
    [2, 'x=4'],
    [2, 'y=5'],
    [2, 'x=6'],
    [3, 'y=7'],
  ]
  const [left, width] = [120, 76]
  const snapshotEnd = left + 5 * width
  const out = [remark(24, 36, 'index')]
  log.forEach((_, i) => {
    out.push(label(left + (i + 0.5) * width, 36, `${i + 1}`, 'small'))
  })
  out.push(label(24, 75, 'before', 'strong', 'start'))
  out.push(...logCells(left, 52, log, width))
  out.push(
    straightArrow(left + 2.5 * width, 94, left + 2.5 * width, 126),
    remark(left + 2.5 * width + 12, 114, 'the state after entry 5'),
  )
  out.push(label(24, 158, 'after', 'strong', 'start'))
  out.push(box(left, 130, 5 * width - 6, 46, 'box'))
  out.push(label(left + 2.5 * width, 149, 'snapshot up to entry 5 of term 2', 'small'))
  out.push(label(left + 2.5 * width, 168, 'x=4  y=5', 'code'))
  out.push(...logCells(snapshotEnd, 135, log.slice(5), width))
  out.push(
    remark(
      24,
      212,
      'Five entries become two key-value pairs. Entries 6 and 7 keep their indexes.',
    ),
  )
  return out
}

/** As in the run that opens part 6, the snapshot covers 11 and the log starts at 10. */
function baseAndTail(): string[] {
  const left = (index: number) => 64 + index * 42
  const cells = (y: number, first: number, last: number, kind: string) =>
    Array.from({ length: last - first + 1 }, (_, i) =>
      tile(left(first + i), y, 42, 30, kind, `${first + i}`, 'code'),
    )
  return [
    label(24, 40, 'follower', 'strong', 'start'),
    ...cells(20, 1, 4, 't1'),
    remark(left(5) + 12, 40, 'needs entry 5, which is gone'),
    box(14, 96, 692, 144, 'box'),
    label(24, 120, 'leader', 'strong', 'start'),
    remark(24, 144, 'snapshot'),
    tile(left(1), 124, 11 * 42, 30, 'leader', 'covers entries 1 to 11'),
    straightArrow(left(5) - 21, 124, left(5) - 21, 53),
    label(left(5) - 10, 80, 'InstallSnapshot', 'code', 'start'),
    remark(24, 210, 'log'),
    tile(left(1), 190, 8 * 42, 30, 'none', 'discarded', 'small'),
    ...cells(190, 9, 9, 'none'),
    ...cells(190, 10, 14, 't1'),
    label(left(9) + 21, 180, 'base', 'strong'),
    path(`M ${left(10)} 190 h 84 v 30 h -84 Z`, 'mark'),
    label(left(11), 180, 'tail', 'strong'),
    label(left(13) + 21, 180, 'newer entries', 'small'),
    straightArrow(left(11) + 21, 220, left(11) + 21, 296),
    label(left(11) + 10, 274, 'AppendEntries, from entry 11', 'code', 'end'),
    label(24, 318, 'follower', 'strong', 'start'),
    ...cells(298, 1, 10, 't1'),
    remark(left(11) + 12, 318, 'needs entry 11'),
  ]
}
