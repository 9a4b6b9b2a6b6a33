/** Draws the messages in flight, and the legend that explains their shapes. */
import type { Rpc } from 'tools/testlog/event'
import { entryCount, rpcFamily } from 'tools/testlog/rpc'
import { h, setAttributes, svg } from 'tools/web/dom'
import type { Part } from '../../sim/part.ts'
import { isClientRpc } from '../../sim/significance.ts'
import {
  fractionTraveled,
  LOST_MESSAGE_FADE_MS,
  type MessageId,
  type MessageInFlight,
  messageKey,
} from '../../sim/simulation/traffic.ts'
import { describeMessage } from '../format.ts'
import { type Lane, partOfLane } from './geometry.ts'
import { makeButton } from './svg.ts'

interface MessageStyle {
  readonly classes: string
  readonly path: string
  readonly sign: string
}

interface Marker {
  readonly group: SVGGElement
  readonly body: SVGGElement
  readonly trail: SVGPathElement
  readonly classes: string
}

/** A moving message is hard to hit, so its target is larger than its shape. */
const TARGET_RADIUS = 17
/** A lost message is drawn clear of the servers at both ends of its link. */
const LOST_FRACTIONS = [0.35, 0.65] as const

export class MessageLayer {
  readonly element = svg('g', { class: 'messages' })
  private readonly markers = new Map<string, Marker>()
  private readonly lane: (from: number, to: number) => Lane
  private readonly onSelect: ((id: MessageId) => void) | undefined

  /** @param onSelect omitted if messages can't be selected. */
  constructor(lane: MessageLayer['lane'], onSelect: MessageLayer['onSelect']) {
    this.lane = lane
    this.onSelect = onSelect
  }

  render(
    messages: readonly MessageInFlight[],
    now: number,
    selected: MessageId | null,
    isMotionReduced: boolean,
  ): void {
    const selectedKey = selected && messageKey(selected)
    const stale = new Map(this.markers)
    for (const message of messages) {
      const { id, rpc, lostAt } = message
      const style = lostAt === null ? messageStyle(rpc) : LOST
      // After a rewind, the same ID can belong to a message that looks different.
      const key = `${messageKey(id)} ${style.classes} ${style.sign} ${style.path}`
      const marker = this.markers.get(key) ?? this.createMarker(message, style)
      this.markers.set(key, marker)
      stale.delete(key)
      const isSelected = messageKey(id) === selectedKey
      setAttributes(marker.group, {
        class: isSelected ? `${marker.classes} selected` : marker.classes,
        opacity: (1 - (now - (lostAt ?? now)) / LOST_MESSAGE_FADE_MS).toFixed(2),
      })
      this.move(marker, message, now, isMotionReduced)
    }
    for (const [key, { group }] of stale) {
      group.remove()
      this.markers.delete(key)
    }
  }

  private createMarker(message: MessageInFlight, style: MessageStyle): Marker {
    const { onSelect } = this
    const trail = svg('path', { class: 'trail' })
    const body = svg('g', { class: 'at' }, ...drawShape(style))
    if (onSelect && message.lostAt === null) {
      body.prepend(svg('circle', { r: TARGET_RADIUS, class: 'target' }))
      // Voice control needs the visible sign in the name.
      const words = [describeMessage(message), style.sign].filter(Boolean)
      body.setAttribute('aria-label', words.join(', '))
      makeButton(body, () => onSelect(message.id))
      // By the end of a click, the message has moved on.
      body.addEventListener('mousedown', () => onSelect(message.id))
    } else body.setAttribute('aria-hidden', 'true')
    const group = svg('g', {}, trail, body)
    this.element.append(group)
    return { group, body, trail, classes: style.classes }
  }

  private move(
    { body, trail }: Marker,
    message: MessageInFlight,
    now: number,
    isMotionReduced: boolean,
  ): void {
    const lane = this.lane(message.rpc.from, message.rpc.to)
    let fraction = fractionTraveled(message, now)
    if (message.lostAt !== null)
      fraction = Math.min(Math.max(fraction, LOST_FRACTIONS[0]), LOST_FRACTIONS[1])
    else if (isMotionReduced) fraction = 0.5
    const [start, control, end] = partOfLane(lane, fraction).map(
      ({ x, y }) => `${x.toFixed(1)} ${y.toFixed(1)}`,
    )
    setAttributes(body, { transform: `translate(${end})` })
    setAttributes(trail, { d: `M${start} Q${control} ${end}` })
  }
}

const DIAMOND = 'M0,-12 L12,0 L0,12 L-12,0 Z'
const SQUARE = 'M-9,-9 H9 V9 H-9 Z'
const circle = (r: number) =>
  `M${-r},0 a${r},${r} 0 1,0 ${2 * r},0 a${r},${r} 0 1,0 ${-2 * r},0`

// Each kind of message has its own shape, so that color is never the only cue.
const VOTE_REQUEST = { classes: 'vote request', path: DIAMOND, sign: '?' }
const PRE_VOTE_REQUEST = { ...VOTE_REQUEST, sign: 'P' }
const VOTE = { classes: 'vote reply', path: DIAMOND, sign: '✓' }
const DENIAL = { ...VOTE, sign: '✗' }
const HEARTBEAT = { classes: 'append request', path: circle(6), sign: '' }
const ENTRIES = { classes: 'append request', path: circle(11), sign: '2' }
const SUCCESS = { classes: 'append reply', path: circle(6), sign: '' }
const REJECTION = { classes: 'append reply', path: circle(10), sign: '✗' }
const OTHER = { classes: 'other request', path: SQUARE, sign: '' }
const SNAPSHOT = { ...OTHER, sign: 'S' }
const LOST = { classes: 'lost', path: 'M-7,-7 L7,7 M7,-7 L-7,7', sign: '' }

/** Symbols for a service's outcomes. Anything else is unknown. */
const OUTCOME_SYMBOLS: ReadonlyMap<unknown, string> = new Map([
  ['done', '✓'],
  ['not done', '✗'],
])

function messageStyle(rpc: Rpc): MessageStyle {
  const { method, kind, args } = rpc
  const family = isClientRpc(rpc) ? 'other' : rpcFamily(method)
  if (method === 'InstallSnapshot') return { ...SNAPSHOT, classes: `other ${kind}` }
  if (family === 'other') {
    const isResponse = kind === 'reply' && isClientRpc(rpc)
    const sign = isResponse
      ? (OUTCOME_SYMBOLS.get(args.outcome) ?? '?')
      : method.charAt(0)
    return { ...OTHER, classes: `other ${kind}`, sign }
  }
  if (family === 'vote') {
    if (kind === 'request') return method === 'PreVote' ? PRE_VOTE_REQUEST : VOTE_REQUEST
    return args.voteGranted === true ? VOTE : DENIAL
  }
  if (kind === 'reply') return args.success === true ? SUCCESS : REJECTION
  const count = entryCount(args)
  return count === 0 ? HEARTBEAT : { ...ENTRIES, sign: String(count) }
}

function drawShape({ path, sign }: MessageStyle): SVGElement[] {
  return [
    svg('path', { d: path }),
    ...(sign === '' ? [] : [svg('text', { y: 5 }, sign)]),
  ]
}

/** A break in a horizontal link. */
export function cutMark(): SVGElement {
  return svg(
    'g',
    { class: 'gap' },
    svg('rect', { x: -5, y: -3, width: 10, height: 6 }),
    svg('path', { d: 'M-13,0 H-5 M-2,-9 L-8,9 M8,-9 L2,9 M5,0 H13' }),
  )
}

/** The symbols that a part's cluster can show. */
export function legendItems({ hasLog, adapter }: Part): HTMLElement[] {
  const item = (label: string, ...shapes: SVGElement[]) => {
    const attributes = { viewBox: '0 0 26 26', 'aria-hidden': 'true' }
    const centered = svg('g', { transform: 'translate(13 13)' }, ...shapes)
    const icon = svg('svg', { ...attributes, class: 'messages' }, centered)
    return h('li', {}, icon, label)
  }
  const message = (label: string, style: MessageStyle) =>
    item(label, svg('g', { class: style.classes }, ...drawShape(style)))
  const ring = { r: 10, class: 'timer', pathLength: 100, 'stroke-dasharray': '70 100' }
  return [
    item('election timer', svg('circle', ring)),
    ...(adapter.rpcs.PreVote ? [message('pre-vote', PRE_VOTE_REQUEST)] : []),
    message('vote request', VOTE_REQUEST),
    message('vote', VOTE),
    message('denied', DENIAL),
    message('heartbeat', HEARTBEAT),
    ...(hasLog ? [message('entries', ENTRIES)] : []),
    message('reply', SUCCESS),
    message('rejection', REJECTION),
    ...(adapter.rpcs.InstallSnapshot ? [message('snapshot', SNAPSHOT)] : []),
    ...(adapter.clients ? [message('client or other RPC', OTHER)] : []),
    message('lost', LOST),
    item('cut link', svg('g', { class: 'cut' }, cutMark())),
    h('li', { class: 'note' }, 'Click a server, message or link.'),
  ]
}
