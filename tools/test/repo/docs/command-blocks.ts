/** Parses the commands in a chapter, along with their expected output. */
import { parseConsole } from '../../../src/base/markdown/console.ts'
import { type CodeBlock, parseCodeBlocks } from '../../../src/base/markdown/read.ts'

/** An edit to a file, as a diff without line numbers, or a new file's contents. */
interface FileEdit {
  readonly file: string
  readonly lines: readonly string[]
  readonly isNew?: true
  /** The reader keeps it to the end of the chapter. */
  readonly isKept?: true
}

/** A command and the edits before it. Edits are undone afterward, but new files stay. */
export interface DocCommand {
  readonly changes: readonly FileEdit[]
  readonly command: string
  /**
   * Expected output. A `…` line matches any lines, and an inline `…` matches any text.
   */
  readonly output: readonly string[]
  readonly exitCode: number
  /** The time of the quoted event that its timeline opens at, if not the last one. */
  readonly openAt?: string
  /** The command's line number. */
  readonly line: number
}

/** Commands are in `console` blocks, each marked as run, or as not run with a reason. */
export function parseDocCommands(text: string): DocCommand[] {
  const commands: DocCommand[] = []
  let changes: FileEdit[] = []
  let isUsed = true
  /** The edits that apply to every later command, with the new files among them. */
  const lasting: FileEdit[] = []
  for (const block of parseCodeBlocks(text)) {
    const [, kind, file] = /^(change|add|fix|file): (\S+)$/.exec(block.marker) ?? []
    if (file) {
      const edit: FileEdit = {
        file,
        lines: block.lines,
        ...(kind === 'file' && { isNew: true }),
        ...((kind === 'add' || kind === 'fix') && { isKept: true }),
      }
      changes.push(edit)
      if (kind !== 'change' && (kind !== 'file' || lasting.length > 0))
        lasting.push(edit)
      isUsed = false
      continue
    }
    if (block.language !== 'console') continue
    if (/^not run: ./.test(block.marker)) continue
    const run = /^run(?: exit (?<code>\d+))?(?:, open at (?<time>[\d.]+))?$/.exec(
      block.marker,
    )
    if (!run) {
      throw new Error(
        `line ${block.firstLine - 1}: a console block must be preceded by ` +
          '<!-- run -->, <!-- run exit 1 --> or <!-- not run: why -->',
      )
    }
    const { code = 0, time } = run.groups ?? {}
    for (const command of commandsIn(block, changes, Number(code)))
      commands.push(time ? { ...command, openAt: time } : command)
    changes = [...lasting]
    isUsed = true
  }
  if (!isUsed) throw new Error('the last change is not followed by a command')
  return commands
}

function commandsIn(
  block: CodeBlock,
  changes: readonly FileEdit[],
  exitCode: number,
): DocCommand[] {
  return parseConsole(block.lines).map(({ command, output, offset }) => ({
    // An edit applies to every command in its block, but a new file is written once.
    changes: offset === 0 ? changes : changes.filter(({ isNew }) => !isNew),
    command,
    output,
    exitCode,
    line: block.firstLine + offset,
  }))
}

/** @returns the first expected line that the output doesn't match, or null. */
export function firstMismatch(
  expected: readonly string[],
  output: string,
): string | null {
  const lines = output.trimEnd().split('\n')
  let position = 0
  let canSkip = false
  for (const line of expected) {
    if (line === '…') {
      canSkip = true
      continue
    }
    const pattern = lineToRegExp(line)
    let matchAt = position
    while (
      canSkip &&
      matchAt < lines.length &&
      !pattern.test(lines[matchAt] as string)
    ) {
      matchAt += 1
    }
    if (!pattern.test(lines[matchAt] ?? '\0')) return line
    position = matchAt + 1
    canSkip = false
  }
  if (canSkip || position >= lines.length || expected.length === 0) return null
  return `unexpected extra output: ${lines[position]}`
}

function lineToRegExp(line: string): RegExp {
  // After `line …`, spaces only keep the columns aligned.
  const literals = line
    .trimEnd()
    .split(/…(?: {2,})?/)
    .map(escapeRegExp)
  return new RegExp(`^${literals.join('.*')}\\s*$`)
}

function escapeRegExp(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&')
}
