/** Finds a student's code that still compiles, but uses a field whose meaning has changed. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { readText } from '../../../base/cli/files/read-text.ts'
import { findDefinitions, nameAt } from '../../../base/source/definitions.ts'
import { findMemberUses } from '../editing/member-uses.ts'
import { parseSymbol, plansUpTo } from '../plan.ts'
import { type PartPair, withTodoAbove } from './marks.ts'

export interface ChangedField {
  readonly why: string
  /** The student's methods that use it, like `ConsensusModule.conflictAt`. */
  readonly users: readonly string[]
}

/**
 * Adds a comment above each use, but no throw, since the use may well be right.
 * @param ownNames the student's declarations.
 */
export function markChangedFields(
  root: string,
  folder: string,
  parts: PartPair,
  ownNames: readonly string[],
): ChangedField[] {
  const newPlans = plansUpTo(root, parts.to).slice(
    0,
    -plansUpTo(root, parts.from).length,
  )
  const fields = newPlans.flatMap(({ plan }) => plan.changedFields ?? [])
  return fields.flatMap(({ symbol, followedBy, why }) => {
    const { file, name } = parseSymbol(symbol)
    let text = readText(join(folder, file))
    const definitions = findDefinitions(text, file)
    const usersByLine = new Map<number, string>()
    for (const use of findMemberUses(text, file)) {
      if (use.name.replace('#', '') !== name) continue
      if (!new RegExp(`^(?:${followedBy})`).test(text.slice(use.node.end))) continue
      const { line } = use.parent.site()
      const user = nameAt(definitions, line)
      if (user !== use.name && ownNames.includes(user)) usersByLine.set(line, user)
    }
    if (usersByLine.size === 0) return []
    for (const line of [...usersByLine.keys()].sort((a, b) => b - a))
      text = withTodoAbove(text, line, parts, `check this: ${why}`)
    writeFileSync(join(folder, file), text)
    return [{ why, users: [...new Set(usersByLine.values())] }]
  })
}
