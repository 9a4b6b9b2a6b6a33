import { type Family, familyOf, shadeOf } from '../../testlog/rpc.ts'
import type { Header } from '../shared/format.ts'
import { visible } from '../shared/text.ts'
import { button, h } from './dom.ts'
import type { Command } from './keys.ts'

const KEY_NAMES: Readonly<Record<string, string>> = {
  ArrowDown: '↓',
  ArrowUp: '↑',
  PageDown: 'Page ↓',
  PageUp: 'Page ↑',
  Escape: 'Esc',
}

/** A dialog that lists the keyboard shortcuts. */
export function helpDialog(commands: readonly Command[]): HTMLDialogElement {
  const rows = commands.flatMap(({ keys, does }) => [
    h('dt', {}, ...keys.flatMap((key) => [h('kbd', {}, KEY_NAMES[key] ?? key), ' '])),
    h('dd', {}, does),
  ])
  const dialog = h('dialog', { class: 'help', 'aria-label': 'Keyboard shortcuts' })
  dialog.append(
    h('h2', {}, 'Keyboard shortcuts'),
    h('dl', {}, ...rows),
    button('Close', () => dialog.close()),
  )
  return dialog
}

/** Explains the colors, letters and arrows to a newcomer. */
export function legend(
  chapter: string | null,
  { methods, lanes, outsiders }: Pick<Header, 'methods' | 'lanes' | 'outsiders'>,
): HTMLElement {
  const hasClients = lanes.some(({ kind, id }) => kind === 'client' && id !== -1)
  return h(
    'details',
    { class: 'legend' },
    h('summary', {}, 'What am I looking at?'),
    h(
      'div',
      {},
      h(
        'p',
        {},
        'Time runs downward. Each server has a column, or a narrow lane when space is ' +
          'tight, colored by its role at that moment. The badge in a cell shows the ' +
          'server’s role and term. Terms are Raft’s logical clock: a server that sees ' +
          'a higher term adopts it and becomes a follower.',
      ),
      h('dl', {}, ...cells(hasClients, outsiders.length > 0), ...lines(methods)),
      chapter === null
        ? null
        : h(
            'p',
            {},
            h('a', { href: chapter }, 'Read the chapter'),
            ' that this run comes from.',
          ),
    ),
  )
}

function cells(hasClients: boolean, hasOutsiders: boolean): HTMLElement[] {
  const cell = (look: string, content: HTMLElement, meaning: string) => [
    h('dt', {}, h('span', { class: `cell lane ${look} sample` }, content)),
    h('dd', {}, meaning),
  ]
  const chip = (text: string, look = '') => h('span', { class: `chip ${look}` }, text)
  const cut = h('span', { class: 'mark' }, 'cut')
  return [
    ...cell('role-follower on', chip('F1'), 'Follower: waits to hear from a leader.'),
    ...cell(
      'role-candidate on',
      chip('C2'),
      'Candidate: timed out, and is requesting votes in a new term.',
    ),
    ...cell(
      'role-leader on',
      chip('L2'),
      'Leader: won a majority of the votes, and sends AppendEntries.',
    ),
    ...cell(
      'role-leader on deposed',
      chip('L1'),
      'Hatched: deposed, but doesn’t know yet. Another server leads a higher term.',
    ),
    ...cell('role-dead on', chip('†2'), 'Dead: stopped or crashed.'),
    ...cell('role-follower on', chip('F2', 'new-term'), 'The server enters this term.'),
    ...cell(
      'role-leader on',
      chip('L2', 'new-role'),
      'The server changes to this role.',
    ),
    ...cell(
      'role-follower broken',
      cut,
      'Red: a fault, such as a partition or a crash.',
    ),
    ...(hasOutsiders
      ? cell(
          'role-follower on outsider',
          chip('F1'),
          'Pale: not a member (new, a learner or removed), so it is part of no quorum.',
        )
      : []),
    ...(hasClients
      ? [
          ...cell(
            'operation outcome-done on',
            nothing(),
            'A client operation that was done.',
          ),
          ...cell(
            'operation outcome-not-done on',
            nothing(),
            'An operation that was definitely not done.',
          ),
          ...cell(
            'operation outcome-unknown on',
            nothing(),
            'An operation with an unknown outcome.',
          ),
        ]
      : []),
  ]
}

const nothing = () => h('span')

const ABOUT: Readonly<Record<Family, string>> = {
  vote: ', drawn from sender to receiver.',
  append: ': log entries or a heartbeat.',
  other: ', another RPC.',
}

function lines(methods: readonly string[]): HTMLElement[] {
  const line = (look: string, text: string, meaning: string) => [
    h('dt', { class: `line-sign ${look}` }, text),
    h('dd', {}, meaning),
  ]
  const rpcs = methods.filter(Boolean).flatMap((method) => {
    const family = familyOf(method)
    const look = family === 'other' ? `other-${shadeOf(method)}` : family
    return line(look, '──▸', visible(method) + ABOUT[family])
  })
  return [
    ...rpcs,
    ...line(
      '',
      '╌╌▸',
      'A reply. Dotted arrows are inferred, because the log has no message IDs.',
    ),
    ...line('lost', '─✕', 'A lost message.'),
    ...line('', '──○', 'A message whose arrival isn’t in the log.'),
    ...line('', '△ ★ ⚡ ✖', 'In the overview: election, new leader, fault, failure.'),
  ]
}
