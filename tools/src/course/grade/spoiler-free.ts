/** Writes a copy of a chapter that doesn't give away the solution. */
import { readFileSync } from 'node:fs'
import { dirname, join, posix } from 'node:path'
import { writeFileAtomic } from '../../base/cli/files/atomic-write.ts'
import { relativePath } from '../../base/cli/platform.ts'
import {
  type CodeBlock,
  parseCodeBlocks,
  parseHeadings,
  parseLinks,
} from '../../base/markdown/read.ts'
import { bodyTexts } from '../exercise/editing/bodies.ts'
import {
  helperSymbols,
  methodsOf,
  parseSymbol,
  partsWithExercise,
  readPlan,
  shortName,
} from '../exercise/plan.ts'

const PREFACE =
  '> This copy hides the solution; `…` marks an omitted expression. ' +
  'The commands run the finished part. Pass your exercise instead to run your own code.'
const HIDDEN_EXPERIMENT =
  '*This experiment and its output are left out because it edits the finished code. ' +
  'Try it in the full chapter later.*'

interface ChapterPaths {
  readonly root: string
  /** The exercise's folder. */
  readonly folder: string
  readonly outDir: string
}

/** @returns the copy's path and the heading's line, like `…/part1.md:279`. */
export async function writeSpoilerFreeChapter(
  { root, folder, outDir }: ChapterPaths,
  part: string,
  heading: string,
): Promise<string> {
  const docsDir = join(root, 'docs')
  const file = join(outDir, `${part}.md`)
  const text = readFileSync(join(docsDir, `${part}.md`), 'utf8')
  const exercisePath = toLink(relativePath(root, folder))
  const redacted = hideSolutionQuotes(
    hideSolutionBlocks(text, exerciseMethods(root)),
    readSolution(root, part),
  )
    .replace('\n', `\n\n${PREFACE}\n`)
    // Captions link to lines of the solution.
    .replaceAll(/^ *<sub>.*<\/sub>\n\n/gm, '')
    // The part's sources are the solution, so link to the student's files instead.
    .replaceAll(`](../${part}/src/`, `](../${exercisePath}/src/`)
    .replaceAll(`[\`${part}/src/`, '[`src/')
  await writeFileAtomic(file, [
    rebaseLinks(redacted, relativePath(dirname(file), docsDir)),
  ])
  const line = parseHeadings(redacted).find((each) => each.text === heading)?.line ?? 1
  return `${relativePath(root, file)}:${line}`
}

/**
 * Hides excerpts of these methods, and all experiments: their diffs show code too, and
 * their output would be wrong for the unedited code.
 */
export function hideSolutionBlocks(text: string, methods: ReadonlySet<string>): string {
  const lines = text.split('\n')
  const replacements = new Map<CodeBlock, string[]>()
  let isInExperiment = false
  for (const block of parseCodeBlocks(text)) {
    const [kind, target = ''] = block.marker.split(': ')
    const [symbol = ''] = target.split(' ')
    if (kind === 'change' || (isInExperiment && block.language === 'console')) {
      replacements.set(block, isInExperiment ? [] : [HIDDEN_EXPERIMENT])
      isInExperiment = kind === 'change'
    } else if (kind === 'excerpt' && methods.has(symbol)) {
      replacements.set(block, [
        `*The code of \`${shortName(symbol)}\` is hidden because you'll write it yourself.*`,
      ])
    }
  }
  // From the end, so that the positions of earlier blocks stay valid.
  for (const [block, replacement] of [...replacements].reverse()) {
    const indented = replacement.map((line) => block.indentation + line)
    // Including the comment above it, and both fences.
    lines.splice(block.firstLine - 3, block.lines.length + 3, ...indented)
  }
  return lines.join('\n')
}

/** Hides inline expressions that are quoted from the solution, but keeps plain names. */
function hideSolutionQuotes(text: string, solution: string): string {
  return text.replaceAll(/`([^`\n]+)`/g, (quote, code: string) =>
    /\S \S+ \S/.test(code) && solution.includes(code) ? '`…`' : quote,
  )
}

/** The bodies of all methods that a part's exercise assigns. */
function readSolution(root: string, part: string): string {
  const symbols = solutionSymbols(root, part).map(parseSymbol)
  const bodies = [...new Set(symbols.map(({ file }) => file))].flatMap((file) => {
    const bodiesByName = bodyTexts(readFileSync(join(root, part, file), 'utf8'), file)
    return symbols.map(({ name }) => bodiesByName.get(name) ?? '')
  })
  return bodies.join('\n')
}

/** In the format of excerpt markers: `part1/src/raft.ts#ConsensusModule.requestVote`. */
function exerciseMethods(root: string): Set<string> {
  return new Set(
    partsWithExercise(root).flatMap((part) =>
      solutionSymbols(root, part).map((symbol) => `${part}/${symbol}`),
    ),
  )
}

function solutionSymbols(root: string, part: string): string[] {
  return methodsOf(readPlan(root, part)).flatMap((method) => [
    method.symbol,
    ...helperSymbols(method),
  ])
}

/** A space would end a Markdown link. */
function toLink(path: string): string {
  return encodeURI(path)
}

/** Rewrites relative links so that they work from another folder. */
function rebaseLinks(text: string, docsDir: string): string {
  const targets = new Set(parseLinks(text).map(({ target }) => target))
  const fileLinks = [...targets].filter((target) => !/^(\w+:|#)/.test(target))
  return fileLinks.reduce((result, target) => {
    const rebased = posix.join(toLink(docsDir), target)
    return result
      .replaceAll(`](${target})`, `](${rebased})`)
      .replaceAll(`"${target}"`, `"${rebased}"`)
  }, text)
}
