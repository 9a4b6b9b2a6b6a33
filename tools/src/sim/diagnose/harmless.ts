/**
 * Recognizes code that can't be why a test fails: it only feeds a log message, or nothing
 * refers to the function that it is in. Without types, members are matched by name.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Node } from 'oxc-parser'
import { filesInSrc, isScript } from '../../base/parts/imports.ts'
import {
  isAwait,
  isDeclaration,
  isFunction,
  isRelativeImport,
  nameOf,
  type Visit,
  walk,
} from '../../base/source/syntax-tree.ts'

export interface ParsedSources {
  visitsOf(file: string): readonly Visit[]
  isHarmless(visit: Visit): boolean
}

/** What only the tests refer to. */
const TESTED_NAMES = ['digest', 'isArriving', 'isSending', 'submit']
/** What only the server program refers to. */
const SERVED_NAMES = 'gauge handOver rewrite successor suggestId whenTaken'.split(' ')

const LOGGER = /^[#_]?(console|logger)$/
const LOG_FUNCTION = /^#?(trace(State|Entries)?|noteChange|d?log|debug)$/

/** Parses files on demand, since most code has no escape to check. */
export function parseSources(
  folder: string,
  simulated: readonly string[],
  entryPoints: readonly string[],
): ParsedSources {
  const parsed = new Map<string, Visit[]>()
  const visitsOf = (file: string): Visit[] => {
    const visits =
      parsed.get(file) ?? walk(readFileSync(join(folder, file), 'utf8'), file)
    parsed.set(file, visits)
    return visits
  }
  let check: ParsedSources['isHarmless'] | undefined
  const isHarmless = (visit: Visit): boolean => {
    check ??= harmlessCodeIn(
      simulated.flatMap(visitsOf),
      filesInSrc(folder).filter(isScript).flatMap(visitsOf),
      [...TESTED_NAMES, ...SERVED_NAMES, ...entryPoints],
    )
    return check(visit)
  }
  return { visitsOf, isHarmless }
}

function harmlessCodeIn(
  simulated: readonly Visit[],
  all: readonly Visit[],
  entryPoints: readonly string[],
): (visit: Visit) => boolean {
  const mentions = new Map<string | null, Visit[]>()
  for (const visit of all) {
    const { node } = visit
    const name = node.type === 'Literal' ? String(node.value) : nameOf(node)
    if (name && !mentions.get(name)?.push(visit)) mentions.set(name, [visit])
  }
  // Each definition that isn't known to be used yet, with the references to it.
  const unused = new Map<Visit | null, Visit[]>()
  for (const id of simulated.filter(namesDefinition)) {
    const name = nameOf(id.node) ?? ''
    if (entryPoints.includes(name)) continue
    const refersTo = isDeclaration(id) ? refersToVariable : refersToMember
    const references = mentions.get(name)?.filter((each) => refersTo(each, id, mentions))
    unused.set(id.parent, references ?? [])
  }
  // Even in a log message, `await` suspends the method around it.
  const isHarmless = (visit: Visit): boolean =>
    pathTo(visit).some(
      (outer) => unused.has(outer) || (isLogArgument(outer) && !isAwait(visit.node)),
    )
  for (let size = 0; size !== unused.size; ) {
    size = unused.size
    for (const [definition, references] of unused)
      if (!references.every(isHarmless)) unused.delete(definition)
  }
  return isHarmless
}

/** The node and its ancestors, ending with the file. */
function pathTo(visit: Visit | null): Visit[] {
  return visit ? [visit, ...pathTo(visit.parent)] : []
}

function isLogArgument({ node, parent }: Visit): boolean {
  if (parent?.node.type !== 'CallExpression' || parent.node.callee === node) return false
  const names = namesInChain(parent.node.callee)
  return names.some((name) => LOGGER.test(name)) || LOG_FUNCTION.test(names.join('.'))
}

/** For `this.logger.child(…).info`, these are logger, child and info. */
function namesInChain(node: Node): string[] {
  if (node.type === 'ThisExpression') return []
  if (node.type === 'CallExpression') return namesInChain(node.callee)
  if (node.type !== 'MemberExpression') return [nameOf(node) ?? '']
  return [node.object, node.property].flatMap(namesInChain)
}

/** Whether this is the name of a function, class or method, and the only way to reach it. */
function namesDefinition({ node, parent }: Visit): boolean {
  const owner = parent?.node
  if (!nameOf(node)) return false
  switch (owner?.type) {
    case 'FunctionDeclaration':
    case 'ClassDeclaration':
      return (
        owner.id === node && parent?.parent?.node.type !== 'ExportDefaultDeclaration'
      )
    case 'VariableDeclarator':
      return isFunction(owner.init)
    case 'MethodDefinition':
    case 'PropertyDefinition':
      return isFunction(owner.value) && !owner.computed && nameOf(node) !== 'constructor'
    default:
      return false
  }
}

type Mentions = ReadonlyMap<string | null, readonly Visit[]>

function refersToMember(mention: Visit, id: Visit): boolean {
  const { node, parent } = mention
  const isSameFile = pathTo(mention).at(-1) === pathTo(id).at(-1)
  const isPrivate = Reflect.get(id.parent?.node ?? {}, 'accessibility') === 'private'
  if (isPrivate && !isSameFile) return false
  if (node.type === 'Literal' || parent?.parent?.node.type === 'ObjectPattern')
    return true
  if (parent?.node.type !== 'MemberExpression' || parent.node.object === node)
    return false
  // `this.clock.now()` is no call to a private `now`.
  return !isPrivate || parent.node.object.type !== 'MemberExpression'
}

function refersToVariable(mention: Visit, id: Visit, mentions: Mentions): boolean {
  const { node, parent } = mention
  const owner = parent?.node
  if (!owner || node.type === 'Literal' || isDeclaration(mention)) return false
  // We don't follow a function to its new name.
  if (owner.type === 'ImportSpecifier')
    return isRelativeImport(mention) && nameOf(owner.local) !== nameOf(node)
  if (owner.type === 'ExportSpecifier') return nameOf(owner.exported) !== nameOf(node)
  if ('key' in owner && owner.key === node) return false
  // In `utils.sleep`, the import is `utils`.
  const variable = owner.type === 'MemberExpression' ? owner.object : node
  const declarations = mentions.get(nameOf(variable))?.filter(isDeclaration) ?? []
  const [nearest] = pathTo(mention).flatMap((outer) =>
    declarations.filter((each) => scopeOf(each) === outer),
  )
  if (!nearest) return false
  return (
    isRelativeImport(nearest) || (variable === node && scopeOf(nearest) === scopeOf(id))
  )
}

function scopeOf(declaration: Visit): Visit | undefined {
  // A function's own name belongs to the scope around it.
  return pathTo(declaration).find(({ node }) =>
    'params' in node
      ? Reflect.get(node, 'id') !== declaration.node
      : /^(Program|BlockStatement|For)/.test(node.type),
  )
}
