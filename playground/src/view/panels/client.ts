import { describeOperation } from 'tools/testlog/command'
import { button, h, listen, setText } from 'tools/web/dom'
import { MAX_COMMAND_LENGTH, type UntimedAction } from '../../sim/action.ts'
import { type ClientRequest, isAtServer } from '../../sim/simulation/client.ts'
import type { Run } from '../../sim/simulation/simulation.ts'

const MAX_REQUESTS_SHOWN = 8

/** Sends commands to the leader, or requests through the part's client if it has one. */
export class ClientConsole {
  readonly element = h('section', {
    class: 'console',
    'aria-label': 'Client requests',
  })
  private readonly act: (action: UntimedAction) => void
  private readonly targetServer: () => number
  private readonly commandInput = textInput('Command')
  private readonly submitButtons = h('span', { class: 'row' })
  private readonly operationSelect = h('select')
  private readonly keyInput = textInput('Key')
  private readonly valueInput = textInput('Value')
  private readonly serverSelect = h('select', { 'aria-label': 'At server' })
  private readonly holdResponsesButton = button('Hold back', () => this.holdOrRelease())
  private readonly historyTitle = h('h3')
  private readonly requestHistory = h('ol', { class: 'responses', tabindex: 0 })
  private readonly commandForm: HTMLElement
  private readonly requestForm: HTMLElement
  private renderKey = ''
  private commandCount = 0
  private targets: readonly number[] = []
  private simulation: Run | null = null

  constructor(act: (action: UntimedAction) => void, targetServer: () => number) {
    this.act = act
    this.targetServer = targetServer
    this.operationSelect.setAttribute('aria-label', 'Operation')
    this.requestHistory.setAttribute('aria-label', 'Request history, latest first')
    this.valueInput.value = '1'
    this.keyInput.value = 'x'
    this.commandForm = h(
      'div',
      { class: 'row submit' },
      this.commandInput,
      this.submitButtons,
    )
    const sendButton = button('Send', () => this.sendRequest())
    const controls = [
      this.operationSelect,
      this.keyInput,
      this.valueInput,
      this.serverSelect,
      sendButton,
      this.holdResponsesButton,
    ]
    const row = h('div', { class: 'row submit' }, ...controls)
    this.requestForm = h(
      'div',
      { class: 'request-form' },
      row,
      this.historyTitle,
      this.requestHistory,
    )
    listen(this.operationSelect, { onchange: () => this.updateValueInput() })
    for (const [input, send] of [
      [this.commandInput, () => this.submitCommand()],
      [this.keyInput, () => this.sendRequest()],
      [this.valueInput, () => this.sendRequest()],
    ] as const) {
      listen(input, {
        onkeydown: ({ key }) => {
          if (key === 'Enter') send()
        },
      })
    }
    this.element.append(this.requestForm, this.commandForm)
    this.suggestNextCommand()
  }

  /**
   * @param simulation the cluster that the buttons act on.
   * @param shown the one whose requests are listed, which may have stopped.
   * @param cluster follows the list's title if there are two clusters.
   */
  render(simulation: Run, shown: Run, cluster: string): void {
    setText(this.historyTitle, `The client’s requests${cluster}, latest first`)
    this.historyTitle.classList.toggle('scene-only', cluster === '')
    if (simulation.part !== this.simulation?.part) this.showFormForPart(simulation)
    this.simulation = simulation
    this.element.hidden = !simulation.part.hasLog
    this.renderSubmitButtons(simulation)
    const { options } = this.serverSelect
    for (const id of simulation.ids.slice(options.length))
      options.add(h('option', { value: id }, `server ${id}`))
    // Rewinding can undo the addition of a server.
    options.length = simulation.ids.length
    this.renderHold(simulation)
    this.renderRequests(shown.requests)
  }

  /** Sends the next command in the form that the part's state machine understands. */
  sendNextCommand(): void {
    if (!this.simulation?.part.adapter.clients) {
      this.submitCommand()
      return
    }
    this.act({ do: 'ask', what: 'put', key: 'x', value: `${this.commandCount}` })
    this.suggestNextCommand()
  }

  private submitCommand(server = this.targetServer()): void {
    const command = this.commandInput.value.trim()
    if (command === '') return
    this.act({ do: 'submit', server, command })
    this.suggestNextCommand()
  }

  /** One button per leader, since one that was replaced may still accept commands. */
  private renderSubmitButtons(simulation: Run): void {
    const leaders = simulation.ids
      .filter((id) => simulation.view(id).role === 'Leader')
      .sort((a, b) => simulation.view(a).term - simulation.view(b).term)
    this.targets = leaders.length > 0 ? leaders : [this.targetServer()]
    const { children } = this.submitButtons
    for (const [i, server] of this.targets.entries()) {
      const submit = () => this.submitCommand(this.targets[i])
      const submitButton =
        children[i] ?? this.submitButtons.appendChild(button('', submit))
      setText(submitButton, `Submit to server ${server}`)
    }
    while (children.length > this.targets.length) this.submitButtons.lastChild?.remove()
  }

  private showFormForPart({ part }: Run): void {
    const operations = Object.keys(part.adapter.clients?.asks ?? {})
    this.requestForm.hidden = operations.length === 0
    this.commandForm.hidden = operations.length > 0
    this.operationSelect.replaceChildren(
      ...operations.map((name) => h('option', { value: name }, name)),
    )
    this.updateValueInput(part.adapter.clients?.asks)
  }

  /** Only some requests have a value or a server. */
  private updateValueInput(
    operations = this.simulation?.part.adapter.clients?.asks,
  ): void {
    const { value: what } = this.operationSelect
    this.serverSelect.hidden = !isAtServer(what)
    this.valueInput.hidden = isAtServer(what) || (operations?.[what]?.length ?? 0) < 2
  }

  private sendRequest(): void {
    const [operation, key] = [this.operationSelect.value, this.keyInput.value.trim()]
    const { value = '' } =
      [this.valueInput, this.serverSelect].find((each) => !each.hidden) ?? {}
    if (key !== '') this.act({ do: 'ask', what: operation, key, value })
  }

  private holdOrRelease(): void {
    const isHeld = (this.simulation?.heldResponses ?? null) !== null
    this.act({ do: isHeld ? 'release' : 'hold' })
  }

  private renderHold({ heldResponses: heldCount, leader }: Run): void {
    const caption = heldCount === null ? 'Hold back' : `Release ${heldCount}`
    const suffix = heldCount === null ? ' the leader’s responses' : ' responses'
    setText(this.holdResponsesButton, caption)
    this.holdResponsesButton.setAttribute('aria-label', caption + suffix)
    const isIdle = heldCount === null && leader === null
    this.holdResponsesButton.disabled = isIdle
    this.holdResponsesButton.title = isIdle ? 'There is no leader' : caption + suffix
  }

  private renderRequests(requests: readonly ClientRequest[]): void {
    const renderKey = JSON.stringify(requests.slice(-MAX_REQUESTS_SHOWN))
    if (renderKey === this.renderKey) return
    this.renderKey = renderKey
    const latest = requests.slice(-MAX_REQUESTS_SHOWN).toReversed()
    const items = latest.map((request) => {
      const { text, status, result } = describeRequest(request)
      return h(
        'li',
        {},
        h('code', { class: 'request-text' }, text),
        h('span', { class: `outcome ${status.replaceAll(' ', '-')}` }, status),
        h('span', { class: 'time' }, result),
      )
    })
    const hint = h(
      'li',
      { class: 'hint' },
      'Requests go through this part’s client, which finds the leader. Each ends as done, not done or unknown.',
    )
    this.requestHistory.replaceChildren(...(items.length > 0 ? items : [hint]))
  }

  private suggestNextCommand(): void {
    this.commandCount += 1
    this.commandInput.value = `x=${this.commandCount}`
  }
}

function textInput(label: string): HTMLInputElement {
  const input = h('input', { type: 'text', maxlength: MAX_COMMAND_LENGTH })
  input.setAttribute('aria-label', label)
  return input
}

/** The three pieces of a request's row. */
export function describeRequest(
  request: ClientRequest,
): Record<'text' | 'status' | 'result', string> {
  const { f, key, value, stale, outcome, route } = request
  const text = `${stale ? 'stale ' : ''}${describeOperation({ op: f, key, value })}`
  const [status, result] = [outcome ?? 'pending', describeResponse(request)]
  if (!route) return { text, status, result }
  const { asked, exists, server } = route
  return {
    text: `${text} at server ${asked}`,
    status: exists ? status : 'no such server',
    result: server === Number(asked) ? result : `server ${server}: ${result || status}`,
  }
}

function describeResponse({ f, outcome, response }: ClientRequest): string {
  if (outcome !== 'done') return ''
  if (response.held === false) return 'the condition failed'
  if (f === 'get') return `found ${formatValue(response.value)}`
  if (f !== 'list') return `before: ${formatValue(response.previous)}`
  const pairs = response.value as readonly (readonly [key: string, value: string])[]
  const texts = pairs.map(([key, value]) => `${key} ${formatValue(value)}`)
  return `found ${texts.join(', ') || 'nothing'}`
}

function formatValue(value: unknown): string {
  return value === null || value === undefined ? 'nothing' : JSON.stringify(value)
}
