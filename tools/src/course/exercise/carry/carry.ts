/** Merges a student's version of a file into the next part's exercise. */

import {
  type Block,
  type Declaration,
  isUnnamed,
  leafDeclarations,
  memberName,
  membersUsedBy,
  printBlock,
} from '../../../base/source/declarations.ts'
import { isWritten } from '../editing/bodies.ts'
import { type IsGone, importedNames, withOwnImports } from '../editing/imports.ts'
import { blockOf } from '../editing/parse.ts'
import {
  findCollisions,
  rename,
  withPrivateNames,
  withPublicMembers,
} from '../editing/rename.ts'
import {
  type DeclarationVersions,
  hasOwnCode,
  type PartPair,
  suffixFor,
  withMark,
  withoutTodos,
  withStartingPoint,
} from './marks.ts'

/** The versions of one file. */
export interface FileVersions {
  readonly file: string
  /** The student's version, in the exercise of the earlier part. */
  readonly own: string
  /** Our version in the earlier part. */
  readonly before: string
  /** Our version in the later part. */
  readonly after: string
  /** The later part's version with stubs. */
  readonly exercise: string
  /** Fingerprints of the code in `own` that we gave, and may have changed since. */
  readonly released?: ReadonlySet<string>
  readonly parts?: PartPair
  /** Such an import would outlive the update that removes its last use. */
  readonly isGone?: IsGone
  /** Why the later part changes a declaration. */
  readonly reasonsFor?: (name: string) => readonly string[]
  /** The declarations in which the later part only rewords a log message. */
  readonly reworded?: readonly string[]
}

/** The merged file, and the names of the student's declarations by what became of them. */
export interface CarriedFile {
  readonly text: string
  /** Carried over unchanged. */
  readonly own: readonly string[]
  /** Carried over and marked, because the later part needs more from them. */
  readonly changed: readonly string[]
  /** Those of `changed` that the new exercise assigns again. */
  readonly begun: readonly string[]
  /** Not carried over: they are unfinished, or the later part has no use for them. */
  readonly dropped: readonly string[]
  /** Helpers whose names the later part uses for something else. */
  readonly renamed: readonly (readonly [from: string, to: string])[]
}

type Blocks = Readonly<Record<keyof DeclarationVersions, Block>>

const DEFAULT_PARTS: PartPair = { from: 'the previous part', to: 'this part' }

export function carryFile(versions: FileVersions): CarriedFile {
  const { file, parts = DEFAULT_PARTS, released = new Set<string>() } = versions
  const parse = (text: string) => blockOf(text, file)
  const own = withPublicMembers(versions.own, versions.after, file)
  const parseSolution = (text: string) => parse(withPrivateNames(text, own, file))
  const [before, after] = [parseSolution(versions.before), parseSolution(versions.after)]
  const merger = new Merger({ ...versions, parts, released })
  const renames = findCollisions(
    { own: parse(own), before, after },
    ({ fingerprint }) => released.has(fingerprint),
    suffixFor(parts),
  )
  const student = parse(rename(own, file, renames))
  const merged = merger.merge({
    own: withEditsPaired(student, before),
    before,
    after,
    exercise: parseSolution(versions.exercise),
  })
  return {
    text: withOwnImports(printBlock(merged), versions.own, file, versions),
    ...merger.names,
    renamed: [...renames],
  }
}

class Merger {
  readonly names: Record<'own' | 'changed' | 'begun' | 'dropped', string[]> = {
    own: [],
    changed: [],
    begun: [],
    dropped: [],
  }
  private readonly versions: FileVersions &
    Required<Pick<FileVersions, 'parts' | 'released'>>
  private readonly importedSymbols: readonly string[]

  constructor(versions: Merger['versions']) {
    this.versions = versions
    this.importedSymbols = importedNames(versions.exercise, versions.file)
  }

  merge(blocks: Blocks): Block {
    const members = blocks.exercise.members.map((exercise) => {
      const student = findMember(blocks.own, exercise)
      const before = findMember(blocks.before, exercise)
      const after = findMember(blocks.after, exercise)
      if (!student || !before || !after) return exercise
      return {
        ...exercise,
        text: this.mergeOne({ own: student, before, after, exercise }, blocks),
      }
    })
    this.insertAdditions(members, blocks)
    return { ...blocks.exercise, members: withoutDeleted(members, blocks) }
  }

  private mergeOne(versions: DeclarationVersions, siblings: Blocks): string {
    const { own, before, after, exercise } = versions
    if (own.block && before.block && after.block && exercise.block) {
      const blocks = { own: own.block, before: before.block, after: after.block }
      return printBlock(this.merge({ ...blocks, exercise: exercise.block }))
    }
    if (!isWritten(own.text)) {
      if (hasOwnCode(own.text) && !this.isTutorialCode(own, before))
        this.report('dropped', own)
      return exercise.text
    }
    const isUnchanged = before.fingerprint === after.fingerprint
    const isStub = !isWritten(exercise.text)
    if (this.isTutorialCode(own, before)) {
      // The earlier part gave this away, but the later one assigns it.
      if (isUnchanged && isStub) return exercise.text
      // The code is ours, but the comments in it may be the student's.
      if (isUnchanged)
        return own.fingerprint === after.fingerprint
          ? withoutTodos(own.text)
          : after.text
      return isStub ? withStartingPoint(versions, this.versions.parts) : exercise.text
    }
    const inlined = withInlinedHelpers(versions, siblings)
    const isReworded = this.versions.reworded?.includes(own.name.replace('#', ''))
    if (isReworded || inlined.before.fingerprint === inlined.after.fingerprint) {
      this.report('own', own)
      return own.text
    }
    this.report('changed', own)
    if (isStub) this.report('begun', own)
    return withMark(inlined, this.versions.parts, this.versions.reasonsFor?.(own.name))
  }

  /** Puts each of the student's additions after the declaration that it followed. */
  private insertAdditions(members: Declaration[], { own, before }: Blocks): void {
    const additions = this.additionsIn(own, before)
    // To use a #private member that is gone would be a syntax error.
    const stillUsed = withUsed(
      [...members, ...additions],
      own.members.filter(
        ({ name, key }) =>
          name.includes('#') && members.every((each) => each.key !== key),
      ),
    )
    let insertAt = 0
    for (const declaration of own.members) {
      const index = members.findIndex(({ key }) => key === declaration.key)
      const original = findMember(before, declaration)
      if (index !== -1) insertAt = index + 1
      else if (original && stillUsed.has(declaration))
        members.splice(insertAt++, 0, declaration)
      else if (original) {
        const isStudentCode =
          isWritten(declaration.text) && !this.isTutorialCode(declaration, original)
        if (isStudentCode) this.report('dropped', declaration)
      } else if (additions.has(declaration)) {
        members.splice(insertAt++, 0, declaration)
        if (!this.versions.released.has(declaration.fingerprint))
          this.report('own', declaration)
      }
    }
  }

  /** Code of ours that we have since removed stays only if the student's code needs it. */
  private additionsIn(own: Block, before: Block): Set<Declaration> {
    const isOwn = (d: Declaration) => !this.versions.released.has(d.fingerprint)
    const extras = own.members.filter(
      (d) => !findMember(before, d) && !this.importedSymbols.includes(d.name),
    )
    // A line like `readonly id: number` proves nothing, since many interfaces have it.
    const isEditedInterface =
      /^(export )?interface /.test(own.head) &&
      blockOf(printBlock(own), this.versions.file).members.some(isOwn)
    if (isEditedInterface) return new Set(extras)
    const used = withUsed(leafDeclarations(own).filter(isOwn), extras)
    return new Set(extras.filter((d) => isOwn(d) || used.has(d)))
  }

  private report(outcome: keyof Merger['names'], declaration: Declaration): void {
    const [firstLine] = declaration.text.split('\n')
    this.names[outcome].push(
      isUnnamed(declaration)
        ? `\`${firstLine}\` in ${this.versions.file}`
        : declaration.name,
    )
  }

  private isTutorialCode({ fingerprint }: Declaration, before: Declaration): boolean {
    return fingerprint === before.fingerprint || this.versions.released.has(fingerprint)
  }
}

/**
 * A student who lacks a helper that only this method calls has its logic in the method.
 * So our versions of the method are extended by such helpers, to show changes to them.
 */
function withInlinedHelpers(
  versions: DeclarationVersions,
  blocks: Blocks,
): DeclarationVersions {
  let { before, after } = versions
  const append = (method: Declaration, helper: Declaration): Declaration => ({
    ...method,
    text: method.text + helper.lead + helper.text,
    fingerprint: method.fingerprint + helper.fingerprint,
  })
  const used = membersUsedBy(before)
  const others = blocks.before.members.filter((each) => each !== versions.before)
  for (const helper of others) {
    if (helper.bodyStart === null || !used.includes(helper.name)) continue
    const next = findMember(blocks.after, helper)
    if (!next || findMember(blocks.own, helper) || isUsedBy(helper, others)) continue
    // Its stub says what to do, and our version would give away the solution.
    if (!isWritten(findMember(blocks.exercise, helper)?.text ?? '')) continue
    before = append(before, helper)
    after = append(after, next)
  }
  return { ...versions, before, after }
}

/** Private members that the student deleted stay deleted, unless the later part uses them. */
function withoutDeleted(members: readonly Declaration[], blocks: Blocks): Declaration[] {
  const isDeleted = (member: Declaration) =>
    member.text.startsWith('private ') &&
    isWritten(member.text) &&
    findMember(blocks.before, member) !== undefined &&
    findMember(blocks.own, member) === undefined
  const retained = withUsed(
    members.filter((member) => !isDeleted(member)),
    members,
  )
  return members.filter((member) => retained.has(member))
}

/** These declarations, and the candidates that they use, directly or not. */
export function withUsed(
  users: readonly Declaration[],
  candidates: readonly Declaration[],
): Set<Declaration> {
  const found = new Set(users)
  // A set's iterator also visits what is added during the loop.
  for (const user of found) {
    for (const each of candidates) if (isUsedBy(each, [user])) found.add(each)
  }
  return found
}

/**
 * A statement without a name, such as the `try` in main.ts, gets another key when it's
 * edited. This restores the key, or the student's version and ours would both run.
 */
function withEditsPaired(own: Block, before: Block): Block {
  const openingOf = ({ text }: Declaration) => /^[\w.]*/.exec(text)?.[0]
  const alike = ({ members }: Block, statement: Declaration) =>
    members.filter((d) => isUnnamed(d) && openingOf(d) === openingOf(statement))
  const members = own.members.map((member) => {
    if (!isUnnamed(member) || openingOf(member) === 'export') return member
    const [original, rival] = alike(before, member)
    const isEdit = original && !rival && alike(own, member).length === 1
    return isEdit ? { ...member, key: original.key } : member
  })
  return { ...own, members }
}

function isUsedBy({ name }: Declaration, users: readonly Declaration[]): boolean {
  const use = name.includes('.') ? `this.${memberName(name)}` : name
  const pattern = new RegExp(`\\b${use.replaceAll(/[$.]/g, '\\$&')}\\b`)
  return users.some(({ text }) => pattern.test(text))
}

function findMember({ members }: Block, { key }: Declaration): Declaration | undefined {
  return members.find((member) => member.key === key)
}
