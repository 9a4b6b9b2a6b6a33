/** The puzzle page: given buggy code and a failing run, find the line with the bug. */

import { checkGuess, countGuess } from 'tools/puzzle/judge'
import { pluralize } from 'tools/testlog/plural'
import { capitalize } from 'tools/testlog/text'
import { button, h, listen } from 'tools/web/dom'
import { tryStorage } from 'tools/web/storage'
import { writeUrl } from 'tools/web/url-writer'
import { loadSources } from '../../own/sources.ts'
import { fromHash } from '../../sim/link.ts'
import { fetchPart, type Part } from '../../sim/part.ts'
import { Playback } from '../../sim/playback.ts'
import {
  type Attempt,
  mergeProgress,
  NEW_ATTEMPT,
  nextPuzzleNumber,
  readProgress,
  saveProgress,
} from '../../sim/progress.ts'
import { type LoadedPuzzle, PUZZLES, type PuzzleEntry } from '../../sim/puzzles.ts'
import { renderDiff } from '../code/variant-card.ts'
import type { PlaybackUpdate } from '../controls/controls.ts'
import { releaseClickedButton, shortcutForEvent } from '../controls/keys.ts'
import { describeLoadError } from '../format.ts'
import { TaskQueue } from '../queue.ts'
import { CodeList } from './code-list.ts'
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
  private readonly storage = tryStorage('localStorage')
  private progress = readProgress(this.storage)
  private texts: Readonly<Record<string, string>> = {}
  private puzzle: PuzzleEntry | null = null
  private loaded: LoadedPuzzle | null = null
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
    const nextButton = button('Next puzzle', () => this.openNext())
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
    if (linkedPuzzle) {
      if (linkedPuzzle !== this.puzzle) this.openPuzzle(linkedPuzzle.number)
      return
    }
    if (this.puzzle) return
    const { current, attempts } = this.progress
    const isInProgress = attempts[String(current)]?.state === 'open'
    const currentPuzzle = PUZZLES.find((puzzle) => puzzle.number === current)
    if (isInProgress && currentPuzzle) this.openPuzzle(currentPuzzle.number)
    else this.openNext()
  }

  private openNext(): void {
    const numbers = PUZZLES.map(({ number }) => number)
    const next =
      nextPuzzleNumber(numbers, this.progress) ?? this.puzzle?.number ?? numbers[0]
    if (next !== undefined) this.openPuzzle(next)
  }

  private openPuzzle(number: number): void {
    const puzzle = PUZZLES.find((puzzle) => puzzle.number === number)
    if (!puzzle) return
    if (this.puzzle) this.errorBanner.hidden = true
    const opened = this.queue.add(async () => {
      const { part: adapter, puzzle: loaded } = await puzzle.load()
      const path = `part${puzzle.part}/${loaded.file}`
      const texts = await loadSources(puzzle.part)
      const original = await fetchPart(puzzle.part)
      Object.assign(this, { puzzle, loaded, texts: { ...texts, [path]: loaded.text } })
      const part: Part = {
        ...original,
        adapter,
        sources: original.sources.map(({ file }) => ({
          file,
          text: this.texts[file] ?? '',
        })),
        variantLabel: 'in this puzzle',
      }
      const target = fromHash(loaded.run)
      if (!target || !('recording' in target)) throw new Error(`no run: ${loaded.run}`)
      await this.playback.loadAlone(target.recording, part)
      await this.playback.runToViolation()
      this.saveAttempt(this.attempt)
      this.setStatus('', this.isOver ? `${capitalize(this.attempt.state)}.` : '')
      this.renderProgress()
      this.showFiles()
      this.viewer.open()
      this.command.textContent = `npm run puzzle -- --puzzle ${number}`
      writeUrl(`#puzzle=${number}`)
    })
    opened.catch((error) => {
      this.puzzleSelect.value = String(this.puzzle?.number)
      this.errorBanner.textContent = describeLoadError(error)
      this.errorBanner.hidden = false
    })
  }

  private get attempt(): Attempt {
    return this.progress.attempts[String(this.puzzle?.number)] ?? NEW_ATTEMPT
  }

  private saveAttempt(attempt: Attempt): void {
    const { number = 0 } = this.puzzle ?? {}
    const attempts = { ...this.progress.attempts, [number]: attempt }
    this.progress = saveProgress(this.storage, { current: number, attempts })
  }

  /** Catches up with another tab. */
  private showSavedProgress(): void {
    const wasOver = this.isOver
    this.progress = mergeProgress(this.storage, this.progress)
    if (this.isOver && !wasOver) this.finishPuzzle(this.attempt.state)
    else this.renderProgress()
  }

  private showFiles(): void {
    const files = Object.keys(this.texts).filter((file) => file.includes('/src/'))
    const raftFiles = files.filter((file) => file.endsWith('/raft.ts'))
    const others = files.filter((file) => !raftFiles.includes(file)).toSorted()
    this.fileSelect.replaceChildren(
      ...[...raftFiles, ...others].map((file) => h('option', { value: file }, file)),
    )
    if (this.isOver) this.fileSelect.value = this.solutionPath
    this.showFile()
  }

  private showFile(): void {
    this.cancelGiveUp()
    this.selectedLine = null
    this.codeList.show(this.fileSelect.value, this.texts[this.fileSelect.value] ?? '')
    this.guessButton.disabled = true
    this.guessButton.textContent = 'Is it this line?'
    if (this.isOver && this.fileSelect.value === this.solutionPath)
      this.codeList.mark(this.loaded?.lines ?? [])
  }

  private get isOver(): boolean {
    return this.attempt.state !== 'open'
  }

  private get solutionPath(): string {
    return `part${this.puzzle?.part}/${this.loaded?.file}`
  }

  private selectLine(line: number): void {
    this.cancelGiveUp()
    this.selectedLine = line
    this.guessButton.disabled = this.isOver
    this.guessButton.textContent = `Is it line ${line}?`
  }

  private submitGuess(): void {
    const { loaded, selectedLine: line } = this
    if (!loaded || line === null) return
    const file = this.fileSelect.value.slice(this.fileSelect.value.indexOf('/') + 1)
    const verdict = checkGuess(loaded, file, line)
    const { attempt } = this
    const { tries, guesses } = countGuess(attempt, `${file}:${line}`)
    this.saveAttempt({ ...attempt, tries, guesses })
    const guess = `${file}, line ${line}`
    const messages = {
      right: `${guess}, with ${pluralize(tries, 'try', 'tries')} and ${pluralize(attempt.hints, 'hint', 'hints')}.`,
      close: `not ${guess}, but it is in that function.`,
      wrong: `the bug is not near ${guess}.`,
    }
    if (verdict === 'right') this.finishPuzzle('solved')
    // The arrow keys can pick the next guess.
    else this.codeList.element.focus({ preventScroll: true })
    this.setStatus(verdict, `${VERDICT_LABELS[verdict]}: ${messages[verdict]}`)
  }

  private revealHint(): void {
    this.cancelGiveUp()
    const { attempt } = this
    this.saveAttempt({ ...attempt, hints: attempt.hints + 1 })
    this.renderProgress()
  }

  /** The answer can't be unseen, so this takes a second press. */
  private giveUp(): void {
    if (this.isConfirmingGiveUp) {
      this.finishPuzzle('given up')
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

  private finishPuzzle(state: Attempt['state']): void {
    this.saveAttempt({ ...this.attempt, state })
    this.setStatus('', `${capitalize(state)}.`)
    this.renderProgress()
    this.showFiles()
  }

  private renderProgress(): void {
    const { loaded, attempt } = this
    if (!loaded) return
    const hintsLeft = loaded.hints.length - attempt.hints
    this.hintButton.textContent =
      hintsLeft > 0 ? `Hint (${hintsLeft} left)` : 'No more hints'
    this.hintButton.disabled = hintsLeft <= 0 || this.isOver
    this.giveUpButton.disabled = this.isOver
    const shownHints = loaded.hints.slice(0, attempt.hints)
    this.hints.replaceChildren(...shownHints.map((hint) => hintItem(hint)))
    this.showExplanation()
    const states = PUZZLES.map(({ number }) => this.progress.attempts[number]?.state)
    const solved = states.filter((state) => state === 'solved').length
    this.solvedCount.textContent = `${solved} of ${PUZZLES.length} solved`
    this.renderPuzzleSelect()
  }

  private renderPuzzleSelect(): void {
    // A puzzle's number is a stable ID, which says nothing about the order.
    const options = PUZZLES.map(({ number, part, difficulty }, i) => {
      const state = this.progress.attempts[number]?.state
      const stateSuffix = state === undefined ? '' : ` (${state})`
      const text = `${i + 1} of ${PUZZLES.length}: part ${part}, ${difficulty}${stateSuffix}`
      return h('option', { value: number }, text)
    })
    this.puzzleSelect.replaceChildren(...options)
    this.puzzleSelect.value = String(this.puzzle?.number)
  }

  private showExplanation(): void {
    this.explanation.hidden = !this.isOver
    if (!this.isOver || !this.loaded) {
      this.explanation.replaceChildren()
      return
    }
    const {
      title,
      story: description,
      breaks,
      seen,
      sources,
      diff,
    } = this.loaded.explanation
    const links = sources.map((href) => h('li', {}, h('a', { href }, href)))
    this.explanation.replaceChildren(
      h('h3', {}, title),
      h('p', {}, description),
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
