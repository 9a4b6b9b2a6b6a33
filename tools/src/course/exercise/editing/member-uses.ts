/** Finds the places that name a member of a class, as far as the syntax shows. */
import type { Node } from 'oxc-parser'
import { findBindings } from '../../../base/source/bindings.ts'
import { nameOf, type Visit, walk } from '../../../base/source/syntax-tree.ts'

export interface MemberUse {
  /** Like `ConsensusModule.log`. */
  readonly name: string
  /** The name's own node. */
  readonly node: Node
  /** A declaration, an access like `this.log`, or a property in `{ log } = this`. */
  readonly parent: Visit
}

/** Includes the members' declarations, and those of interfaces. */
export function findMemberUses(text: string, file: string): MemberUse[] {
  const visits = walk(text, file)
  const classAt = classesOfVariables(visits, text, file)
  const classOf = (object: Node | null, place: Visit): string | null | undefined => {
    if (object?.type === 'ThisExpression') return classOfThis(place)
    return object?.type === 'Identifier' ? classAt.get(object.start) : null
  }
  const ownerOf = (node: Node, parent: Visit): string | null | undefined => {
    const [user, container, outer] = [
      parent.node,
      parent.parent?.node,
      parent.parent?.parent?.node,
    ]
    if (node.type === 'PrivateIdentifier') return classDeclaring(`#${node.name}`, parent)
    if ('computed' in user && user.computed) return null
    if (user.type === 'MemberExpression' && user.property === node)
      return classOf(user.object, parent)
    if (!('key' in user) || user.key !== node) return null
    if (outer?.type === 'ClassDeclaration' || outer?.type === 'TSInterfaceDeclaration')
      return nameOf(outer.id)
    if (container?.type !== 'ObjectPattern') return null
    if (outer?.type === 'AssignmentExpression') return classOf(outer.right, parent)
    return outer?.type === 'VariableDeclarator' ? classOf(outer.init, parent) : null
  }
  return visits.flatMap(({ node, parent }) => {
    const owner = parent && nameOf(node) && ownerOf(node, parent)
    return owner ? [{ name: `${owner}.${nameOf(node)}`, node, parent }] : []
  })
}

/** By offset: uses of a class's name, of `const self = this`, or of `other: Class`. */
function classesOfVariables(
  visits: readonly Visit[],
  text: string,
  file: string,
): Map<number, string | null> {
  const classes = new Map<number, string | null>()
  for (const visit of visits) {
    const { node, parent } = visit
    if (node.type === 'ClassDeclaration' && node.id)
      classes.set(node.id.start, node.id.name)
    if (node.type === 'VariableDeclarator' && node.init?.type === 'ThisExpression')
      classes.set(node.id.start, classOfThis(visit))
    if (node.type === 'TSTypeReference' && parent?.parent?.node.type === 'Identifier')
      classes.set(parent.parent.node.start, nameOf(node.typeName))
  }
  for (const { uses } of findBindings(text, file).declared) {
    const name = classes.get(uses[0]?.offset ?? -1)
    if (name) for (const { offset } of uses) classes.set(offset, name)
  }
  return classes
}

function classOfThis({ node, parent }: Visit): string | null {
  if (node.type === 'ClassDeclaration') return nameOf(node.id)
  const hasOwnThis =
    /^(Function|ClassExpression)/.test(node.type) &&
    parent?.node.type !== 'MethodDefinition'
  return parent && !hasOwnThis ? classOfThis(parent) : null
}

function classDeclaring(name: string, { node, parent }: Visit): string | null {
  const isClass = node.type === 'ClassDeclaration' || node.type === 'ClassExpression'
  if (
    isClass &&
    node.body.body.some((each) => 'key' in each && nameOf(each.key) === name)
  )
    return nameOf(node.id)
  return parent && classDeclaring(name, parent)
}
