/** Where the servers, the client and their messages are drawn, in SVG user units. */

export interface Point {
  readonly x: number
  readonly y: number
}

/** A message's path, as a quadratic Bézier curve. */
export type Lane = readonly [start: Point, control: Point, end: Point]

export const WIDTH = 460
export const HEIGHT = 464
export const TIMER_RADIUS = 50
const CENTER = { x: WIDTH / 2, y: 238 }
const RING_RADIUS = { x: 170, y: 150 }
const TOP_LEFT = { x: 32, y: 34 }
const CLIENT_RADIUS = 28
/** More servers than this are drawn smaller, to leave room for their labels. */
const MAX_FULL_SIZE_NODES = 7
/** With more servers than this, some are behind others, as seen from the client. */
const MAX_NODES_IN_SIGHT = 3
/** Messages keep to the right of their link, so that opposite ones do not overlap. */
const LANE_OFFSET = 10
/** How far the outermost labels move sideways, clear of the links to their neighbors. */
const LABEL_SHIFT = 20
const LABEL_LINE_HEIGHT = 17

export function nodeScale(servers: number): number {
  return Math.min(1, MAX_FULL_SIZE_NODES / servers)
}

/** The client faces the gap between the first server and the last. */
export function clientPosition(servers: number): Point {
  const slope = (Math.tan(Math.PI / servers) * RING_RADIUS.x) / RING_RADIUS.y
  const x = CENTER.x - (CENTER.y - TOP_LEFT.y) * slope
  return { x: Math.max(x, TOP_LEFT.x), y: TOP_LEFT.y }
}

export function position(id: number, servers: number): Point {
  if (id >= servers) return clientPosition(servers)
  const angle = (2 * Math.PI * id) / servers - Math.PI / 2
  return {
    x: CENTER.x + RING_RADIUS.x * Math.cos(angle),
    y: CENTER.y + RING_RADIUS.y * Math.sin(angle),
  }
}

/**
 * The baselines of a label's lines, relative to its server. A label goes outside the
 * ring, where there are no links.
 */
export function labelLines(id: number, servers: number, lines: number): Point[] {
  const { x, y } = position(id, servers)
  const isAbove = Math.round(y) < CENTER.y
  const top = isAbove
    ? -TIMER_RADIUS - 12 - (lines - 1) * LABEL_LINE_HEIGHT
    : TIMER_RADIUS + 20
  return Array.from({ length: lines }, (_, i) => ({
    x: Math.round((LABEL_SHIFT * (x - CENTER.x)) / RING_RADIUS.x),
    y: top + i * LABEL_LINE_HEIGHT,
  }))
}

/** A client's message curves if it might otherwise pass through a server or a label. */
export function lane(from: number, to: number, servers: number): Lane {
  const [a, b] = [position(from, servers), position(to, servers)]
  const [low, high] = [Math.min(from, to), Math.max(from, to)]
  const isCurved = high >= servers && servers > MAX_NODES_IN_SIGHT && low > 0
  const radius = (id: number) => (id < servers ? TIMER_RADIUS : CLIENT_RADIUS)
  const offset = isCurved ? 0 : LANE_OFFSET
  const start = toward(a, isCurved ? CENTER : b, radius(from), offset)
  const end = toward(b, isCurved ? CENTER : a, radius(to), -offset)
  return [start, isCurved ? CENTER : between(start, end, 0.5), end]
}

/** The first `fraction` of a lane. */
export function partOfLane([start, control, end]: Lane, fraction: number): Lane {
  const bend = between(start, control, fraction)
  return [start, bend, between(bend, between(control, end, fraction), fraction)]
}

function between(a: Point, b: Point, fraction: number): Point {
  return { x: a.x + (b.x - a.x) * fraction, y: a.y + (b.y - a.y) * fraction }
}

function toward(a: Point, b: Point, ahead: number, right: number): Point {
  const length = Math.hypot(b.x - a.x, b.y - a.y)
  const [x, y] = [(b.x - a.x) / length, (b.y - a.y) / length]
  return { x: a.x + x * ahead - y * right, y: a.y + y * ahead + x * right }
}
