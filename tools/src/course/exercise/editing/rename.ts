/** Renames declarations, so that a student's code and ours can share a file. */

import {
  type Binding,
  findBindings,
  renameEdits,
} from '../../../base/source/bindings.ts'
import {
  allDeclarations,
  type Block,
  type Declaration,
  leavesByName,
  memberName,
  printBlock,
} from '../../../base/source/declarations.ts'
import { nameOf } from '../../../base/source/syntax-tree.ts'
import { type TextEdit, withEdits } from '../../../base/source/text.ts'
import { importedNames } from './imports.ts'
import { findMemberUses, type MemberUse } from './member-uses.ts'
import { blockOf, leavesOf } from './parse.ts'

/** New names without their class, by old names like `ConsensusModule.electionTimer`. */
export type Renames = ReadonlyMap<string, string>

/** Renames top-level declarations and members, along with their uses. */
export function rename(text: string, file: string, renames: Renames): string {
  if (renames.size === 0) return text
  const { declared } = findBindings(text, file)
  // Inside a class, its name is a second binding with the same declaration.
  const topLevel = new Set(
    declared.filter(({ depth }) => depth === 0).map(({ uses }) => uses[0]?.offset),
  )
  const variables = declared.filter(({ uses }) => topLevel.has(uses[0]?.offset))
  const renamed = withRenames(text, variableEdits(variables, renames))
  // In a second pass, since `{ limit } = other` can name both a variable and a member.
  const memberRenames = new Map(
    [...renames].map(([name, to]) => [
      name.replace(/^[^.]+(?=\.)/, (owner) => renames.get(owner) ?? owner),
      to,
    ]),
  )
  return withRenames(
    renamed,
    findMemberUses(renamed, file).flatMap((use) =>
      memberEdits(renamed, use, memberRenames),
    ),
  )
}

/**
 * Adds a suffix to a function's variables that its new signature declares as parameters.
 * @returns the function's body, and the variables' old names.
 */
export function renameRedeclared(
  { name, text, bodyStart }: Declaration,
  signature: string,
  suffix: string,
): { body: string; names: string[] } {
  const [open, close, bodyDepth] = name.includes('.')
    ? ['class A {', '\n}', 2]
    : ['', '', 1]
  const bindingsIn = (code: string) => findBindings(open + code + close, 'a.ts').declared
  const parameters = bindingsIn(`${signature}{}`).filter(
    ({ isMember, depth }) => !isMember && depth === undefined,
  )
  const renames = new Map(parameters.map((each) => [each.name, each.name + suffix]))
  const clashes = bindingsIn(text).filter(
    (each) => each.depth === bodyDepth && renames.has(each.name),
  )
  const renamed = withRenames(open + text, variableEdits(clashes, renames))
  return {
    body: renamed.slice(open.length + (bodyStart ?? 0)),
    names: clashes.map((each) => each.name),
  }
}

function variableEdits(variables: readonly Binding[], renames: Renames): TextEdit[] {
  return variables.flatMap((variable) => {
    const to = renames.get(variable.name)
    return to === undefined ? [] : renameEdits(variable, to)
  })
}

function memberEdits(
  text: string,
  { name, node, parent }: MemberUse,
  renames: Renames,
): TextEdit[] {
  const to = renames.get(name)
  if (to === undefined) return []
  const { start, end } = node
  const user = parent.node
  if (user.type === 'Property') {
    if (to.startsWith('#'))
      return privateDestructuring(text, { name, node, parent }, renames)
    return [{ start, end, text: user.shorthand ? `${to}: ${memberName(name)}` : to }]
  }
  if (!to.startsWith('#') || !('key' in user)) return [{ start, end, text: to }]
  const modifiers = text.slice(user.start, start).replace(/^private /, '')
  return [{ start: user.start, end, text: modifiers + to }]
}

/** A pattern can't name a #private member, so `{ a } = this` gets `{ a: this.#a }`. */
function privateDestructuring(
  text: string,
  { name, parent }: MemberUse,
  renames: Renames,
): TextEdit[] {
  const declarator = parent.parent?.parent?.node
  if (declarator?.type !== 'VariableDeclarator') return []
  const { id, init } = declarator
  if (id.type !== 'ObjectPattern' || !init) return []
  const { start, end } = init
  const owner = name.slice(0, -memberName(name).length)
  const fields = id.properties
    .flatMap((each) => (each.type === 'Property' && nameOf(each.key)) || [])
    .map((key) => `${key}: ${text.slice(start, end)}.${renames.get(owner + key) ?? key}`)
  return [{ start, end, text: `{ ${fields.join(', ')} }` }]
}

/** A shorthand is both a key and a value, so edits with the same start count once. */
export function withRenames(text: string, edits: readonly TextEdit[]): string {
  return withEdits(text, [...new Map(edits.map((edit) => [edit.start, edit])).values()])
}

/**
 * New names for what a student has added, if our later version has added the same name.
 * @param isOurs whether we gave the student this declaration, though `before` lacks it.
 */
export function findCollisions(
  { own, before, after }: Readonly<Record<'own' | 'before' | 'after', Block>>,
  isOurs: (declaration: Declaration) => boolean,
  suffix: string,
): Renames {
  const named = (block: Block, name: string) =>
    allDeclarations(block).filter((each) => each.name === name)
  const imported = importedNames(after.head, 'a.ts')
  const collides = ({ name, fingerprint }: Declaration): boolean => {
    const ours = named(after, name).map((each) => each.fingerprint)
    return imported.includes(name) || (ours.length > 0 && !ours.includes(fingerprint))
  }
  return new Map(
    allDeclarations(own)
      .filter(
        (each) =>
          named(before, each.name).length === 0 && !isOurs(each) && collides(each),
      )
      .map(({ name }) => [name, memberName(name) + suffix]),
  )
}

/** Our version of a file, adapted to the members that a student has made `#private`. */
export function withPrivateNames(
  solution: string,
  student: string,
  file: string,
): string {
  if (!student.includes('this.#')) return solution
  const own = leavesByName(student, file)
  const renames = leavesOf(solution, file)
    .filter(({ name }) => !own.has(name) && own.has(name.replace('.', '.#')))
    .map(({ name }) => [name, `#${memberName(name)}`] as const)
  return rename(solution, file, new Map(renames))
}

/**
 * A student's file, in which the members that are public in `solution` are public too.
 * Fingerprints ignore that difference, but the solution's other files rely on it.
 */
export function withPublicMembers(
  student: string,
  solution: string,
  file: string,
): string {
  const isPrivate = ({ text }: Declaration) => text.startsWith('private ')
  const publicNames = new Set(
    leavesOf(solution, file)
      .filter((leaf) => !isPrivate(leaf))
      .map(({ name }) => name),
  )
  const ownNames = leavesOf(student, file).map(({ name }) => name)
  const renames = ownNames.flatMap((name): [string, string][] => {
    const plain = name.replace('.#', '.')
    const isHidden = publicNames.has(plain) && !ownNames.includes(plain)
    return isHidden ? [[name, memberName(plain)]] : []
  })
  const publish = (block: Block): Block => ({
    ...block,
    members: block.members.map((member) => {
      if (member.block) return { ...member, text: printBlock(publish(member.block)) }
      if (!publicNames.has(member.name)) return member
      return { ...member, text: member.text.replace(/^private /, '') }
    }),
  })
  return printBlock(publish(blockOf(rename(student, file, new Map(renames)), file)))
}
