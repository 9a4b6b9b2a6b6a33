/** Writes a copy of a chapter that doesn't give away the solution. */
import { readFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { writeWhole } from '../cli/whole.ts'
import { bodyTexts } from '../exercise/bodies.ts'
import { partsWithExercise, placeOf, readPlan, shortName } from '../exercise/plan.ts'
import { blocksOf, headingsOf, linksOf } from '../markdown/read.ts'

const PREFACE =
  '> This copy hides the solution; `…` marks an omitted expression. ' +
  'The commands run the finished part. Pass your exercise instead to run your own code.'

interface Places {
  readonly root: string
  /** The exercise's folder. */
  readonly folder: string
  readonly outDir: string
}

/** @returns the copy's path and the heading's line, like `…/part1.md:279`. */
export async function writeWithoutCode(
  { root, folder, outDir }: Places,
  part: string,
  heading: string,
): Promise<string> {
  const docs = join(root, 'docs')
  const file = join(outDir, `${part}.md`)
  const text = readFileSync(join(docs, `${part}.md`), 'utf8')
  const own = relative(root, folder).replaceAll('\\', '/')
  const bare = withoutQuotes(withoutCode(text, methodsIn(root)), solutionOf(root, part))
    .replace('\n', `\n\n${PREFACE}\n`)
    // The part's sources are the solution, so link to the student's files instead.
    .replaceAll(`](../${part}/src/`, `](../${own}/src/`)
    .replaceAll(`[\`${part}/src/`, '[`src/')
  await writeWhole(file, [withLinksFrom(bare, relative(dirname(file), docs))])
  const line = headingsOf(bare).find((each) => each.text === heading)?.line ?? 1
  return `${relative(root, file)}:${line}`
}

/** Hides excerpts of these methods, and all experiments, whose diffs also show code. */
export function withoutCode(text: string, methods: ReadonlySet<string>): string {
  const lines = text.split('\n')
  // From the end, so that the positions of earlier blocks stay valid.
  for (const block of blocksOf(text).toReversed()) {
    const { marker, firstLine, indentation } = block
    const [kind, address = ''] = marker.split(': ')
    const [symbol = ''] = address.split(' ')
    const isHidden = kind === 'change' || (kind === 'excerpt' && methods.has(symbol))
    if (!isHidden) continue
    const instead =
      kind === 'change'
        ? '*This experiment is left out because it edits the finished code. Try it in the full chapter later.*'
        : `*The code of \`${shortName(symbol)}\` is hidden because you'll write it yourself.*`
    // Including the comment above it, and both fences.
    const length = block.lines.length + 3
    lines.splice(firstLine - 3, length, `${indentation}${instead}`)
  }
  return lines.join('\n')
}

/** Hides inline expressions that are quoted from the solution, but keeps plain names. */
function withoutQuotes(text: string, solution: string): string {
  return text.replaceAll(/`([^`\n]+)`/g, (quote, code: string) =>
    /\S \S+ \S/.test(code) && solution.includes(code) ? '`…`' : quote,
  )
}

/** The bodies of all methods that a part's exercise asks for. */
function solutionOf(root: string, part: string): string {
  const { stages } = readPlan(root, part)
  const places = stages.flatMap(({ write }) =>
    write.map(({ symbol }) => placeOf(symbol)),
  )
  const bodies = [...new Set(places.map(({ file }) => file))].flatMap((file) => {
    const all = bodyTexts(readFileSync(join(root, part, file), 'utf8'), file)
    return places.map(({ name }) => all.get(name) ?? '')
  })
  return bodies.join('\n')
}

/** In the format of excerpt markers: `part1/src/raft.ts#ConsensusModule.requestVote`. */
function methodsIn(root: string): Set<string> {
  return new Set(
    partsWithExercise(root).flatMap((part) =>
      readPlan(root, part).stages.flatMap(({ write }) =>
        write.map(({ symbol }) => {
          const { file, name } = placeOf(symbol)
          return `${part}/${file}#${name}`
        }),
      ),
    ),
  )
}

/** Rewrites relative links so that they work from another folder. */
function withLinksFrom(text: string, docs: string): string {
  const targets = new Set(linksOf(text).map(({ target }) => target))
  const inFiles = [...targets].filter((target) => !/^(\w+:|#)/.test(target))
  return inFiles.reduce((soFar, target) => {
    const led = join(docs, target).replaceAll('\\', '/')
    return soFar
      .replaceAll(`](${target})`, `](${led})`)
      .replaceAll(`"${target}"`, `"${led}"`)
  }, text)
}
