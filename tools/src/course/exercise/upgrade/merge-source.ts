/** Merges our changes to one source file into a learner's copy, declaration by declaration. */
import { findBindings } from '../../../base/source/bindings.ts'
import {
  type Block,
  type Declaration,
  isUnnamed,
  membersUsedBy,
  printBlock,
} from '../../../base/source/declarations.ts'
import { findSyntaxError } from '../../../base/source/definitions.ts'
import { withUsed } from '../carry/carry.ts'
import { isWritten } from '../editing/bodies.ts'
import { importedNames, importsOf, withOwnImports } from '../editing/imports.ts'
import { blockOf } from '../editing/parse.ts'
import {
  findCollisions,
  rename,
  withPrivateNames,
  withPublicMembers,
} from '../editing/rename.ts'
import { withOwnComments } from './comments.ts'
import { mergeLines, normalize } from './merge-lines.ts'
import { OWN_SUFFIX } from './translate.ts'

/** The learner's version, and ours from then and now, with stubs and solved. */
export interface Versions<T> {
  readonly own: T
  readonly oldGiven: T
  readonly oldSolved: T
  readonly newGiven: T
  readonly newSolved: T
}

export interface SourceRules {
  readonly file: string
  /** The methods that this exercise or an earlier one assigns, also by their helpers. */
  readonly assigned: ReadonlyMap<string, string>
  /** The declarations that differ from `oldSolved` through no edit of the learner's. */
  readonly recorded: ReadonlySet<string>
  /** If both sides have changed the same lines, the other version loses. */
  readonly prefers: 'own' | 'ours'
}

export interface MergedSource {
  readonly text: string
  /** Declarations that lack our change, to keep the learner's work as it is. */
  readonly outdated: readonly string[]
  /** Declarations whose edits are not in `text`. */
  readonly lost: readonly string[]
  readonly renamed: readonly (readonly [from: string, to: string])[]
}

type Members = Versions<Declaration | undefined>

export function mergeSource(texts: Versions<string>, rules: SourceRules): MergedSource {
  const { file } = rules
  const parse = (text: string) => blockOf(text, file)
  const published = withPublicMembers(texts.own, texts.newSolved, file)
  const ours = mapVersions(texts, (text) => withPrivateNames(text, published, file))
  const renamed = findCollisions(
    {
      own: parse(published),
      before: parse(ours.oldSolved),
      after: parse(ours.newGiven),
    },
    ({ name }) => rules.recorded.has(name),
    OWN_SUFFIX,
  )
  const own = rename(published, file, renamed)
  const merger = new Merger(rules, {
    own: importedNames(own, file),
    ours: importedNames(texts.newSolved, file),
  })
  const merged = printBlock(merger.merge(mapVersions({ ...ours, own }, parse)))
  const oldImports = importedNames(texts.oldSolved, file)
  const isOwnImport = (name: string) => !oldImports.includes(name)
  const withImports = withOwnImports(
    withOwnImports(merged, own, file, { isWanted: isOwnImport }),
    ours.newSolved,
    file,
  )
  const text = withOwnComments(withImports, own, [ours.oldGiven, ours.oldSolved], file)
  const known = [text, ours.oldSolved].flatMap((code) => importsIn(code, file))
  const lost = [
    ...merger.lost,
    ...importsIn(own, file).filter((each) => !known.includes(each)),
  ]
  return { text, outdated: merger.outdated, lost, renamed: [...renamed] }
}

/** Like `the import of Peer from ./messages.ts`. */
function importsIn(code: string, file: string): string[] {
  return importsOf(code, file).flatMap(({ specifiers, source }) =>
    specifiers.map(({ local }) => `the import of ${local.name} from ${source.value}`),
  )
}

export function mapVersions<T, U>(all: Versions<T>, map: (each: T) => U): Versions<U> {
  const entries = Object.entries(all).map(([version, each]) => [version, map(each)])
  return Object.fromEntries(entries)
}

class Merger {
  readonly outdated: string[] = []
  readonly lost: string[] = []
  private readonly rules: SourceRules
  /** A declaration that one side imports has moved to another file there. */
  private readonly imported: Readonly<Record<'own' | 'ours', readonly string[]>>

  constructor(rules: SourceRules, imported: Merger['imported']) {
    this.rules = rules
    this.imported = imported
  }

  merge(blocks: Versions<Block>): Block {
    const byKey = mapVersions(blocks, membersByKey)
    const all = orderOf(byKey).map((key) => mapVersions(byKey, (each) => each.get(key)))
    const edited = all.filter((each) => each.own && !this.isOurs(each))
    const held = this.heldBack(all, edited)
    const entries = all.map((versions) => {
      const { own, newGiven, newSolved } = versions
      const isTheirs = edited.includes(versions) || held.includes(versions)
      const result =
        own && newSolved && !held.includes(versions)
          ? this.mergeOne(versions, isTheirs)
          : (own ?? newGiven ?? newSolved)
      return { ...versions, isTheirs, result: result as Declaration }
    })
    const resultsOf = (some: typeof entries) => some.map(({ result }) => result)
    // What we have removed stays only if the learner's code needs it.
    const removed = entries.filter(
      (each) =>
        each.own &&
        !each.newSolved &&
        (!each.isTheirs || (each.oldSolved && !isUnnamed(each.own))),
    )
    // What the learner has removed, or never got, comes only if our new code needs it.
    const absent = entries.filter(
      (each) =>
        !each.own &&
        (!each.newGiven ||
          (each.oldSolved && !this.rules.recorded.has(each.oldSolved.name))),
    )
    const rest = entries.filter(
      (each) => !removed.includes(each) && !absent.includes(each),
    )
    const needed = (
      users: typeof entries,
      some: typeof entries,
      imported: readonly string[],
    ) =>
      withUsed(
        resultsOf(users),
        resultsOf(some).filter(({ name }) => !imported.includes(name)),
      )
    const updated = rest.filter(
      ({ own, result }) => own?.fingerprint !== result.fingerprint,
    )
    const kept = new Set([
      ...resultsOf(rest),
      ...needed(
        rest.filter(({ isTheirs }) => isTheirs),
        removed,
        this.imported.ours,
      ),
      ...needed(updated, absent, this.imported.own),
    ])
    for (const { isTheirs, result } of removed)
      if (isTheirs && !kept.has(result)) this.lost.push(result.name)
    const pick = (side: 'head' | 'tail'): string =>
      normalize(blocks.oldSolved[side]) === normalize(blocks.newSolved[side])
        ? blocks.own[side]
        : blocks.newSolved[side]
    const members = resultsOf(entries).filter((each) => kept.has(each))
    return { head: pick('head'), members, tail: pick('tail') }
  }

  private mergeOne(versions: Members, isTheirs: boolean): Declaration {
    const { own, newSolved } = versions as Versions<Declaration>
    const { oldSolved = own, oldGiven = oldSolved, newGiven = newSolved } = versions
    const all = { own, oldGiven, oldSolved, newGiven, newSolved }
    const lead =
      oldSolved !== own && oldSolved.lead !== newSolved.lead ? newSolved.lead : own.lead
    if (Object.values(all).every(({ block }) => block)) {
      const text = printBlock(this.merge(mapVersions(all, (d) => d.block as Block)))
      const [head = '', oldHead] = [own, oldSolved].map((d) =>
        normalize(d.block?.head ?? ''),
      )
      if (head !== oldHead && !normalize(text).startsWith(head))
        this.lost.push(openingOf(own))
      return { ...(text === own.text ? own : newSolved), lead, text }
    }
    if (!isTheirs) {
      const [before, after] = isWritten(own.text)
        ? [oldSolved, newSolved]
        : [oldGiven, newGiven]
      const isCurrent =
        before.text === after.text && own.fingerprint === after.fingerprint
      return { ...(isCurrent ? own : after), lead }
    }
    if (oldSolved === own || oldSolved.fingerprint === newSolved.fingerprint)
      return { ...own, lead }
    // Any line of our version would be a piece of the solution.
    if (this.rules.assigned.has(own.name) || !isWritten(own.text)) {
      this.outdated.push(own.name)
      return { ...own, lead }
    }
    const { text, conflicts } = mergeLines(own.text, oldSolved.text, newSolved.text)
    if (conflicts.length === 0 && isValid(text, own, newSolved))
      return { ...newSolved, lead, text }
    const isOwnPreferred = this.rules.prefers === 'own'
    this[isOwnPreferred ? 'outdated' : 'lost'].push(
      isUnnamed(own) ? openingOf(own) : own.name,
    )
    return { ...(isOwnPreferred ? own : newSolved), lead }
  }

  private isOurs({ own, oldGiven, oldSolved }: Members): boolean {
    if (!own) return false
    const isSame = (old?: Declaration) =>
      old &&
      (old.fingerprint === own.fingerprint ||
        normalize(old.text) === normalize(own.text))
    return isSame(oldGiven) || isSame(oldSolved) || this.rules.recorded.has(own.name)
  }

  /** Our methods that stay as they were, because the learner's work depends on that. */
  private heldBack(all: readonly Members[], edited: readonly Members[]): Members[] {
    const { assigned } = this.rules
    const uses = ({ own }: Members, other: Members) =>
      own !== undefined && membersUsedBy(own).includes(other.own?.name ?? '')
    const methodOf = ({ own }: Members) => assigned.get(own?.name ?? '')
    const work = edited.filter((each) => methodOf(each) || !each.oldSolved)
    // Their code expects the old signature, and then so must ours.
    const pinned = all.filter(
      (each) =>
        hasNewSignature(each) && work.some((user) => user === each || uses(user, each)),
    )
    // A method and its helpers are one piece of work, so none is replaced without the rest.
    const isPartOfWork = (each: Members) =>
      methodOf(each) !== undefined &&
      edited.some(
        (other) =>
          methodOf(other) === methodOf(each) ||
          (other.oldSolved && !other.newSolved && uses(each, other)),
      )
    const held = all.filter(
      (each) =>
        each.own &&
        isWritten(each.own.text) &&
        !edited.includes(each) &&
        (isPartOfWork(each) ||
          pinned.some((other) => other === each || uses(each, other))),
    )
    for (const { own, oldSolved, newSolved } of held)
      if (own && newSolved && oldSolved?.fingerprint !== newSolved.fingerprint)
        this.outdated.push(own.name)
    return held
  }
}

function hasNewSignature({ oldSolved, newSolved }: Members): boolean {
  const [before, after] = [oldSolved, newSolved].map(
    (method) =>
      method?.bodyStart &&
      // The parameters' names make no difference to a caller.
      normalize(
        method.text
          .slice(0, method.bodyStart)
          .replaceAll(/\w+(?=\??:| =)|private /g, ''),
      ),
  )
  return Boolean(before && after && before !== after)
}

/** Pairs the versions of a statement by how it opens, which for a test is its name. */
function membersByKey({ members }: Block): Map<string, Declaration> {
  const names = members.map((each) =>
    isUnnamed(each) ? normalize(openingOf(each)) : each.name,
  )
  return new Map(
    members.map((member, i) => {
      const earlier = names.slice(0, i).filter((name) => name === names[i])
      return [`${names[i]} ${earlier.length}`, member]
    }),
  )
}

function openingOf({ text }: Declaration): string {
  return /^[\w.]+\(\s*(['"`]).*?\1|.*/.exec(text)?.[0] ?? ''
}

/** The learner's order, unless we have changed ours. The other side's additions fit in. */
function orderOf(blocks: Versions<ReadonlyMap<string, Declaration>>): string[] {
  const { own, oldSolved, newSolved } = mapVersions(blocks, (each) => [...each.keys()])
  const shared = (keys: string[], others: string[]) =>
    keys.filter((key) => others.includes(key))
  const isReordered =
    `${shared(oldSolved, newSolved)}` !== `${shared(newSolved, oldSolved)}`
  const [order, others] = isReordered ? [newSolved, own] : [own, newSolved]
  let at = 0
  for (const key of others) {
    if (!order.includes(key)) order.splice(at, 0, key)
    at = order.indexOf(key) + 1
  }
  return order
}

/** Lines can merge cleanly, and yet use a variable that the other side has renamed. */
function isValid(merged: string, own: Declaration, ours: Declaration): boolean {
  const asFile = (text: string) =>
    own.name.includes('.') ? `class A {\n${text}\n}` : text
  if (findSyntaxError(asFile(merged), 'a.ts')) return false
  const undeclaredIn = (text: string) => [
    ...findBindings(asFile(text), 'a.ts').undeclared,
  ]
  const external = [own.text, ours.text].flatMap(undeclaredIn)
  return undeclaredIn(merged).every((name) => external.includes(name))
}
