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
import { changesOf, findSyntaxErrors, groupByIdea, type Step } from './steps.ts'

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
  ].map((problem) => `${to}: ${problem} in tools/src/course/diff/outlines.ts`)
}

function checkSentence(step: Step, steps: readonly Step[]): string[] {
  const subject = `the text of "${step.title}"`
  const names = mentionsIn(step.sentence, NAME_IN_SENTENCE)
  const rows = [...step.central, ...step.rest].flatMap((change) => change.rows)
  const isShown = (name: string) =>
    rows.some(({ html }) => emphasize(html, [name]) !== html)
  const titles = steps.map(({ title }) => title)
  return [
    ...names
      .filter((name) => !isShown(name))
      .map(
        (name) => `${subject} names ${name}, which the step doesn't show; correct it`,
      ),
    ...without(mentionsIn(step.sentence, STEP_IN_SENTENCE), titles).map(
      (title) => `${subject} refers to "${title}", which is no step; correct it`,
    ),
  ]
}

function checkHeadings(root: string, file: string, { steps }: Outline): string[] {
  const headings = readHeadings(root, file).map(({ text }) => text)
  const chapters = steps.map(({ chapter }) => chapter)
  return without(chapters, headings).map(
    (chapter) => `${file} has no heading "${chapter}"; correct it`,
  )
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
