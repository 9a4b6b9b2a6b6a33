/** Paints the overview's strip: terms on top, then a lane per server, then marks. */

import { ROLES } from '../../../base/events/run.ts'
import { deposedIn } from '../../facts/deposed.ts'
import { NONE, type Timeline } from '../../model/timeline.ts'
import { keyMoments } from '../../narrative/key-moments.ts'
import { roleName } from '../../narrative/labels.ts'
import { MOMENT_ICONS, type MomentKind } from '../../narrative/moments.ts'
import type { TimeScale } from './timescale.ts'

/** All in px. */
const TERMS_HEIGHT = 18
const LANE_HEIGHT = 11
/** On a phone, all lanes share this height. */
const PHONE_LANES_HEIGHT = 24
export const MARKS_HEIGHT = 16
const MARK_WIDTH = 11
const GAP = 3
export const LANES_TOP = TERMS_HEIGHT + GAP
const HATCH_SPACING = 4
/** With less width per break, the zigzags would erase the strip. */
const MIN_BREAK_SPACING = 40

const MARK_COLORS: Readonly<Partial<Record<MomentKind, string>>> = {
  failure: '--ink-lost',
  fault: '--ink-lost',
  truncation: '--ink-lost',
  leader: '--ink-append',
  campaign: '--ink-vote',
  snapshot: '--ink-other-0',
  install: '--ink-other-0',
  membership: '--ink-other-1',
}

export interface StripSizes {
  readonly serverLanes: readonly number[]
  readonly laneHeight: number
  readonly height: number
}

interface Strip extends StripSizes {
  readonly timeline: Timeline
  readonly scale: TimeScale
  readonly matchRows: Int32Array
  readonly width: number
}

interface Painter extends Strip {
  readonly context: CanvasRenderingContext2D
  readonly color: (name: string) => string
  readonly startX: (row: number) => number
  /** A span that no row ends reaches the right edge. */
  readonly endX: (row: number | undefined) => number
}

export function stripSizes(timeline: Timeline, isPhone: boolean): StripSizes {
  const lanes = [...timeline.header.lanes.keys()]
  const serverLanes = lanes.filter((lane) => timeline.isServer(lane))
  const phoneHeight = Math.max(3, PHONE_LANES_HEIGHT / serverLanes.length)
  const laneHeight = isPhone ? Math.min(LANE_HEIGHT, phoneHeight) : LANE_HEIGHT
  const height = LANES_TOP + serverLanes.length * laneHeight + GAP + MARKS_HEIGHT
  return { serverLanes, laneHeight, height }
}

export function paintStrip(canvas: HTMLCanvasElement, strip: Strip): void {
  const { timeline, scale, width, height } = strip
  const ratio = window.devicePixelRatio || 1
  canvas.width = Math.max(1, Math.round(width * ratio))
  canvas.height = Math.round(height * ratio)
  canvas.style.width = `${width}px`
  canvas.style.height = `${height}px`
  const context = canvas.getContext('2d')
  if (!context) return
  context.scale(ratio, ratio)
  context.clearRect(0, 0, width, height)
  const color = (name: string) => getComputedStyle(canvas).getPropertyValue(name).trim()
  const startX = (row: number) => scale.place(timeline.times[row] ?? 0) * width
  const endX = (row = timeline.rows) => (row >= timeline.rows ? width : startX(row))
  const painter = { ...strip, context, color, startX, endX }
  drawTerms(painter)
  drawRoles(painter)
  drawDeposed(painter)
  drawFaults(painter)
  drawBreaks(painter)
  drawTermNames(painter)
  drawMarks(painter)
  drawMatches(painter)
}

/** Draws a colored band for each term. */
function drawTerms(painter: Painter): void {
  const { context, color } = painter
  const colors = [0, 1, 2, 3, 4, 5].map((n) => color(`--term-${n}`))
  for (const { term, x0, x1 } of termBands(painter)) {
    context.fillStyle = colors[term % colors.length] ?? ''
    context.fillRect(x0, 0, Math.max(x1 - x0, 0.5), TERMS_HEIGHT)
  }
}

/** Labels each term where there is space, on top of the breaks. */
function drawTermNames(painter: Painter): void {
  const { context, color } = painter
  context.font = '600 11px Symbols, system-ui, sans-serif'
  context.textBaseline = 'middle'
  context.fillStyle = color('--on-term')
  for (const { term, x0, x1 } of termBands(painter)) {
    const label = x1 - x0 > 60 ? `term ${term}` : `${term}`
    if (x1 - x0 < context.measureText(label).width + 6) continue
    context.fillText(label, x0 + 4, TERMS_HEIGHT / 2 + 1)
  }
}

function termBands(painter: Painter): { term: number; x0: number; x1: number }[] {
  const { timeline, startX, endX } = painter
  const starts = termStarts(timeline)
  return starts.map(({ row, term }, i) => ({
    term,
    x0: startX(row),
    x1: endX(starts[i + 1]?.row),
  }))
}

/** Finds where each term starts: the row at which the first server enters it. */
function termStarts(timeline: Timeline): { row: number; term: number }[] {
  const rows = timeline.changes.flat().sort((a, b) => a - b)
  const starts = timeline.isPartial ? [] : [{ row: 0, term: 0 }]
  let highest = 0
  for (const row of rows) {
    const term = timeline.term[row] ?? 0
    if (term <= highest) continue
    highest = term
    starts.push({ row, term })
  }
  return starts
}

function drawRoles(painter: Painter): void {
  const { context, timeline, serverLanes, laneHeight, color, startX, endX } = painter
  const roles = ROLES.map((role) => role.toLowerCase())
  const colors = new Map(roles.map((role) => [role, color(`--strip-${role}`)]))
  for (const [i, lane] of serverLanes.entries()) {
    const y = LANES_TOP + i * laneHeight
    const rows = timeline.changes[lane] ?? []
    for (const [j, row] of rows.entries()) {
      const role = roleName(timeline.roleAt(lane, row)).toLowerCase()
      const x0 = startX(row)
      const x1 = endX(rows[j + 1])
      context.fillStyle = colors.get(role) ?? ''
      // Height also encodes the role, so the strip is readable without color.
      const inset = role === 'leader' ? 0 : role === 'candidate' ? 1.5 : 3
      const scaled = (inset * (laneHeight - 1)) / LANE_HEIGHT
      const height = laneHeight - 1 - 2 * scaled
      context.fillRect(x0, y + scaled, Math.max(x1 - x0, 1), height)
    }
  }
}

/** Hatches deposed leaders that have not noticed, as in the table. */
function drawDeposed(painter: Painter): void {
  const { context, timeline, serverLanes, laneHeight, color, startX, endX } = painter
  context.fillStyle = color('--surface')
  for (const [i, lane] of serverLanes.entries()) {
    const y = LANES_TOP + i * laneHeight
    for (const { fromRow, toRow } of deposedIn(timeline, lane)) {
      const x1 = endX(toRow)
      for (let x = startX(fromRow); x < x1; x += HATCH_SPACING) {
        context.fillRect(x, y, Math.min(HATCH_SPACING / 2, x1 - x), laneHeight - 1)
      }
    }
  }
}

function drawFaults(painter: Painter): void {
  const { context, timeline, serverLanes, laneHeight, color, startX, endX } = painter
  context.strokeStyle = color('--ink-lost')
  context.lineWidth = 1.5
  for (const { lane, fromRow, toRow } of timeline.header.faults) {
    const laneIndex = serverLanes.indexOf(lane)
    const x0 = startX(fromRow)
    const x1 = endX(toRow)
    const y =
      laneIndex === NONE
        ? TERMS_HEIGHT + 1
        : LANES_TOP + laneIndex * laneHeight + laneHeight - 1.5
    context.setLineDash([3, 2])
    context.beginPath()
    context.moveTo(x0, y)
    context.lineTo(Math.max(x1, x0 + 2), y)
    context.stroke()
  }
  context.setLineDash([])
}

/** Gives each moment a tick, and an icon if there is room for one nearby. */
function drawMarks({ context, timeline, width, height, color, startX }: Painter): void {
  const top = height - MARKS_HEIGHT
  const moments = markedMoments(timeline)
  const occupied = new Uint8Array(Math.ceil(width) + 1)
  context.textAlign = 'center'
  context.textBaseline = 'middle'
  // Icons never overlap, so draw the most important ones first.
  for (const [kind, icon] of Object.entries(MOMENT_ICONS)) {
    context.fillStyle = color(MARK_COLORS[kind as MomentKind] ?? '--muted')
    context.font = `${kind === 'failure' ? '700 14px' : '11px'} Symbols, system-ui, sans-serif`
    for (const moment of moments) {
      if (moment.kind !== kind) continue
      const exact = Math.round(Math.min(startX(moment.row), width - 1))
      context.fillRect(exact, top - GAP, 1, GAP + 1)
      const near = Math.min(Math.max(exact, 5), Math.floor(width) - 5)
      const x = [near, near + MARK_WIDTH, near - MARK_WIDTH].find(
        (at) => occupied[at] === 0,
      )
      if (x === undefined) continue
      context.fillText(icon, x, top + MARKS_HEIGHT / 2 + 1)
      occupied.fill(1, Math.max(0, x - MARK_WIDTH + 1), x + MARK_WIDTH)
    }
  }
  context.textAlign = 'start'
  context.canvas.dataset.marks = String(moments.length)
}

function markedMoments(
  timeline: Timeline,
): readonly { kind: MomentKind; row: number }[] {
  const { marks, isPartial } = timeline
  if (!isPartial) return keyMoments(timeline)
  const { failure, leader, fault, election: campaign } = marks
  return Object.entries({ failure, leader, fault, campaign }).flatMap(([kind, rows]) =>
    rows.map((row) => ({ kind: kind as MomentKind, row })),
  )
}

/** Draws a vertical line at each search match, at most one per pixel. */
function drawMatches(painter: Painter): void {
  const { context, matchRows, width, height, color, startX } = painter
  context.fillStyle = color('--found')
  let lastX = -1
  let lineCount = 0
  for (const row of matchRows) {
    const x = Math.min(Math.round(startX(row)), width - 1)
    if (x === lastX) continue
    context.fillRect(x, TERMS_HEIGHT, 1.5, height - TERMS_HEIGHT)
    lastX = x
    lineCount += 1
  }
  context.canvas.dataset.found = String(lineCount)
}

function drawBreaks({ context, scale, width, height, color }: Painter): void {
  context.strokeStyle = color('--surface')
  context.lineWidth = 3
  const sortedBreaks = scale.breaks.toSorted((a, b) => b.ms - a.ms)
  for (const { at } of sortedBreaks.slice(0, width / MIN_BREAK_SPACING)) {
    const x = (at / scale.length) * width
    context.beginPath()
    for (let y = 0, side = 1; y <= height; y += 5, side = -side) {
      context.lineTo(x + 2 * side, y)
    }
    context.stroke()
  }
}
