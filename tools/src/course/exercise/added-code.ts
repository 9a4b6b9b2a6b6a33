/** Finds the helpers and fields that a student has added to the ones we provide. */
import { join } from 'node:path'
import {
  type Declaration,
  fingerprintOf,
  memberName,
  membersUsedBy,
} from '../../base/source/declarations.ts'
import { isWritten } from './editing/bodies.ts'
import { leavesOf } from './editing/parse.ts'
import { readSourceFiles } from './editing/sources.ts'
import { helperOwners, parseSymbol } from './plan.ts'

export interface ExerciseLocation {
  readonly root: string
  readonly part: string
  /** The name on the command line, like `exercises/part1`. */
  readonly exercise: string
  readonly folder: string
}

export interface AddedCode {
  /** The added functions that a method calls, or shares an added field with. */
  readonly helpers: readonly string[]
  /** The student's versions of our methods that those helpers call, and our method doesn't. */
  readonly callees: readonly string[]
  /** The other methods that use the same added fields, of the class or of a reply. */
  readonly sharers: readonly string[]
  /** Whether the method or those helpers use an added field. */
  readonly hasFields: boolean
}

type Code = Pick<Declaration, 'name' | 'text'>

const COMMENT_PATTERN = /\/\/.*|\/\*[\s\S]*?\*\//g
/** A variable or a field that holds a function. */
const FUNCTION_VALUE = /^[^=]*= *(async )?(function\b|(<[^>]*>)?\(|\w+ *=>)/

/** The added code that drops out of use when this method is replaced with ours. */
export function addedCodeUsedBy(
  { root, part, folder }: ExerciseLocation,
  symbol: string,
): AddedCode {
  const studentCode = declarationsIn(folder)
  const solution = declarationsIn(join(root, part))
  const solutionNames = new Set(solution.map(({ name }) => name))
  // An exercise leaves these out, so they are the student's.
  for (const helper of helperOwners(root, part).keys())
    solutionNames.delete(parseSymbol(helper).name)
  const added = studentCode.filter(
    ({ name }) => !solutionNames.has(name.replace('#', '')),
  )
  const reachable = new Set(
    studentCode.filter(({ name }) => name === parseSymbol(symbol).name),
  )
  for (const code of reachable) {
    const users = isField(code) ? added.filter((each) => uses(each, code)) : []
    const sources = isField(code) ? [code, ...initializersOf(code, studentCode)] : [code]
    const used = added.filter((each) => sources.some((source) => uses(source, each)))
    for (const next of [...used, ...users]) reachable.add(next)
  }
  const usedAdditions = [...reachable].filter((code) => added.includes(code))
  const names = usedAdditions.filter(isFunction).map(({ name }) => memberName(name))
  const ours = solution.find(({ name }) => name === parseSymbol(symbol).name)
  const callees = studentCode
    .filter((code) =>
      usedAdditions.some((helper) => membersUsedBy(helper).includes(code.name)),
    )
    .filter((code) => isFunction(code) && isWritten(code.text) && !reachable.has(code))
    .filter((code) => !(ours && uses(ours, code)))
    .filter(
      (code) =>
        !solution.some(
          ({ name, text }) =>
            name === code.name && fingerprintOf(text) === fingerprintOf(code.text),
        ),
    )
  const shared = new Set(usedAdditions.filter(isField))
  for (const code of shared) {
    if (!added.includes(code)) continue
    for (const user of studentCode)
      if (isFunction(user) && uses(user, code)) shared.add(user)
  }
  const sharers = [...shared]
    .filter((code) => !added.includes(code))
    .map(({ name }) => memberName(name))
  const handlers = added.flatMap((field) => handlerOf(field, [...reachable]))
  return {
    sharers: [...sharers.filter((name) => name !== 'constructor'), ...handlers],
    callees: callees.map(({ name }) => memberName(name)),
    helpers: names.filter((name) => name !== 'constructor'),
    hasFields: usedAdditions.some(isField) || handlers.length > 0,
  }
}

/** The RPC handler that fills in an added field of a reply, if this code uses the field. */
function handlerOf({ name }: Declaration, code: readonly Code[]): string[] {
  const [, initial = '', rest, field] = /^(\w)(\w*)Reply\.(\w+)$/.exec(name) ?? []
  const use = new RegExp(`(?<!\\bthis\\.)\\b${field}\\b`)
  const isUsed = field && code.some(({ text }) => /reply/i.test(text) && use.test(text))
  return isUsed ? [initial.toLowerCase() + rest] : []
}

/** Whether nothing calls a private stub, though the student has dealt with a caller of ours. */
export function isUnusedStub(
  { root, part, folder }: ExerciseLocation,
  symbol: string,
): boolean {
  const studentCode = declarationsIn(folder)
  const stubs = studentCode.filter(({ text }) => !isWritten(text))
  const stub = stubs.find(({ name }) => name === parseSymbol(symbol).name)
  if (!stub?.text.trimStart().startsWith('private ')) return false
  const isFinishedCaller = (code: Code): boolean =>
    membersUsedBy(code).includes(stub.name) &&
    !stubs.some(({ name }) => name === code.name)
  return (
    !studentCode.some((code) => membersUsedBy(code).includes(stub.name)) &&
    declarationsIn(join(root, part)).some(isFinishedCaller)
  )
}

function declarationsIn(folder: string): Declaration[] {
  return readSourceFiles(folder)
    .flatMap(({ file, text }) => leavesOf(text, file))
    .map((each) => ({ ...each, text: each.text.replaceAll(COMMENT_PATTERN, '') }))
}

function isFunction({ bodyStart, text }: Declaration): boolean {
  return bodyStart !== null || FUNCTION_VALUE.test(text)
}

function isField(declaration: Declaration): boolean {
  return declaration.name.includes('.') && !isFunction(declaration)
}

/** The lines of constructors that mention a field. They may hand it a callback. */
function initializersOf(field: Declaration, all: readonly Declaration[]): Code[] {
  return all
    .filter(({ name }) => memberName(name) === 'constructor')
    .flatMap(({ name, text }) => text.split('\n').map((line) => ({ name, text: line })))
    .filter((line) => uses(line, field))
}

function uses(code: Code, target: Declaration): boolean {
  const { name } = target
  if (!name.includes('.'))
    return code.text.match(/(?<![.\w$])[\w$]+/g)?.includes(name) ?? false
  if (membersUsedBy(code).includes(name)) return true
  const calls = code.text.match(/(?<=(?<!\bthis)\.)[\w$]+(?=\()/g)
  return isFunction(target) && (calls?.includes(memberName(name)) ?? false)
}
