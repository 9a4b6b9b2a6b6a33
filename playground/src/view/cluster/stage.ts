import { setAttributes, setText, svg } from 'tools/web/dom'
import type { Run } from '../../sim/simulation/simulation.ts'
import { TIMING } from '../../sim/simulation/timing.ts'
import type { MessageId } from '../../sim/simulation/traffic.ts'
import { describeServer, serverLabels } from '../format.ts'
import {
  clientPosition,
  HEIGHT,
  labelLines,
  lane,
  nodeScale,
  position,
  TIMER_RADIUS,
  WIDTH,
} from './geometry.ts'
import { cutMark, MessageLayer } from './messages.ts'
import { makeButton } from './svg.ts'

export interface StageActions {
  readonly select: (id: number) => void
  /** Omitted if links can't be cut. */
  readonly toggleLink?: (from: number, to: number) => void
  /** Omitted if messages can't be selected. */
  readonly selectMessage?: (id: MessageId) => void
  /** Omitted if the network can't be changed. */
  readonly toggleNetwork?: () => void
}

/** In SVG user units. */
const CLIENT_SIZE = 26
const NODE_RADIUS = 44

interface ServerNode {
  readonly group: SVGGElement
  readonly timer: SVGCircleElement
  readonly role: SVGTextElement
  readonly term: SVGTextElement
  readonly status: SVGTextElement
  readonly detail: SVGTextElement
}

interface Link {
  readonly from: number
  readonly to: number
  readonly group: SVGGElement
}

/** The cluster as a ring of servers, with the messages between them. */
export class Stage {
  readonly element = svg('svg', {
    viewBox: `0 0 ${WIDTH} ${HEIGHT}`,
    class: 'stage',
    role: 'group',
    tabindex: -1,
    'aria-label': 'The servers',
  })
  /** See `Scene.showsTally`. */
  showsTally = false
  private readonly actions: StageActions
  private readonly reducedMotion: MediaQueryList
  private nodes: ServerNode[] = []
  private links: Link[] = []
  private readonly heldLabel = svg('text', {
    class: 'status held',
    y: 36,
  })
  private readonly clientIcon = svg(
    'g',
    { class: 'client' },
    svg('rect', {
      x: -CLIENT_SIZE,
      y: -CLIENT_SIZE / 1.5,
      width: 2 * CLIENT_SIZE,
      height: CLIENT_SIZE * 1.33,
      rx: 6,
    }),
    svg('text', { y: 4 }, 'client'),
    this.heldLabel,
  )
  private readonly network = svg('text', {
    x: WIDTH - 4,
    y: HEIGHT - 10,
    class: 'network',
  })
  private readonly messageLayer: MessageLayer

  constructor(actions: StageActions, label = 'The servers') {
    this.element.setAttribute('aria-label', label)
    this.actions = actions
    this.messageLayer = new MessageLayer(
      (from, to) => lane(from, to, this.nodes.length),
      actions.selectMessage,
    )
    this.reducedMotion = window.matchMedia('(prefers-reduced-motion: reduce)')
    if (actions.toggleNetwork) makeButton(this.network, actions.toggleNetwork)
  }

  /** Called on every frame to draw whatever changes over time. */
  render(
    simulation: Run,
    selectedServer: number,
    selectedMessage: MessageId | null = null,
  ): void {
    if (this.nodes.length !== simulation.ids.length) this.build(simulation)
    for (const id of simulation.ids) this.renderNode(simulation, id, selectedServer)
    for (const link of this.links) this.renderLink(simulation, link)
    this.element.classList.toggle('tally', this.showsTally)
    this.renderNetwork(simulation.isReliable)
    setAttributes(this.clientIcon, {
      class: simulation.clientId === null ? 'client idle' : 'client',
    })
    const { inFlight, now, heldResponses } = simulation
    setText(
      this.heldLabel,
      heldResponses === null ? '' : `responses delayed: ${heldResponses}`,
    )
    this.messageLayer.render(inFlight, now, selectedMessage, this.reducedMotion.matches)
  }

  private build(simulation: Run): void {
    const { ids } = simulation
    this.links = ids.flatMap((from) => {
      return ids.filter((to) => to > from).map((to) => this.buildLink(from, to))
    })
    this.nodes = ids.map((id) => this.buildNode(id))
    this.element.replaceChildren(
      svg('g', { class: 'links' }, ...this.links.map(({ group }) => group)),
      svg('g', {}, ...this.nodes.map(({ group }) => group)),
      this.clientIcon,
      this.network,
      this.messageLayer.element,
    )
    const client = clientPosition(ids.length)
    // At the stage's left edge, wherever the client is.
    setAttributes(this.heldLabel, { x: 6 - client.x })
    this.clientIcon.setAttribute('transform', `translate(${client.x} ${client.y})`)
    for (const [id, { group }] of this.nodes.entries()) {
      const { x, y } = position(id, ids.length)
      const scale = nodeScale(ids.length)
      group.setAttribute('transform', `translate(${x} ${y}) scale(${scale})`)
    }
    for (const { from, to, group } of this.links) {
      const [a, b] = [position(from, ids.length), position(to, ids.length)]
      for (const line of group.querySelectorAll('line')) {
        setAttributes(line, { x1: a.x, y1: a.y, x2: b.x, y2: b.y })
      }
      const middle = `translate(${(a.x + b.x) / 2} ${(a.y + b.y) / 2})`
      const degrees = (Math.atan2(b.y - a.y, b.x - a.x) * 180) / Math.PI
      group
        .querySelector('.gap')
        ?.setAttribute('transform', `${middle} rotate(${degrees})`)
    }
  }

  private buildNode(id: number): ServerNode {
    const timer = svg('circle', { r: TIMER_RADIUS, class: 'timer', pathLength: 100 })
    const role = svg('text', { class: 'role', y: 7 })
    const term = svg('text', { class: 'term', y: 25 })
    const status = svg('text', { class: 'status' })
    const detail = svg('text', { class: 'status detail' })
    const group = svg(
      'g',
      { class: 'node' },
      svg('circle', { r: TIMER_RADIUS + 6, class: 'halo' }),
      svg('circle', { r: TIMER_RADIUS, class: 'timer-track' }),
      timer,
      svg('circle', { r: NODE_RADIUS, class: 'body' }),
      // The spaces separate the words for screen readers and voice control.
      svg('text', { class: 'id', y: -12 }, String(id)),
      ' ',
      role,
      ' ',
      term,
      ' ',
      status,
      ' ',
      detail,
    )
    makeButton(group, () => this.actions.select(id))
    return { group, timer, role, term, status, detail }
  }

  private buildLink(from: number, to: number): Link {
    const { toggleLink } = this.actions
    const group = svg('g', { class: 'link' }, svg('line', { class: 'wire' }), cutMark())
    if (toggleLink) {
      const title = `Link between ${from} and ${to}: click to cut or heal it`
      group.append(svg('title', {}, title), svg('line', { class: 'handle' }))
      group.addEventListener('click', () => toggleLink(from, to))
    }
    return { from, to, group }
  }

  private renderNode(simulation: Run, id: number, selectedServer: number): void {
    const node = this.nodes[id]
    if (!node) return
    const { role, term } = simulation.view(id)
    const { isCrashed, isPaused, isConnected, electionTimer } = simulation.condition(id)
    const classes = ['node', `role-${role.toLowerCase()}`]
    if (isPaused) classes.push('paused')
    if (isCrashed) classes.push('crashed')
    if (!isConnected) classes.push('disconnected')
    if (simulation.nonMemberStatus(id)) classes.push('outsider')
    if (id === selectedServer) classes.push('selected')
    const [status, detail] = serverLabels(simulation, id, this.showsTally)
    setAttributes(node.group, {
      class: classes.join(' '),
      'aria-label': describeServer(simulation, id, [status, detail]),
      'aria-pressed': String(id === selectedServer),
    })
    setText(node.role, role)
    setText(node.term, `term ${term}`)
    setText(node.status, status)
    setText(node.detail, detail)
    const [first, second] = labelLines(id, this.nodes.length, detail ? 2 : 1)
    setAttributes(node.status, { ...first })
    setAttributes(node.detail, { ...second })
    let percentLeft = 0
    if (electionTimer && !isCrashed) {
      const { startedAt, dueAt } = electionTimer
      // On a common scale, the shortest arc is the next to run out.
      const fullMs = this.showsTally ? TIMING.electionTimeout[1] : dueAt - startedAt
      percentLeft = Math.max(0, ((dueAt - simulation.now) / fullMs) * 100)
    }
    const rounded = this.reducedMotion.matches
      ? Math.ceil(percentLeft / 25) * 25
      : percentLeft
    setAttributes(node.timer, { 'stroke-dasharray': `${rounded.toFixed(1)} 100` })
  }

  private renderLink(simulation: Run, { from, to, group }: Link): void {
    const isCut = !simulation.hasLink(from, to) || !simulation.hasLink(to, from)
    const isDisconnected = [from, to].some((id) => !simulation.condition(id).isConnected)
    setAttributes(group, {
      class: `link${isCut ? ' cut' : ''}${isDisconnected ? ' loose' : ''}`,
    })
  }

  private renderNetwork(isReliable: boolean): void {
    const reliableLabel = this.actions.toggleNetwork ? 'reliable network' : ''
    setText(this.network, isReliable ? reliableLabel : 'unreliable network')
  }
}
