/** Prepares the steps of a lesson for page.hbs. */
import { basename } from 'node:path'
import type { Change } from './changes.ts'
import { type Annotation, renderRows } from './fold.ts'
import { emphasize, escapeCode } from './highlight.ts'
import { fileAnchor } from './links.ts'
import {
  GROUPED_FILES,
  mentionsIn,
  NAME_IN_SENTENCE,
  STEP_IN_SENTENCE,
} from './outline.ts'
import { changesOf, type Grouping, otherStepsWith, type Step } from './steps.ts'

/** Few enough for a method and its callers to fit on one screen. */
const CONTEXT_LINES = 2

export function renderSteps(
  { steps, other }: Grouping,
  cite: (heading: string) => string,
): { steps: object[]; other: object[] } {
  return {
    steps: steps.map((step) => {
      const names = mentionsIn(step.sentence, NAME_IN_SENTENCE)
      const render = (changes: readonly Change[], contextLines: number | null) =>
        mergeFields(changes).map((box) => {
          const alsoIn = new Set(box.flatMap((one) => otherStepsWith(one, step, steps)))
          return { ...renderBox(box, contextLines, names), alsoIn: [...alsoIn] }
        })
      return {
        ...step,
        chapterHtml: cite(step.chapter),
        sentenceHtml: renderSentence(step.sentence, steps),
        central: render(step.central, null),
        rest: render(step.rest, CONTEXT_LINES),
        files: renderLinks(step),
      }
    }),
    other: mergeFields(other).map((box) => renderBox(box, CONTEXT_LINES, [])),
  }
}

/** Marks the steps' declarations in a file below them, with a link back. */
export function stepAnnotations(steps: readonly Step[], path: string): Annotation[] {
  if (GROUPED_FILES.includes(path)) return []
  return steps.flatMap((step) =>
    changesOf(step).flatMap((change) => {
      const { declaration } = change
      if (change.path !== path || !declaration) return []
      const link =
        `<a id="${placeAnchor(step, change)}" href="#step-${step.number}">` +
        `Step ${step.number}: ${escapeCode(step.title)}</a>`
      return [
        { ...declaration, html: `<b>${escapeCode(declaration.name)}</b>` },
        { ...declaration, html: link },
      ]
    }),
  )
}

function placeAnchor({ number }: Step, { path, declaration }: Change): string {
  return `step-${number}-${fileAnchor(`${path}#${declaration?.name}`)}`
}

function renderSentence(sentence: string, steps: readonly Step[]): string {
  return escapeCode(sentence)
    .replace(NAME_IN_SENTENCE, '<code><mark>$1</mark></code>')
    .replace(STEP_IN_SENTENCE, (_, title: string) => {
      const number = steps.find((step) => step.title === title)?.number
      return number ? `<a href="#step-${number}">step&nbsp;${number}</a>` : `“${title}”`
    })
}

function renderLinks(step: Step): object[] {
  return [...new Set(step.linked.map(({ path }) => path))].map((path) => ({
    name: basename(path),
    id: fileAnchor(path),
    places: step.linked
      .filter((change) => change.path === path)
      .map((change) => ({ ...change.declaration, id: placeAnchor(step, change) })),
  }))
}

/** @param contextLines null to fold nothing. */
function renderBox(
  box: [Change, ...Change[]],
  contextLines: number | null,
  emphasized: readonly string[],
): object {
  const [{ path, declaration, isWholeFile }] = box
  const rows = box.flatMap((change) => change.rows)
  const isAll = (kind: string) => rows.every((row) => row.kind === kind)
  const verb = isAll('ins')
    ? 'adds'
    : isAll('del')
      ? 'removes'
      : isAll('')
        ? 'keeps'
        : 'in'
  return {
    file: basename(path),
    verb: declaration?.isField ? `field${box.length > 1 ? 's' : ''}` : verb,
    names: box.flatMap((change) => change.declaration?.name ?? []),
    isTop: rows.some(({ newLine }) => newLine === 1),
    isWholeFile,
    tables: box.map(({ rows }) =>
      renderRows(
        rows.map((row) =>
          row.kind === 'del' ? row : { ...row, html: emphasize(row.html, emphasized) },
        ),
        { contextLines },
      ),
    ),
  }
}

/** A field is a line or two, so consecutive ones share a box. */
function mergeFields(changes: readonly Change[]): [Change, ...Change[]][] {
  const boxes: [Change, ...Change[]][] = []
  for (const change of changes) {
    const last = boxes.at(-1)
    const followsField = last?.[0].declaration?.isField && last[0].path === change.path
    if (followsField && change.declaration?.isField) last.push(change)
    else boxes.push([change])
  }
  return boxes
}
