/** Checks an outline against the code and the chapter, for `npm run check`. */
import type { Change } from './changes.ts'
import { readChapterPassages } from './chapter.ts'
import { compareParts } from './compare.ts'
import { emphasize } from './highlight.ts'
import { readHeadings } from './links.ts'
import {
  GROUPED_FILES,
  listFiles,
  listSymbols,
  mentionsIn,
  NAME_IN_SENTENCE,
  type Outline,
  STEP_IN_SENTENCE,
} from './outline.ts'
import type { Row } from './rows.ts'
import {
  changesOf,
  findSyntaxErrors,
  groupByIdea,
  otherStepsWith,
  type Step,
} from './steps.ts'

export function checkOutline(
  root: string,
  from: string,
  to: string,
  outline: Outline,
): string[] {
  const files = listFiles(outline)
  const lesson = compareParts(root, from, to, files)
  const { steps, other } = groupByIdea(lesson, outline)
  const syntaxErrors = findSyntaxErrors(lesson)
  if (syntaxErrors.length > 0) return syntaxErrors
  const needed = readChapterPassages(root, to)
    .map(({ path }) => path)
    .filter((path) => path.startsWith('src/'))
    .concat(GROUPED_FILES)
  const inSteps = steps.flatMap(changesOf).flatMap(describeChange)
  const listed = outline.steps.flatMap(({ central, rest }) => [
    ...listSymbols(central),
    ...listSymbols(rest),
  ])
  const inNoStep = other.flatMap(describeChange)
  const listedAsOther = listSymbols(outline.other).map(describe)
  return [
    ...without(files, lesson.paths).map((path) => `there is no ${path}; remove it`),
    ...without(needed, files).map((path) => `${path} is taught; add it to "files"`),
    ...without(listed.map(describe), inSteps).map(
      (symbol) => `the lesson has no change to ${symbol}; rename or remove it`,
    ),
    ...without(listedAsOther, inNoStep).map(
      (symbol) => `${symbol} is unchanged or in a step; remove it from "other"`,
    ),
    ...without(inNoStep, listedAsOther).map(
      (symbol) => `${symbol} changes; add it to a step or to "other"`,
    ),
    ...steps.flatMap((step) => checkSentence(step, steps)),
    ...checkHeadings(root, `docs/${to}.md`, outline),
  ].map((problem) => `${to}: ${problem} in tools/src/diff/outlines.ts`)
}

function checkSentence(step: Step, steps: readonly Step[]): string[] {
  const subject = `the sentence of "${step.title}"`
  const names = mentionsIn(step.sentence, NAME_IN_SENTENCE)
  const uses = (rows: readonly Row[], wanted: readonly string[]) =>
    rows.some(({ html }) => emphasize(html, wanted) !== html)
  const shown = [...step.central, ...step.rest]
  const titles = steps.map(({ title }) => title)
  return [
    ...names
      .filter((name) => !shown.some(({ rows }) => uses(rows, [name])))
      .map(
        (name) => `${subject} names ${name}, which the step doesn't show; correct it`,
      ),
    ...without(mentionsIn(step.sentence, STEP_IN_SENTENCE), titles).map(
      (title) => `${subject} refers to "${title}", which is no step; correct it`,
    ),
    ...shown
      .filter((change) => otherStepsWith(change, step, steps).length > 0)
      .filter(
        ({ rows }) =>
          !uses(
            rows.filter(({ kind }) => kind === 'ins'),
            names,
          ),
      )
      .flatMap(describeChange)
      .map((symbol) => `${subject} names nothing that changes in ${symbol}; add a name`),
  ]
}

function checkHeadings(root: string, file: string, { steps }: Outline): string[] {
  const headings = readHeadings(root, file).map(({ text }) => text)
  const positions = steps.map(({ chapter }) => headings.indexOf(chapter))
  return steps.flatMap(({ title, chapter }, i) => {
    if (positions[i] === -1) return `${file} has no heading "${chapter}"; correct it`
    const isInOrder = (positions[i - 1] ?? 0) <= (positions[i] ?? 0)
    return isInOrder ? [] : `"${title}" comes earlier in ${file}; move the step`
  })
}

function describe({ path, name }: { path: string; name: string }): string {
  return `${path}#${name}`
}

function describeChange({ path, declaration }: Change): string[] {
  return declaration ? [describe({ path, name: declaration.name })] : []
}

function without(items: readonly string[], others: readonly string[]): string[] {
  return [...new Set(items)].filter((item) => !others.includes(item))
}
