/** Finds the `./dotest.sh` examples in a Markdown page that may have a timeline. */
import { createHash } from 'node:crypto'
import {
  type DocCommand,
  parseDocCommands,
} from '../../tools/test/repo/docs/command-blocks.ts'

export interface Example {
  /** The folder of its timeline on the site. Identical examples share one. */
  readonly path: string
  readonly part: string
  readonly command: string
  readonly changes: DocCommand['changes']
  readonly exitCode: number
  /** The seed that stands in for a `--seeds` search, if there is one. */
  readonly seed: number | null
  readonly line: number
  /** The URL fragment that opens the timeline at the event that the text discusses. */
  readonly fragment: string
}

/** Captures the command without any pipeline after it, the part, and the pattern. */
const DOTEST_PATTERN =
  /^((?:RAFT_\w+=\w+ )*\.\/dotest\.sh (part\d+)(?: '([^']+)')?(?: [\w-]+)*)(?: \|.*)?$/
const SEEDS_OPTION = / --seeds \d+/
/** A chapter says how to undo every edit that it describes. */
const UNDO_COMMAND = /git\s+restore/
const INTERACTIVE_OPTION = / --(watch|inspect-brk|help)/

/** The examples in `run` blocks, each with the edits that precede it. */
export function blockExamples(markdown: string): Example[] {
  return parseDocCommands(markdown).flatMap((step) => toExample(step) ?? [])
}

/**
 * The example in a code span, which must pass on the unmodified code. Null if the text may
 * mean another run: the result of a search, or of an edit that it describes in prose. Only
 * a `run` block can say what happens then.
 */
export function inlineExample(
  command: string,
  markdown: string,
  line: number,
): Example | null {
  const example = toExample({ command, line, changes: [], output: [], exitCode: 0 })
  if (!example || SEEDS_OPTION.test(command)) return null
  return UNDO_COMMAND.test(passageAt(markdown, line)) ? null : example
}

/** The paragraph that a line is in, or the whole list item. */
function passageAt(markdown: string, line: number): string {
  let lastLine = 0
  const passages = markdown.split(/(?<=\n\r?\n)(?=\S)|(?<=\n)(?=\d+\. |- )/)
  for (const passage of passages) {
    lastLine += passage.split('\n').length - 1
    if (line <= lastLine) return passage
  }
  return passages.at(-1) ?? ''
}

export function allExamples(markdown: string): Example[] {
  const spans = markdown.matchAll(/`((?:RAFT_\w+=\w+\s+)*\.\/dotest\.sh[^`]*)`/g)
  const inline = [...spans].flatMap(({ 1: code = '', index }) => {
    const line = markdown.slice(0, index).split('\n').length
    return inlineExample(code.replace(/\s*\n\s*/g, ' '), markdown, line) ?? []
  })
  return [...blockExamples(markdown), ...inline]
}

function toExample(step: DocCommand): Example | null {
  const { changes, exitCode, line } = step
  const [, rawCommand, part, pattern = ''] = DOTEST_PATTERN.exec(step.command) ?? []
  if (!rawCommand || !part || exitCode > 1 || INTERACTIVE_OPTION.test(rawCommand))
    return null
  // A whole part that passes writes no log, and an all-caps pattern is a placeholder.
  if (exitCode === 0 && !/[a-z]/.test(pattern)) return null
  const seed = SEEDS_OPTION.test(rawCommand) ? representativeSeed(step) : null
  const seeded =
    seed === null ? rawCommand : rawCommand.replace(SEEDS_OPTION, ` --seed ${seed}`)
  const command = seeded.replace(/ --(no-open|verbose|seed 1)\b/g, '')
  const identity = JSON.stringify([command, changes, exitCode])
  const hash = createHash('sha256').update(identity).digest('hex').slice(0, 8)
  const words = pattern.toLowerCase().match(/[a-z0-9]+/g) ?? []
  const path = `timelines/${[part, ...words.slice(0, 8), hash].join('-')}`
  return {
    path,
    part,
    command,
    changes,
    exitCode,
    seed,
    line,
    fragment: fragmentOf(step),
  }
}

/** A failing run opens at its failure, and one without quoted events on its summary. */
function fragmentOf({ output, openAt, exitCode, line }: DocCommand): string {
  const times = output.flatMap((text) => /^ *(\d+\.\d{3}) {2}/.exec(text)?.[1] ?? [])
  if (openAt && !times.includes(openAt))
    throw new Error(
      `line ${line}: "open at ${openAt}" must name an event that the block quotes`,
    )
  const time = openAt ?? (exitCode === 0 ? times.at(-1) : undefined)
  return time ? `#at=${time}` : ''
}

/** Avoids repeating a search whose result the page already shows. */
function representativeSeed({ exitCode, output }: DocCommand): number | null {
  if (exitCode === 0) return 1
  const seed = /^Seed (\d+) is the first/m.exec(output.join('\n'))?.[1]
  return seed === undefined ? null : Number(seed)
}
