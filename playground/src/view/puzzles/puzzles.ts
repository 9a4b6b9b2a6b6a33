/** The puzzle page: given buggy code and a failing run, find the line with the bug. */

import { pluralize } from 'tools/testlog/plural'
import { capitalize } from 'tools/testlog/text'
import { button, h, listen } from 'tools/web/dom'
import { tryStorage } from 'tools/web/storage'
import { writeUrl } from 'tools/web/url-writer'
import { Playback } from '../../sim/playback.ts'
import type { Attempt } from '../../sim/progress.ts'
import { PUZZLES } from '../../sim/puzzles.ts'
import { renderDiff } from '../code/variant-card.ts'
import type { PlaybackUpdate } from '../controls/controls.ts'
import { releaseClickedButton, shortcutForEvent } from '../controls/keys.ts'
import { describeLoadError } from '../format.ts'
import { TaskQueue } from '../queue.ts'
import { CodeList } from './code-list.ts'
import { PuzzleGame } from './game.ts'
import { loadFailingRun, loadPuzzle } from './load.ts'
import { RunViewer } from './run-viewer.ts'

export interface PuzzlesOptions {
  /** The URL of a line in a repository file. */
  readonly sourceHref: (file: string, line: number) => string
}

const VERDICT_LABELS = { right: 'Right', close: 'Close', wrong: 'No' } as const

export class Puzzles {
  /** Shown until a puzzle is open. */
  static readonly first = { part: 1, servers: 3, seed: 1, actions: [] }
  readonly element = h('div', { class: 'playground puzzles' })
  private readonly queue = new TaskQueue()
  private readonly errorBanner = h('p', {
    class: 'problem',
    role: 'alert',
    hidden: true,
  })
  private readonly playback = new Playback(Puzzles.first)
  private readonly viewer: RunViewer
  private readonly codeList = new CodeList((line) => this.selectLine(line))
  private readonly puzzleSelect = h('select')
  private readonly fileSelect = h('select')
  private readonly solvedCount = h('span', { class: 'note' })
  private readonly command = h('code')
  private readonly guessButton = button('Is it this line?', () => this.submitGuess(), {
    class: 'primary',
  })
  private readonly hintButton = button('Hint', () => this.revealHint())
  private readonly giveUpButton = button('Give up', () => this.giveUp())
  private readonly status = h('p', { class: 'said', role: 'status' })
  private readonly hints = h('ol', { class: 'hints' })
  private readonly explanation = h('section', {
    class: 'variant-card',
    'aria-label': 'Solution',
  })
  private readonly game = new PuzzleGame(
    PUZZLES.map(({ number }) => number),
    tryStorage('localStorage'),
  )
  private selectedLine: number | null = null
  private isConfirmingGiveUp = false
  private readonly listeners = new AbortController()

  constructor({ sourceHref }: PuzzlesOptions) {
    this.viewer = new RunViewer({
      playback: this.playback,
      queue: this.queue,
      sourceHref,
      onChange: (change: PlaybackUpdate) => this.applyUpdate(change),
    })
    this.puzzleSelect.setAttribute('aria-label', 'Puzzle')
    this.fileSelect.setAttribute('aria-label', 'File')
    listen(this.puzzleSelect, {
      onchange: () => this.openPuzzle(Number(this.puzzleSelect.value)),
    })
    listen(this.fileSelect, { onchange: () => this.showFile() })
    this.layOut()
    this.element.addEventListener('click', releaseClickedButton)
    const { signal } = this.listeners
    window.addEventListener('hashchange', () => this.openFromUrl(), { signal })
    window.addEventListener('keydown', (event) => this.handleKey(event), { signal })
    // A page that Back restores has missed the storage events in between.
    for (const type of ['storage', 'pageshow'])
      window.addEventListener(type, () => this.showSavedProgress(), { signal })
    this.openFromUrl()
  }

  dispose(): void {
    this.listeners.abort()
    this.viewer.dispose()
  }

  private layOut(): void {
    const nextButton = button('Next puzzle', () => this.openPuzzle(this.game.nextNumber))
    const setup = h(
      'div',
      { class: 'setup' },
      this.puzzleSelect,
      nextButton,
      this.solvedCount,
    )
    const codePane = h(
      'section',
      { class: 'pane code-pane', 'aria-label': 'The code' },
      h(
        'div',
        { class: 'row' },
        this.fileSelect,
        this.guessButton,
        this.hintButton,
        this.giveUpButton,
      ),
      this.status,
      this.hints,
      this.explanation,
      this.codeList.element,
    )
    for (const each of [
      nextButton,
      this.guessButton,
      this.hintButton,
      this.giveUpButton,
    ])
      ignoreRepeats(each)
    const board = h('div', { class: 'board' }, this.viewer.element, codePane)
    const note = h('p', { class: 'note' }, 'To solve this one in a terminal, run ')
    note.append(this.command)
    this.element.append(this.errorBanner, setup, board, note)
  }

  private handleKey(event: KeyboardEvent): void {
    const key = shortcutForEvent(event, this.element, false)
    if (key !== null && this.viewer.press(key)) event.preventDefault()
  }

  /** Opens the puzzle named in the URL, or else the current or next one. */
  private openFromUrl(): void {
    const [, number] = /^#puzzle=(\d+)$/.exec(window.location.hash) ?? []
    const linkedPuzzle = PUZZLES.find((puzzle) => `${puzzle.number}` === number)
    this.errorBanner.hidden = number === undefined || linkedPuzzle !== undefined
    this.errorBanner.textContent = `This page has no puzzle ${number}. Use npm run puzzle for the full set.`
    const { puzzle } = this.game
    if (linkedPuzzle) {
      if (linkedPuzzle.number !== puzzle?.number) this.openPuzzle(linkedPuzzle.number)
    } else if (!puzzle) this.openPuzzle(this.game.numberToResume)
  }

  private openPuzzle(number: number | undefined): void {
    const { game } = this
    const entry = PUZZLES.find((puzzle) => puzzle.number === number)
    if (!entry) return
    if (game.puzzle) this.errorBanner.hidden = true
    const opened = this.queue.add(async () => {
      game.puzzle = await loadPuzzle(entry)
      await loadFailingRun(this.playback, game.puzzle)
      game.save()
      this.showState(game.attempt.state)
      this.viewer.open()
      this.command.textContent = `npm run puzzle -- --puzzle ${number}`
      writeUrl(`#puzzle=${number}`)
    })
    opened.catch((error) => {
      this.puzzleSelect.value = String(this.game.puzzle?.number)
      this.errorBanner.textContent = describeLoadError(error)
      this.errorBanner.hidden = false
    })
  }

  private showSavedProgress(): void {
    if (this.game.catchUp()) this.showState(this.game.attempt.state)
    else this.renderProgress()
  }

  private showFiles(): void {
    const { puzzle, isOver } = this.game
    const files = Object.keys(puzzle?.texts ?? {}).filter((file) =>
      file.includes('/src/'),
    )
    const raftFiles = files.filter((file) => file.endsWith('/raft.ts'))
    const others = files.filter((file) => !raftFiles.includes(file)).toSorted()
    this.fileSelect.replaceChildren(
      ...[...raftFiles, ...others].map((file) => h('option', { value: file }, file)),
    )
    if (puzzle && isOver) this.fileSelect.value = puzzle.path
    this.showFile()
  }

  private showFile(): void {
    const { puzzle, isOver } = this.game
    const path = this.fileSelect.value
    this.cancelGiveUp()
    this.selectedLine = null
    this.codeList.show(path, puzzle?.texts[path] ?? '')
    this.guessButton.disabled = true
    this.guessButton.textContent = 'Is it this line?'
    if (isOver && path === puzzle?.path) this.codeList.mark(puzzle.lines)
  }

  private selectLine(line: number): void {
    this.cancelGiveUp()
    this.selectedLine = line
    this.guessButton.disabled = this.game.isOver
    this.guessButton.textContent = `Is it line ${line}?`
  }

  private submitGuess(): void {
    const line = this.selectedLine
    if (line === null) return
    const file = this.fileSelect.value.slice(this.fileSelect.value.indexOf('/') + 1)
    const result = this.game.guess(file, line)
    if (!result) return
    const { verdict, tries, hints } = result
    const guess = `${file}, line ${line}`
    const messages = {
      right: `${guess}, with ${pluralize(tries, 'try', 'tries')} and ${pluralize(hints, 'hint', 'hints')}.`,
      close: `not ${guess}, but it is in that function.`,
      wrong: `the bug is not near ${guess}.`,
    }
    if (verdict === 'right') this.showState('solved')
    // The arrow keys can pick the next guess.
    else this.codeList.element.focus({ preventScroll: true })
    this.setStatus(verdict, `${VERDICT_LABELS[verdict]}: ${messages[verdict]}`)
  }

  private revealHint(): void {
    this.cancelGiveUp()
    this.game.takeHint()
    this.renderProgress()
  }

  /** The answer can't be unseen, so this takes a second press. */
  private giveUp(): void {
    if (this.isConfirmingGiveUp) {
      this.game.giveUp()
      this.showState('given up')
      return
    }
    this.setStatus(
      'close',
      'To end this puzzle and see the answer, click Give up again.',
    )
    this.isConfirmingGiveUp = true
  }

  private cancelGiveUp(): void {
    if (this.isConfirmingGiveUp) this.setStatus('', '')
  }

  private setStatus(kind: string, text: string): void {
    this.isConfirmingGiveUp = false
    this.status.className = `said ${kind}`
    this.status.textContent = text
  }

  /** Redraws the code pane for a puzzle that has just opened or ended. */
  private showState(state: Attempt['state']): void {
    this.setStatus('', state === 'open' ? '' : `${capitalize(state)}.`)
    this.renderProgress()
    this.showFiles()
  }

  private renderProgress(): void {
    const { puzzle, attempt, isOver } = this.game
    if (!puzzle) return
    const hintsLeft = puzzle.hints.length - attempt.hints
    this.hintButton.textContent =
      hintsLeft > 0 ? `Hint (${hintsLeft} left)` : 'No more hints'
    this.hintButton.disabled = hintsLeft <= 0 || isOver
    this.giveUpButton.disabled = isOver
    const shownHints = puzzle.hints.slice(0, attempt.hints)
    this.hints.replaceChildren(...shownHints.map((hint) => hintItem(hint)))
    this.showExplanation()
    const states = PUZZLES.map(({ number }) => this.game.stateOf(number))
    const solved = states.filter((state) => state === 'solved').length
    this.solvedCount.textContent = `${solved} of ${PUZZLES.length} solved`
    this.renderPuzzleSelect()
  }

  private renderPuzzleSelect(): void {
    // A puzzle's number is a stable ID, which says nothing about the order.
    const options = PUZZLES.map(({ number, part, difficulty }, i) => {
      const state = this.game.stateOf(number)
      const stateSuffix = state === undefined ? '' : ` (${state})`
      const text = `${i + 1} of ${PUZZLES.length}: part ${part}, ${difficulty}${stateSuffix}`
      return h('option', { value: number }, text)
    })
    this.puzzleSelect.replaceChildren(...options)
    this.puzzleSelect.value = String(this.game.puzzle?.number)
  }

  private showExplanation(): void {
    const { puzzle, isOver } = this.game
    this.explanation.hidden = !isOver
    if (!isOver || !puzzle) {
      this.explanation.replaceChildren()
      return
    }
    const { title, story, breaks, seen, sources, diff } = puzzle.explanation
    const links = sources.map((href) => h('li', {}, h('a', { href }, href)))
    this.explanation.replaceChildren(
      h('h3', {}, title),
      h('p', {}, story),
      h('p', { class: 'note' }, `Violates ${breaks}.`),
      h('h4', {}, 'The fix'),
      renderDiff(reverseDiff(diff), 'The fix'),
      h('p', { class: 'note' }, `Seen: ${seen}.`),
      ...(links.length > 0 ? [h('ul', { class: 'sources' }, ...links)] : []),
    )
  }

  private applyUpdate(update: PlaybackUpdate): void {
    this.cancelGiveUp()
    void this.queue.add(async () => {
      await update(this.playback)
      this.viewer.render()
    })
  }
}

/** Makes a double click, or a held Enter key, press a button only once. */
function ignoreRepeats(target: HTMLButtonElement): void {
  const onClick = (event: MouseEvent) => {
    if (event.detail <= 1) return
    event.stopImmediatePropagation()
    releaseClickedButton(event)
  }
  target.addEventListener('click', onClick, { capture: true })
  target.addEventListener('keydown', (event) => {
    if (event.repeat && event.key === 'Enter') event.preventDefault()
  })
}

function hintItem(hint: string): HTMLElement {
  const [first = '', ...code] = hint.split('\n')
  if (code.length === 0) return h('li', {}, first)
  const lines = h('pre', { tabindex: 0 }, h('code', {}, code.join('\n')))
  lines.setAttribute('role', 'group')
  lines.setAttribute('aria-label', 'Lines that contain the bug')
  return h('li', {}, first, lines)
}

/** Turns the patch that adds a bug into the one that removes it. */
function reverseDiff(diff: string): string {
  const swap = (change: string) => {
    const lines = (sign: string) => change.split('\n').filter((line) => line[0] === sign)
    const removed = lines('+').map((line) => `-${line.slice(1)}\n`)
    return [...removed, ...lines('-').map((line) => `+${line.slice(1)}\n`)].join('')
  }
  return diff.replace(/(^(?!---|\+\+\+)[+-].*\n?)+/gm, swap)
}
