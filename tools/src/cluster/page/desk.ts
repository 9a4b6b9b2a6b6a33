import { button, h } from '../../viz/page/dom.ts'
import { counted } from '../../viz/page/words.ts'
import type { Saved, Seen, SeenServer } from '../seen.ts'
import { Card } from './card.ts'
import { Charts } from './charts.ts'
import { Console } from './console.ts'
import { send } from './send.ts'

/** Everything above the timeline: server cards, controls, charts and the console. */
export class Desk {
  readonly element: HTMLElement
  private readonly title = h('h1')
  private readonly state = h('p', { class: 'state', role: 'status' })
  private readonly cards = h('div', { class: 'cards' })
  private readonly byId = new Map<number, Card>()
  private readonly charts = new Charts()
  private readonly console = new Console()
  private readonly said = h('p', { class: 'said', role: 'status' })
  private readonly verdicts = h('p', { class: 'verdicts' })
  private readonly chaos: HTMLButtonElement
  private readonly add: HTMLButtonElement
  private isChaos = false

  constructor() {
    this.chaos = button('Chaos', () => this.act({ act: 'chaos', on: !this.isChaos }), {
      title: 'Inject random faults while clients run',
    })
    this.add = button('Add a server', () => this.act({ act: 'add' }), {
      title: 'Start a new server and have it join the cluster',
    })
    const tools = h(
      'div',
      { class: 'tools', role: 'group', 'aria-label': 'Cluster controls' },
      button('Heal all', () => this.act({ act: 'heal' }), {
        title: 'Restart, resume and reconnect every server, and restore every link',
      }),
      this.chaos,
      this.add,
      button('Save', () => void this.save(), {
        title: 'Save the run as a timeline and a client history',
      }),
    )
    this.element = h(
      'div',
      { class: 'desk' },
      h('header', {}, h('div', {}, this.title, this.state), tools),
      h('div', { class: 'left' }, this.cards, this.charts.element),
      h('div', { class: 'right' }, this.console.element, this.verdicts, this.said),
    )
  }

  show(seen: Seen): void {
    const { part, servers, seconds, isChaos, hasMembers } = seen
    const there = servers.filter(({ condition }) => condition !== 'is gone')
    const ids = there.map(({ id }) => id)
    this.title.textContent = `${counted(there.length, 'server')} of ${part}`
    this.state.replaceChildren(...stateOf(there))
    for (const server of servers) {
      const others = ids.filter((id) => id !== server.id)
      this.cardOf(server.id, hasMembers).show(server, others)
    }
    this.charts.show(seconds)
    this.console.offer(ids)
    this.add.hidden = !hasMembers
    this.isChaos = isChaos
    this.chaos.setAttribute('aria-pressed', String(isChaos))
    this.showVerdicts(seen)
  }

  showGone(): void {
    this.say('Lost the connection to npm run cluster.')
  }

  private cardOf(id: number, hasMembers: boolean): Card {
    let card = this.byId.get(id)
    if (!card) {
      card = new Card(id, hasMembers, (action) => this.act(action))
      this.byId.set(id, card)
      this.cards.append(card.element)
    }
    return card
  }

  private showVerdicts({ rounds, isChaos }: Seen): void {
    const latest = rounds.slice(-3).map(({ number, verdict, counts, faults }) => {
      const text = `Round ${number}: ${verdict} (${counts.done} done, ${counts.unknown} unknown, ${faults} faults). `
      return h('span', { class: verdict === 'linearizable' ? 'fine' : 'wrong' }, text)
    })
    if (isChaos && latest.length === 0) {
      this.verdicts.textContent =
        'Chaos is on. The first verdict takes about 20 seconds.'
    } else this.verdicts.replaceChildren(...latest)
  }

  private act(action: object): void {
    this.say('')
    send('act', action).catch((error: Error) =>
      this.say(`The action failed: ${error.message}.`),
    )
  }

  private async save(): Promise<void> {
    this.say('Saving…')
    try {
      const saved = (await send('save')) as Saved
      const link = (name: string, text: string) =>
        h('a', { href: `${saved.folder}/${name}`, target: '_blank' }, text)
      this.said.replaceChildren(
        `Saved in ${saved.folder}: `,
        link(saved.timeline, 'timeline'),
      )
      if (saved.history) this.said.append(', ', link(saved.history, 'history'))
    } catch (error) {
      this.say(`Could not save: ${(error as Error).message}.`)
    }
  }

  private say(text: string): void {
    this.said.textContent = text
  }
}

/** Shows who the leader is and whether a quorum is available. */
function stateOf(all: readonly SeenServer[]): (HTMLElement | string)[] {
  const servers = all.filter(
    ({ standing }) => standing === null || standing === 'member',
  )
  const majority = Math.floor(servers.length / 2) + 1
  const up = servers.filter(
    ({ condition, isBlocked }) => condition === 'runs' && !isBlocked,
  )
  const leader = leaderOf(all)
  const lamps = servers.map((server) => {
    const isUp = up.includes(server)
    return h('i', { class: `lamp ${isUp ? 'up' : ''}`, 'aria-hidden': 'true' })
  })
  const who = leader
    ? `Server ${leader.id} is the leader in term ${leader.status?.term}.`
    : 'No leader.'
  const can =
    up.length >= majority
      ? `${up.length} of ${servers.length} available; a quorum is ${majority}.`
      : `${up.length} of ${servers.length} available, but a quorum is ${majority}, so nothing can commit.`
  return [h('span', { class: 'lamps' }, ...lamps), h('b', {}, who), ` ${can}`]
}

/** The leader of the highest known term. */
function leaderOf(servers: readonly SeenServer[]): SeenServer | null {
  const terms = servers.map(({ status }) => status?.term ?? 0)
  const last = Math.max(...terms)
  const leads = ({ status }: SeenServer) =>
    status?.role === 'Leader' && status.term === last
  return servers.find(leads) ?? null
}
