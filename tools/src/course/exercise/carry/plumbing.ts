/** Offers our version of the updates that teach nothing about Raft. */

import { memberName } from '../../../base/source/declarations.ts'
import { addedCodeUsedBy, type ExerciseLocation } from '../added-code.ts'
import { givableNames } from '../give.ts'
import { readPlan } from '../plan.ts'
import { pendingUpdates } from './pending-updates.ts'

export interface Plumbing {
  /** Names like `FileStorage.load`. */
  readonly methods: readonly string[]
  /** The command that replaces those methods, or null if there are none. */
  readonly command: string | null
  /**
   * Left out, because they share a field of the student's with a method that stays. Ours
   * would type-check, but would not keep that field current.
   */
  readonly entangled: readonly string[]
}

export function pendingPlumbing(location: ExerciseLocation): Plumbing {
  const { root, part, folder } = location
  const { plumbing = [] } = readPlan(root, part)
  const pending = pendingUpdates(folder)
    .filter(({ file, name }) => plumbing.includes(`${file}#${name.replace('#', '')}`))
    .map(({ file, name }) => ({ name, ...addedCodeUsedBy(location, `${file}#${name}`) }))
  const methods = selfContained(pending)
  const names = givableNames(location)
  const list = methods.map((name) => names.get(name)).join()
  return {
    methods,
    command: list === '' ? null : `npm run exercise -- ${part} --give ${list}`,
    entangled: pending.map(({ name }) => name).filter((name) => !methods.includes(name)),
  }
}

/** The methods that share the student's fields only with each other. */
function selfContained(
  methods: readonly { name: string; sharers: readonly string[] }[],
): string[] {
  const names = methods.map(({ name }) => name)
  const kept = methods.filter(({ sharers }) =>
    sharers.every((sharer) => names.map(memberName).includes(sharer)),
  )
  return kept.length === methods.length ? names : selfContained(kept)
}
