import { button, h, setText } from 'tools/web/dom'
import type { PlayEvent } from '../../sim/simulation/event-recorder.ts'
import type { Run } from '../../sim/simulation/simulation.ts'
import { describeEvent } from '../format.ts'

/** The latest event that someone watching from the back of the room should know of. */
export class Headline {
  private readonly text = h('span')
  readonly element = h('p', { class: 'news' }, this.text)
  private readonly whyButton: HTMLButtonElement | undefined
  private event: PlayEvent | undefined

  /** @param explain omitted if the page has no explanations. */
  constructor(explain?: (event: PlayEvent) => void) {
    if (!explain) return
    this.whyButton = button('Why?', () => this.event && explain(this.event))
    this.element.append(this.whyButton)
  }

  render(run: Run): void {
    const { text, event } = headlineOf(run)
    this.event = event
    setText(this.text, text)
    // A fault is the user's own doing.
    this.whyButton?.toggleAttribute('hidden', (this.event?.event ?? 'fault') === 'fault')
  }
}

export function headlineOf({ events, members }: Run): {
  readonly text: string
  readonly event: PlayEvent | undefined
} {
  const event = events.findLast(isNotable)
  const waiting = `${members.length} servers are waiting for a leader`
  return { text: event ? describeEvent(event) : waiting, event }
}

/** What followers do in response would crowd out the election or commit itself. */
function isNotable({ event, role, was }: PlayEvent): boolean {
  if (event === 'role') return role !== 'Follower' || was === 'Leader'
  if (event === 'commit') return role === 'Leader'
  return ['fault', 'submit', 'truncate', 'snapshot'].includes(event)
}
