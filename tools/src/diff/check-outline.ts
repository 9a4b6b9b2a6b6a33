/** Checks an outline against the code and the chapter, for `npm run check`. */
import type { Change } from './changes.ts'
import { readChapterPassages } from './chapter.ts'
import { compareParts } from './compare.ts'
import { readHeadings } from './links.ts'
import { GROUPED_FILES, listFiles, listSymbols, type Outline } from './outlines.ts'
import { findSyntaxErrors, groupByIdea } from './steps.ts'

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
  const inSteps = steps.flatMap(({ changes, pointers }) => [
    ...changes.flatMap(describeChange),
    ...pointers.map(describe),
  ])
  const listed = outline.steps.flatMap(({ symbols }) => listSymbols(symbols))
  const inNoStep = other.flatMap(describeChange)
  const listedAsOther = listSymbols(outline.other ?? {}).map(describe)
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
    ...checkHeadings(root, `docs/${to}.md`, outline),
  ].map((problem) => `${to}: ${problem} in tools/src/diff/outlines.ts`)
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
