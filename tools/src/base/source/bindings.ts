/** Resolves the names in a TypeScript file to their declarations. */
import { createRequire } from 'node:module'
import type * as ScopeManager from '@typescript-eslint/scope-manager'
import { type Program, parseSync, Visitor } from 'oxc-parser'
import type { TextEdit } from './text.ts'

/** A variable or a class member, with every place that names it. */
export interface Binding {
  readonly name: string
  readonly isMember: boolean
  readonly uses: readonly Use[]
  /** For a variable other than a parameter: 0 at the top level, 1 inside that, and so on. */
  readonly depth?: number
}

interface Use {
  readonly offset: number
  /** As in `{ index }`, where the name is also a property's. */
  readonly isShorthand: boolean
}

export interface Bindings {
  readonly declared: readonly Binding[]
  /** Globals and inherited members, or typos. Members start with `this.`. */
  readonly undeclared: ReadonlySet<string>
}

/** Leaves out imports, whose names belong to another file. */
export function findBindings(text: string, file: string): Bindings {
  if (!file.endsWith('.ts')) return { declared: [], undeclared: new Set() }
  const { program } = parseSync(file, text, { range: true })
  const { members, memberUses, shorthands } = findProperties(program)
  const toBinding = (name: string, isMember: boolean, offsets: number[]): Binding => ({
    name,
    isMember,
    uses: [...new Set(offsets)].map((offset) => ({
      offset,
      isShorthand: shorthands.has(offset),
    })),
  })
  // It is slow to load, and most runs of the grader and of dotest.sh rename nothing.
  const { analyze }: typeof ScopeManager = createRequire(import.meta.url)(
    '@typescript-eslint/scope-manager',
  )
  // Both libraries use the same syntax tree, but each declares its own types for it.
  const tree = program as unknown as Parameters<typeof analyze>[0]
  const { scopes, globalScope } = analyze(tree, { sourceType: 'module', lib: [] })
  const variables = scopes
    .flatMap((scope) => scope.variables)
    .filter(({ defs }) => defs.some(({ type }) => type !== 'ImportBinding'))
    .map(({ name, identifiers, references, defs, scope }) => {
      const nodes = [...identifiers, ...references.map(({ identifier }) => identifier)]
      const offsets = nodes.map(({ range }) => range[0])
      const isParameter = defs.some(({ type }) => type === 'Parameter')
      return {
        ...toBinding(name, false, offsets),
        ...(!isParameter && { depth: depthOf(scope) }),
      }
    })
  const offsetsOf = (member: string): number[] =>
    [...members, ...memberUses].filter(({ name }) => name === member).map((n) => n.start)
  const memberNames = new Set(members.map(({ name }) => name))
  const globals = (globalScope?.through ?? []).filter((use) => !use.isTypeReference)
  return {
    declared: [
      ...variables,
      ...[...memberNames].map((name) => toBinding(name, true, offsetsOf(name))),
    ],
    undeclared: new Set([
      ...globals.map(({ identifier }) => identifier.name),
      ...memberUses.flatMap(({ name }) => (memberNames.has(name) ? [] : `this.${name}`)),
    ]),
  }
}

/** `{ index }` becomes `{ index: newName }`. */
export function renameEdits({ name, uses }: Binding, to: string): Required<TextEdit>[] {
  return uses.map(({ offset, isShorthand }) => ({
    start: offset,
    end: offset + name.length,
    text: isShorthand ? `${name}: ${to}` : to,
  }))
}

function depthOf({ type, upper }: ScopeManager.Scope): number {
  return type === 'module' || !upper ? 0 : depthOf(upper) + 1
}

interface Name {
  readonly name: string
  readonly start: number
}

function findProperties(program: Program): {
  members: Name[]
  memberUses: Name[]
  shorthands: Set<number>
} {
  const members: Name[] = []
  const memberUses: Name[] = []
  const shorthands = new Set<number>()
  new Visitor({
    ClassBody({ body }) {
      for (const member of body) {
        if ('key' in member && member.key.type === 'Identifier') members.push(member.key)
      }
    },
    MemberExpression({ object, property, computed }) {
      if (
        object.type === 'ThisExpression' &&
        property.type === 'Identifier' &&
        !computed
      )
        memberUses.push(property)
    },
    Property({ shorthand, start }) {
      if (shorthand) shorthands.add(start)
    },
  }).visit(program)
  return { members, memberUses, shorthands }
}
