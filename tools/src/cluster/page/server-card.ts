import { button, h } from '../../viz/page/dom.ts'
import type { MembershipState } from '../membership.ts'
import type { ServerView } from '../page-data.ts'

type SendAction = (action: object) => void

const ROLE_LETTERS: Readonly<Record<string, string>> = {
  Leader: 'L',
  Candidate: 'C',
  Follower: 'F',
}

const MEMBERSHIP_LABELS: Readonly<Record<MembershipState, string>> = {
  member: 'member',
  learns: 'learner',
  'no member yet': 'joining',
  removed: 'removed',
}

/** Shows one server's state and its controls. */
export class ServerCard {
  readonly element: HTMLElement
  private readonly badge = h('b', { class: 'badge', 'aria-hidden': 'true' })
  private readonly role = h('span', { class: 'what' })
  private readonly standing = h('span', { class: 'standing' })
  private readonly location = h('small')
  private readonly indexes = h('dl', { class: 'indexes' })
  private readonly kill: HTMLButtonElement
  private readonly stop: HTMLButtonElement
  private readonly block: HTMLButtonElement
  private readonly lead: HTMLButtonElement
  private readonly remove: HTMLButtonElement
  private readonly cuts = new LinkRow('Cut to', 'cut', 'mend')
  private readonly delays = new LinkRow('Delay to', 'slow', 'fast')
  private readonly act: SendAction
  private latest: ServerView | null = null

  constructor(id: number, hasMembers: boolean, act: SendAction) {
    this.act = act
    const server = id
    this.kill = button('', () =>
      act({ act: this.latest?.condition === 'is down' ? 'restart' : 'kill', server }),
    )
    this.stop = button('', () =>
      act({
        act: this.latest?.condition === 'stands still' ? 'continue' : 'stop',
        server,
      }),
    )
    this.block = button('', () =>
      act({ act: this.latest?.isBlocked ? 'unblock' : 'block', server }),
    )
    this.lead = button('Make leader', () => act({ act: 'lead', server }), {
      title: 'Transfer leadership to this server',
    })
    this.remove = button('Remove', () => act({ act: 'remove', server }), {
      title: 'Permanently remove this server from the cluster',
    })
    const membershipButtons = hasMembers ? [this.lead, this.remove] : []
    const { badge, role, standing, location, kill, stop, block } = this
    this.element = h(
      'article',
      { class: 'card', 'aria-label': `Server ${id}`, 'data-server': id },
      h(
        'header',
        {},
        badge,
        h('h2', {}, `Server ${id}`),
        role,
        h('div', { class: 'where' }, location, standing),
      ),
      this.indexes,
      h('div', { class: 'do' }, kill, stop, block, ...membershipButtons),
      h('div', { class: 'links' }, this.cuts.element, this.delays.element),
    )
  }

  /** @param others the server's peers. */
  show(server: ServerView, others: readonly number[]): void {
    this.latest = server
    const { condition, status, isBlocked, address, pid, standing } = server
    const isDown = condition === 'is down' || condition === 'is gone'
    const role = isDown ? 'Dead' : (status?.role ?? 'Unknown')
    this.element.className = `card role-${role.toLowerCase()}`
    this.element.dataset.condition = isBlocked ? 'cut off' : condition
    this.badge.textContent = isDown ? '†' : (ROLE_LETTERS[role] ?? '·')
    this.role.textContent = describeState(server)
    this.showMembership(standing)
    this.location.textContent = `${address}${pid === null ? '' : ` · pid ${pid}`}`
    this.indexes.replaceChildren(
      ...definitionPair('last', status?.log.last),
      ...definitionPair('committed', status?.commitIndex),
      ...definitionPair('applied', status?.lastApplied),
    )
    setLabel(this.kill, isDown ? 'Restart' : 'Kill −9')
    setLabel(this.stop, condition === 'stands still' ? 'Resume' : 'Pause')
    setLabel(this.block, isBlocked ? 'Reconnect' : 'Isolate')
    this.stop.disabled = isDown
    this.block.disabled = condition !== 'runs'
    this.lead.disabled = standing !== 'member' || role === 'Leader'
    this.remove.disabled = standing !== 'member'
    this.cuts.show(server.id, { others, faultyPeers: server.cutTo, act: this.act })
    this.delays.show(server.id, { others, faultyPeers: server.slowTo, act: this.act })
  }

  private showMembership(standing: MembershipState | null): void {
    this.standing.textContent = standing && MEMBERSHIP_LABELS[standing]
    this.standing.hidden = standing === null
    this.standing.dataset.standing = standing ?? ''
  }
}

interface LinkRowState {
  readonly others: readonly number[]
  /** The peers whose links currently have this row's fault. */
  readonly faultyPeers: readonly number[]
  readonly act: SendAction
}

/** One toggle per outgoing link, which injects or heals a fault. */
class LinkRow {
  readonly element: HTMLElement
  private readonly begin: string
  private readonly end: string
  private readonly toggles = new Map<number, HTMLButtonElement>()

  constructor(name: string, begin: string, end: string) {
    this.begin = begin
    this.end = end
    this.element = h('div', { class: 'link-row' }, h('span', {}, name))
  }

  show(from: number, { others, faultyPeers, act }: LinkRowState): void {
    this.element.hidden = others.length === 0
    for (const [to, toggle] of this.toggles) {
      if (others.includes(to)) continue
      toggle.remove()
      this.toggles.delete(to)
    }
    for (const to of others) {
      const toggle = this.toggles.get(to) ?? this.add({ from, to }, act)
      toggle.setAttribute('aria-pressed', String(faultyPeers.includes(to)))
    }
  }

  private add(link: { from: number; to: number }, act: SendAction): HTMLButtonElement {
    const { begin, end } = this
    const { from, to } = link
    const toggle: HTMLButtonElement = button(`→ ${to}`, () => {
      const isOn = toggle.getAttribute('aria-pressed') === 'true'
      act({ act: isOn ? end : begin, ...link })
    })
    toggle.setAttribute('aria-label', `${begin} the link from ${from} to ${to}`)
    toggle.dataset.link = `${begin} ${from} ${to}`
    this.element.append(toggle)
    this.toggles.set(to, toggle)
    return toggle
  }
}

function describeState({ condition, ending, status, isBlocked }: ServerView): string {
  if (condition === 'is gone') return `exited (${ending})`
  if (condition === 'is down') return 'is down'
  if (condition === 'stands still') return 'is paused'
  if (!status) return 'is starting'
  const { role, term } = status
  return `${role}, term ${term}${isBlocked ? ', isolated' : ''}`
}

function definitionPair(name: string, value: number | undefined): HTMLElement[] {
  return [h('dt', {}, name), h('dd', {}, value === undefined ? '–' : String(value))]
}

/** Rewriting an unchanged label would disturb a click or the focus. */
function setLabel(element: HTMLButtonElement, text: string): void {
  if (element.textContent !== text) element.textContent = text
}
