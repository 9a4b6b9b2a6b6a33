import { describeListedEntry } from 'tools/testlog/entry'
import { informativeArgs } from 'tools/testlog/rpc'
import { clip } from 'tools/testlog/text'
import { button, definition, h, setText } from 'tools/web/dom'
import type { UntimedAction } from '../../sim/action.ts'
import type { Run } from '../../sim/simulation/simulation.ts'
import {
  findInFlight,
  type MessageId,
  type MessageInFlight,
} from '../../sim/simulation/traffic.ts'
import { describeMessage, formatTime } from '../format.ts'

/** One heartbeat interval, so a few presses outlast an election timeout. */
const DELAY_MS = 100
/** A snapshot chunk, for one, is too long to show. */
const MAX_VALUE_LENGTH = 200

/** The selected message's fields, and the buttons that drop or delay it. */
export class MessagePanel {
  readonly element = h('section', {
    class: 'message',
    'aria-label': 'The selected message',
    tabindex: -1,
    hidden: true,
  })
  private readonly title = h('h3')
  private readonly arrival = h('span', { class: 'time' })
  private readonly fieldList = h('dl', { class: 'facts' })
  private readonly onFocusLost: () => void
  /** Null once the message has arrived or is lost. */
  selected: MessageId | null = null
  private message: MessageInFlight | null = null
  /** The next message in flight, which may be hidden behind the selected one. */
  private next: MessageId | null = null

  constructor(actions: {
    readonly act: (action: UntimedAction) => void
    readonly select: (id: MessageId | null) => void
    readonly onFocusLost: () => void
  }) {
    this.onFocusLost = actions.onFocusLost
    const messageButton = (label: string, onPress: (id: MessageId) => void) =>
      button(label, () => this.message && onPress(this.message.id))
    this.element.append(
      h('div', { class: 'head' }, this.title, this.arrival),
      this.fieldList,
      h(
        'div',
        { class: 'row' },
        messageButton('Drop', (id) => actions.act({ do: 'drop', ...id })),
        messageButton(`Delay ${DELAY_MS} ms`, (id) =>
          actions.act({ do: 'delay', ...id, ms: DELAY_MS }),
        ),
        button('Next message', () => actions.select(this.next)),
        button('Close', () => actions.select(null)),
      ),
    )
    this.element.addEventListener('keydown', ({ key }) => {
      if (key === 'Escape') actions.select(null)
    })
  }

  /** Brings the panel into view, and its buttons within reach of the Tab key. */
  reveal(): void {
    const { element } = this
    element.scrollIntoView({ block: 'nearest' })
    if (!element.matches(':focus-within')) element.focus({ preventScroll: true })
  }

  /** @param cluster follows the title if there are two clusters. */
  render({ inFlight, now }: Run, cluster: string): void {
    const id = this.selected
    const message = (id && findInFlight(inFlight, id)) ?? null
    this.selected = message?.id ?? null
    if (message) {
      const live = inFlight.filter(({ lostAt }) => lostAt === null)
      this.next = live[(live.indexOf(message) + 1) % live.length]?.id ?? null
      setText(this.title, describeMessage(message) + cluster)
      setText(this.arrival, `arrives in ${formatTime(message.arrivesAt - now)}`)
    }
    if (message !== this.message) this.show(message)
  }

  private show(message: MessageInFlight | null): void {
    this.message = message
    if (!message && this.element.matches(':focus-within')) this.onFocusLost()
    this.element.hidden = message === null
    if (!message) return
    this.fieldList.replaceChildren(
      ...Object.entries(informativeArgs(message.rpc)).map(([name, value]) =>
        definition(name, formatField(name, value)),
      ),
    )
  }
}

function formatField(name: string, value: unknown): string {
  const text =
    name === 'entries' && Array.isArray(value)
      ? `[${value.map(formatEntry).join(', ')}]`
      : (JSON.stringify(value) ?? 'undefined')
  return clip(text, MAX_VALUE_LENGTH)
}

function formatEntry(entry: { term?: number; command?: unknown } | null): string {
  return `${describeListedEntry(entry)} t${entry?.term}`
}
