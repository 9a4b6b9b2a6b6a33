/** Records events as the dashboard does, and holds the Logs panel to the truth. */
import type { RunEvent } from '../../../../src/base/events/event.ts'
import { entryMembers } from '../../../../src/base/testlog/entry.ts'
import type { Entry } from '../../../../src/sim/simulator/view.ts'
import {
  bytesToStream,
  decodeTimeline,
} from '../../../../src/visualizer/model/decode.ts'
import { Timeline } from '../../../../src/visualizer/model/timeline.ts'
import { entryCommandText } from '../../../../src/visualizer/wording/event-summary.ts'
import { LogWindow } from '../../../../src/visualizer/write/log-window.ts'
import { pageOf } from '../../logs.ts'
import { type Box, type PanelRow, readPanel } from './logs-panel.ts'

/** What a server really has, or had when it was killed. */
export interface TrueServer {
  readonly id: number
  readonly isUp: boolean
  readonly isLeader: boolean
  readonly term: number
  readonly commitIndex: number
  readonly firstIndex: number
  readonly lastIndex: number
  /** By index. It may include entries that have since been compacted. */
  readonly log: ReadonlyMap<number, Entry>
}

export class Recording {
  /** The situations that the checks have met. */
  readonly seen: Set<string>
  private readonly window: LogWindow
  private readonly lines: Buffer[] = []
  /** By server: the indexes that it has logged appending since it last started. */
  private readonly appended = new Map<number, Set<number>>()

  constructor(windowSize: number, seen: Set<string>) {
    this.window = new LogWindow('a cluster', 3, windowSize)
    this.seen = seen
  }

  add(event: RunEvent, bytes: Buffer): void {
    this.window.add(event, bytes)
    this.lines.push(bytes)
    const { server = -1, state, entries = [], fault } = event
    if (fault?.kind === 'restart') this.appended.delete(fault.peer ?? -1)
    if (!state) return
    const indexes = this.appended.get(server) ?? new Set()
    if (event.event === 'truncate' || event.event === 'snapshot') indexes.clear()
    for (const { index } of entries) indexes.add(index)
    this.appended.set(server, indexes)
  }

  /** @returns what the live panel and the saved one get wrong. */
  async problems(truth: readonly TrueServer[]): Promise<string[]> {
    const [{ data }, log] = [this.window.data(), this.lines.join('\n')]
    const live = new Timeline(await decodeTimeline(bytesToStream(data)))
    const saved = (await pageOf(log)).timeline
    if (live.rows < saved.rows) this.seen.add('a window that has moved on')
    return [
      ...this.check(live, truth, 20).map((problem) => `live: ${problem}`),
      ...this.check(saved, truth, Infinity).map((problem) => `saved: ${problem}`),
    ]
  }

  /** @param depth how many of a server's latest appends must be on the panel. */
  private check(timeline: Timeline, truth: readonly TrueServer[], depth: number) {
    const panel = readPanel(timeline)
    // The panel can only know the leader and the commits that the servers have logged.
    const heard = truth.filter(({ id }) => this.appended.has(id))
    return panel.flatMap(({ id, boxes, missing }) => {
      const server = truth.find((each) => each.id === id)
      if (!server) return []
      const found: string[] = []
      const fail = (problem: string, index: number) =>
        found.push(`${problem} (server ${id}, entry ${index})`)
      for (const box of boxes) {
        const problem = checkBox(box, server) ?? checkMark(box, server, truth, panel)
        if (problem) fail(problem, box.index)
        if (box.isMarked) this.seen.add('an entry that differs')
      }
      if (!server.isUp) return found
      for (const index of missing)
        if (index <= server.lastIndex) fail('not missing', index)
      if (missing.length > 0) this.seen.add('a missing entry')
      if (!heard.includes(server)) {
        this.seen.add('a server that has not logged its state')
        return found
      }
      const { firstIndex, lastIndex } = server
      const shown = new Map(boxes.map(({ index, command }) => [index, command]))
      if (lastIndex >= firstIndex && !shown.has(lastIndex)) fail('not shown', lastIndex)
      if (firstIndex > 1) this.seen.add('a snapshot')
      if (boxes.length <= lastIndex - firstIndex) this.seen.add('an unknown entry')
      for (const index of this.appended.get(id) ?? []) {
        const isDue = index > lastIndex - depth && index >= firstIndex
        if (isDue && (shown.get(index) ?? UNKNOWN) === UNKNOWN) fail('not shown', index)
      }
      return found
    })
  }
}

const UNKNOWN = 'not logged'

function checkBox(box: Box, { log, commitIndex }: TrueServer): string | null {
  const entry = log.get(box.index)
  if (entry?.term !== box.term) return 'not in its log'
  if (box.command !== UNKNOWN && !describes(box.command, entry)) return 'wrong command'
  return box.isCommitted && box.index > commitIndex ? 'not committed' : null
}

function describes(text: string, entry: Entry): boolean {
  const ids = entryMembers(entry)
  if (!ids) return text === entryCommandText(entry.command)
  const [, verb, id] = /^(add|remove) server (\d+)$/.exec(text) ?? []
  if (!verb) return text === `members ${ids.join(', ')}`
  return ids.includes(Number(id)) === (verb === 'add')
}

/** In correct Raft, the entries at an index differ exactly if their terms do. */
function checkMark(
  { index, term, isMarked }: Box,
  server: TrueServer,
  truth: readonly TrueServer[],
  panel: readonly PanelRow[],
): string | null {
  const boxOf = (id: number | undefined) =>
    panel.find((row) => row.id === id)?.boxes.find((box) => box.index === index)
  const committed = truth.map(({ id }) => boxOf(id)).find((box) => box?.isCommitted)
  const [leader] = truth
    .filter(({ isUp, isLeader }) => isUp && isLeader)
    .sort((a, b) => b.term - a.term)
  const right = committed ?? boxOf(leader?.id)
  if (!isMarked) return right && right.term !== term ? 'not marked' : null
  if (committed) return committed.term === term ? 'falsely marked' : null
  const isDisputed = truth.some(
    (other) => other !== server && (other.log.get(index)?.term ?? term) !== term,
  )
  return isDisputed || (leader && leader.lastIndex < index) ? null : 'falsely marked'
}
