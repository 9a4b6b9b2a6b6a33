/** Marks the places in a student's code that the next part needs something from. */
import { structuredPatch } from 'diff'
import {
  type Declaration,
  fingerprintOf,
  memberName,
} from '../../../base/source/declarations.ts'
import { commentLines, isWritten, notYetStatement } from '../editing/bodies.ts'
import { renameRedeclared } from '../editing/rename.ts'

/** The names of the two parts, like `part1` and `part2`. */
export interface PartPair {
  readonly from: string
  readonly to: string
}

/** One declaration in the student's folder, in the two parts, and in the new exercise. */
export interface DeclarationVersions {
  readonly own: Declaration
  readonly before: Declaration
  readonly after: Declaration
  readonly exercise: Declaration
}

const STUDENT_HEADING = '// Your version from'
const OLD_HEADING_PATTERN =
  /\n *\/\/ ((Your|The tutorial's) version from|As you wrote it).*/g
const UPDATE_NOTE = 'update your version'
/** The compiler doesn't narrow types in unreachable code. */
const NARROWING_NOTE =
  '// Until you do, the throw can cause false type errors in the code below it.'

function todo({ to }: Pick<PartPair, 'to'>, text: string): string {
  return `// TODO(${to}): ${text}`
}

export function withTodoAbove(
  code: string,
  line: number,
  parts: Pick<PartPair, 'to'>,
  text: string,
): string {
  const lines = code.split('\n')
  const indentation = /^\s*/.exec(lines[line - 1] ?? '')?.[0] ?? ''
  return lines.toSpliced(line - 1, 0, indentation + todo(parts, text)).join('\n')
}

/** For a student's name that the later part uses too. */
export function suffixFor({ from }: PartPair): string {
  return `FromPart${/\d+/.exec(from)?.[0] ?? ''}`
}

export function withoutTodos(code: string): string {
  return code.replaceAll(/\n *\/\/ TODO\(part\d+\): .*/g, '')
}

/** Whether a method still has the throw that asks for an update. */
export function needsUpdate(body: string): boolean {
  return !isWritten(body) && body.includes(`(${UPDATE_NOTE})`)
}

/** Whether a stub has a student's code from an earlier part below it. */
export function hasOwnCode(stub: string): boolean {
  return stub.includes(STUDENT_HEADING)
}

/** A stub, followed by our solution from the earlier part as a starting point. */
export function withStartingPoint(
  { before, exercise }: DeclarationVersions,
  parts: PartPair,
): string {
  const lines = [
    todo(parts, 'extend the code below, then delete the throw.'),
    NARROWING_NOTE,
    ...stubOf(exercise),
    `// The tutorial's version from ${parts.from}:`,
  ]
  return withBody(newSignature(before, exercise), lines, before, parts)
}

/**
 * The student's declaration, with what the later part needs from it. That is the stub's
 * text if the exercise assigns it again, and otherwise the change that we made to ours.
 *
 * @param reasons why we made that change.
 */
export function withMark(
  versions: DeclarationVersions,
  parts: PartPair,
  reasons: readonly string[] = [],
): string {
  const { own, before, after, exercise } = versions
  const isStub = !isWritten(exercise.text)
  const todoLines = isStub
    ? stubOf(exercise)
    : [
        ...reasons.flatMap((why) => commentLines(why, `${indentationOf(own)}  `)),
        ...diffComments(before, after),
        notYetStatement(memberName(own.name), UPDATE_NOTE),
      ]
  const instruction = isStub ? 'extend your version' : 'make this change in your version'
  if (own.bodyStart === null) {
    const comments = todoLines.filter((line) => line.startsWith('//'))
    const lines = [todo(parts, `${instruction}.`), ...comments, own.text]
    return lines.join(`\n${indentationOf(exercise)}`)
  }
  const hasNewSignature =
    fingerprintOf(signatureOf(before)) !== fingerprintOf(signatureOf(after))
  const lines = [
    todo(parts, `${instruction}, then delete the throw.`),
    NARROWING_NOTE,
    ...todoLines,
    `${STUDENT_HEADING} ${parts.from}:`,
  ]
  const signature = hasNewSignature ? newSignature(own, exercise) : signatureOf(own)
  return withBody(signature, lines, own, parts)
}

/** Keeps the old body's `async`, without which an `await` would be a syntax error. */
function newSignature(own: Declaration, exercise: Declaration): string {
  const signature = signatureOf(exercise)
  const asyncPattern = /^(\w+ )*async /
  if (!asyncPattern.test(own.text) || asyncPattern.test(signature)) return signature
  return signature.replace(/^((export|private|static) )*/, '$&async ')
}

/** The lines of a stub from its comment to its throw, without indentation. */
function stubOf({ text }: Declaration): string[] {
  const lines = text.split('\n').map((line) => line.trim())
  const end = lines.findIndex((line) => !isWritten(line))
  const start = lines.slice(0, end).findLastIndex((line) => !line.startsWith('//')) + 1
  return lines.slice(start, end + 1)
}

function diffComments(before: Declaration, after: Declaration): string[] {
  const indentation = new RegExp(`^${indentationOf(after)}`, 'gm')
  const [from = '', to = ''] = [before, after].map(
    ({ text }) => `${text.replaceAll(indentation, '')}\n`,
  )
  const { hunks } = structuredPatch('', '', from, to, '', '', { context: 1 })
  return hunks
    .flatMap(({ lines }, i) => (i === 0 ? lines : ['   …', ...lines]))
    .map((line) => `// ${line}`.trimEnd())
}

function withBody(
  signature: string,
  lines: readonly string[],
  declaration: Declaration,
  parts: PartPair,
): string {
  const indentation = `\n${indentationOf(declaration)}  `
  const suffix = suffixFor(parts)
  const renamed = renameRedeclared(declaration, signature, suffix)
  const notes = renamed.names.map((name) =>
    todo(parts, `use the new parameter ${name} instead of ${name}${suffix}.`),
  )
  const body = renamed.body.slice(1).replaceAll(OLD_HEADING_PATTERN, '')
  const rest = body.startsWith('\n') ? body : indentation + body.trimStart()
  return `${signature}{${[...lines, ...notes].map((line) => indentation + line).join('')}${rest}`
}

function signatureOf({ text, bodyStart }: Declaration): string {
  return text.slice(0, bodyStart ?? 0)
}

function indentationOf({ lead }: Declaration): string {
  return /[ \t]*$/.exec(lead)?.[0] ?? ''
}
