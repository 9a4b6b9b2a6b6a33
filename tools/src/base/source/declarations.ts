/** Splits a source file into declarations that can be compared and replaced one by one. */
import { createHash } from 'node:crypto'
import { type Comment, type Node, parseSync } from 'oxc-parser'
import { declaredName } from './syntax-tree.ts'

/** A top-level statement, or a member of a class or an interface. */
export interface Declaration {
  /** `Peer` or `Peer.requestVote`. A statement that has no name gets its fingerprint. */
  readonly name: string
  /** Unique among its siblings, even for overloads or a getter and its setter. */
  readonly key: string
  /** The comments and whitespace above it. */
  readonly lead: string
  readonly text: string
  /** A hash of the code that ignores comments, formatting and how it is made private. */
  readonly fingerprint: string
  /** For a function or method: where its body's opening brace is in `text`. */
  readonly bodyStart: number | null
  /** For a class or an interface. */
  readonly block: Block | null
  /** Its offset in the text that was parsed. */
  readonly start: number
  /** As parsed, without any `export`. */
  readonly node: Node
}

/** A file, or a class or an interface. Its text is `head`, the members, then `tail`. */
export interface Block {
  readonly head: string
  readonly members: readonly Declaration[]
  readonly tail: string
}

interface Source {
  readonly text: string
  readonly comments: readonly Comment[]
}

/** The imports, and everything above them, are the head. */
export function parseDeclarations(text: string, file: string): Block {
  const { program, comments } = parseSync(file, text)
  const first = program.body.findIndex(({ type }) => type !== 'ImportDeclaration')
  const importCount = first === -1 ? program.body.length : first
  const nodes = program.body.slice(importCount)
  const headEnd = program.body[importCount - 1]?.end ?? 0
  return blockOf({ text, comments }, nodes, '', [0, headEnd, text.length])
}

export function printBlock({ head, members, tail }: Block): string {
  return head + members.map(({ lead, text }) => lead + text).join('') + tail
}

/** Every declaration that is not itself a class or an interface. */
export function leafDeclarations({ members }: Block): Declaration[] {
  return members.flatMap((member) =>
    member.block ? leafDeclarations(member.block) : [member],
  )
}

/** The top-level declarations, and then the members of classes and interfaces. */
export function allDeclarations({ members }: Block): Declaration[] {
  return [...members, ...members.flatMap(({ block }) => block?.members ?? [])]
}

export function parseLeaves(text: string, file: string): Declaration[] {
  return leafDeclarations(parseDeclarations(text, file))
}

export function leavesByName(text: string, file: string): Map<string, Declaration> {
  return new Map(parseLeaves(text, file).map((leaf) => [leaf.name, leaf]))
}

/** Prints a block without these declarations and the comments above them. */
export function printWithout(block: Block, names: readonly string[]): string {
  const members = block.members
    .filter(({ name }) => !names.includes(name))
    .map((each) =>
      each.block ? { ...each, text: printWithout(each.block, names) } : each,
    )
  return printBlock({ ...block, members })
}

/** The name without its class. */
export function memberName(name: string): string {
  return name.slice(name.lastIndexOf('.') + 1)
}

export function isUnnamed({ name, fingerprint }: Declaration): boolean {
  return memberName(name) === fingerprint
}

/** The full names of the members that a declaration uses as `this.name`. */
export function membersUsedBy({
  name,
  text,
}: Pick<Declaration, 'name' | 'text'>): string[] {
  const owner = name.slice(0, name.lastIndexOf('.') + 1)
  return (text.match(/(?<=\bthis\.)#?[\w$]+/g) ?? []).map((member) => owner + member)
}

/** The candidates that these declarations use as `this.name`, directly or not. */
export function membersNeededBy(
  users: readonly Declaration[],
  findCandidate: (name: string) => Declaration | undefined,
): Declaration[] {
  const found = new Set(users)
  // A set's iterator also visits what is added during the loop.
  for (const user of found) {
    for (const each of membersUsedBy(user).map(findCandidate)) if (each) found.add(each)
  }
  return [...found].filter((each) => !users.includes(each))
}

export function fingerprintOf(code: string): string {
  const tokens = code
    .replaceAll(/\bprivate\b|[\s;#]/g, '')
    .replaceAll('"', "'")
    .replaceAll(/,(?=[)\]}])/g, '')
  return createHash('sha256').update(tokens).digest('hex').slice(0, 10)
}

function blockOf(
  source: Source,
  nodes: readonly Node[],
  prefix: string,
  [start, headEnd, end]: readonly [number, number, number],
): Block {
  const { text } = source
  const members: Declaration[] = []
  let offset = headEnd
  for (const node of nodes) {
    const trailing = /^;?(?:[ \t]*\/\/.*)?/.exec(text.slice(node.end, node.end + 500))
    const endOffset = node.end + (trailing?.[0].length ?? 0)
    const inner = (node.type === 'ExportNamedDeclaration' && node.declaration) || node
    const fingerprint = fingerprintOf(withoutComments(source, node))
    const name = prefix + (declaredName(inner) ?? fingerprint)
    const hasMembers =
      inner.type === 'ClassDeclaration' || inner.type === 'TSInterfaceDeclaration'
    const body = bodyOf(inner)
    members.push({
      name,
      key: `${name} ${members.filter((other) => other.name === name).length}`,
      lead: text.slice(offset, node.start),
      text: text.slice(node.start, endOffset),
      fingerprint,
      bodyStart: body && body.start - node.start,
      block: hasMembers
        ? blockOf(source, inner.body.body, `${name}.`, [
            node.start,
            inner.body.start + 1,
            endOffset,
          ])
        : null,
      start: node.start,
      node: inner,
    })
    offset = endOffset
  }
  return { head: text.slice(start, headEnd), members, tail: text.slice(offset, end) }
}

function withoutComments({ text, comments }: Source, { start, end }: Node): string {
  let code = ''
  let offset = start
  for (const comment of comments.filter((c) => c.start >= start && c.end <= end)) {
    code += text.slice(offset, comment.start)
    offset = comment.end
  }
  return code + text.slice(offset, end)
}

function bodyOf(node: Node): Node | null {
  if (node.type === 'FunctionDeclaration') return node.body
  return node.type === 'MethodDefinition' ? node.value.body : null
}
