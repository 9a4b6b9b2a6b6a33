import { pluralize } from 'tools/testlog/plural'
import { button, definition, h } from 'tools/web/dom'
import type { UntimedAction } from '../../sim/action.ts'
import type { Run } from '../../sim/simulation/simulation.ts'
import { isRunning } from '../format.ts'

/** The selected server's state and controls. */
export class ServerPanel {
  readonly element = h('section', {
    class: 'server',
    'aria-label': 'The selected server',
  })
  private readonly act: (action: UntimedAction) => void
  private readonly title = h('h3')
  private readonly factList = h('dl', { class: 'facts' })
  private readonly timeoutButton: HTMLButtonElement
  private readonly snapshotButton: HTMLButtonElement
  private readonly removeButton: HTMLButtonElement
  private readonly transferButton: HTMLButtonElement
  private readonly addButton: HTMLButtonElement
  private readonly faultButtons: HTMLButtonElement[] = []
  private readonly buttonRow: HTMLElement
  private readonly membershipRow: HTMLElement
  private readonly linkRow = h('div', { class: 'row links' })
  private readonly noPersistenceNote = h(
    'p',
    { class: 'note' },
    'Crash appears in part 3, which adds a disk. See the scene “What a crash forgets”.',
  )
  private readonly stoppedNote = h(
    'p',
    { class: 'label' },
    'This cluster has stopped, so the buttons act on the original.',
  )
  private selectedServer = 0
  private simulation: Run | null = null

  constructor(act: (action: UntimedAction) => void) {
    this.act = act
    this.timeoutButton = button('Time out now', () => {
      this.act({ do: 'timeout', server: this.selectedServer })
    })
    this.snapshotButton = button('Take a snapshot', () => {
      this.act({ do: 'snapshot', server: this.selectedServer })
    })
    this.removeButton = button('Remove', () => {
      this.act({ do: 'remove', server: this.selectedServer })
    })
    this.transferButton = button('Make leader', () => {
      this.act({ do: 'lead', server: this.selectedServer })
    })
    this.addButton = button('Add a server', () => this.act({ do: 'add' }))
    this.buttonRow = h('div', { class: 'row' }, this.timeoutButton, this.snapshotButton)
    this.membershipRow = h(
      'div',
      { class: 'row' },
      this.transferButton,
      this.removeButton,
      this.addButton,
    )
    const head = h('div', { class: 'head' }, this.title, this.factList)
    const controls = h(
      'div',
      { class: 'head' },
      this.buttonRow,
      this.membershipRow,
      this.linkRow,
    )
    this.element.append(head, this.stoppedNote, controls, this.noPersistenceNote)
  }

  /**
   * @param live the cluster that the buttons act on.
   * @param shown the one whose server is described, which may have stopped.
   * @param cluster follows the server's name if there are two clusters.
   */
  render(live: Run, shown: Run, selectedServer: number, cluster: string): void {
    const simulation = live.ids.includes(selectedServer) ? live : shown
    this.stoppedNote.hidden = shown === live
    this.simulation = simulation
    this.selectedServer = selectedServer
    const { role, term } = shown.view(selectedServer)
    const condition = simulation.condition(selectedServer)
    this.title.textContent = `Server ${selectedServer}${cluster}: ${role} in term ${term}`
    this.timeoutButton.disabled =
      condition.electionTimer === null || !isRunning(condition)
    this.timeoutButton.title =
      simulation.view(selectedServer).role === 'Leader'
        ? 'A leader has no election timer'
        : 'Fire its election timer'
    const canSnapshot = simulation.canTakeSnapshot(selectedServer)
    this.snapshotButton.hidden = canSnapshot === null
    this.snapshotButton.disabled = !canSnapshot
    this.snapshotButton.title =
      'Snapshot the applied state, if it has changed since the last snapshot'
    this.renderMembershipButtons(simulation)
    this.noPersistenceNote.hidden = simulation.part.adapter.storage !== undefined
    this.renderFaults(simulation)
    this.renderLinks(simulation)
    this.renderFacts(shown)
  }

  /** Brings the panel into view. On a phone, it moves up to the cluster. */
  reveal(): void {
    this.element.classList.add('picked')
    this.element.scrollIntoView({ block: 'nearest' })
  }

  private renderMembershipButtons(simulation: Run): void {
    const membership = simulation.changesAt(this.selectedServer)
    this.membershipRow.hidden = membership === null
    this.transferButton.disabled = !membership?.canLead
    this.transferButton.title = 'Transfer leadership to this server'
    this.removeButton.disabled = !membership?.canRemove
    this.removeButton.title = 'Permanently remove this server from the cluster'
    this.addButton.disabled = !membership?.canAdd
    this.addButton.title = 'Add a new server, which starts as a learner'
  }

  private renderFaults(simulation: Run): void {
    const faultOptions = simulation.buttonsAt(this.selectedServer)
    while (this.faultButtons.length < faultOptions.length) {
      const i = this.faultButtons.length
      this.faultButtons.push(button('', () => this.toggleFault(i)))
      this.buttonRow.append(...this.faultButtons)
    }
    for (const [i, button] of this.faultButtons.entries()) {
      button.hidden = i >= faultOptions.length
      button.textContent = faultOptions[i]?.text ?? ''
      button.disabled = !faultOptions[i]?.isAble
    }
  }

  private renderLinks(simulation: Run): void {
    const peerIds = simulation.ids.filter((id) => id !== this.selectedServer)
    const buttons = [...this.linkRow.querySelectorAll('button')]
    if (buttons.length !== peerIds.length) {
      buttons.length = 0
      for (const [i] of peerIds.entries()) {
        buttons.push(button('', () => this.toggleLink(i), { class: 'link-button' }))
      }
      this.linkRow.replaceChildren(
        h('span', { class: 'label' }, 'Cut the link to'),
        ...buttons,
      )
    }
    for (const [i, other] of peerIds.entries()) {
      const isCut = !simulation.hasLink(this.selectedServer, other)
      buttons[i]?.setAttribute('aria-pressed', String(isCut))
      buttons[i]?.setAttribute('aria-label', `Cut the link to server ${other}`)
      if (buttons[i]) buttons[i].textContent = String(other)
    }
  }

  private renderFacts(simulation: Run): void {
    const view = simulation.view(this.selectedServer)
    const { votedFor, lastIndex, commitIndex, lastApplied, members } = view
    const facts: [string, string][] = [['votedFor', String(votedFor ?? 'none')]]
    if (simulation.part.hasLog) {
      facts.push(['log', pluralize(lastIndex, 'entry', 'entries')])
      facts.push(
        ['commitIndex', String(commitIndex)],
        ['lastApplied', String(lastApplied)],
      )
    }
    if (members) facts.push(['members', members.join(', ') || 'none'])
    const renderKey = facts.flat().join()
    if (this.factList.dataset.text === renderKey) return
    this.factList.dataset.text = renderKey
    this.factList.replaceChildren(
      ...facts.map(([name, value]) => definition(name, value)),
    )
  }

  private toggleFault(position: number): void {
    const faultButton = this.simulation?.buttonsAt(this.selectedServer)[position]
    if (faultButton) this.act({ do: faultButton.word, server: this.selectedServer })
  }

  private toggleLink(position: number): void {
    const { simulation, selectedServer: selected } = this
    const other = simulation?.ids.filter((id) => id !== selected)[position]
    if (!simulation || other === undefined) return
    const kind = simulation.hasLink(selected, other) ? 'cut' : 'mend'
    this.act({ do: kind, server: selected, other })
  }
}
