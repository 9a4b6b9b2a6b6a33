/**
 * Checks versions. A key's version is the log index of its last write, so every write
 * has a unique version, higher than any observed before the write was invoked, and a
 * key's version never decreases.
 */
import { type Fault, momentsOf } from './fault.ts'
import type { History, Operation, Pair } from './history.ts'
import { changedTo } from './model.ts'

/** A key's version, as reported in a response. */
interface Sight {
  readonly operation: Operation
  readonly key: string
  readonly version: number
}

/** The highest versions observed before an operation began, overall and per key. */
interface Floor {
  readonly all: Sight | undefined
  readonly ofKey: (key: string) => Sight | undefined
}

/** @returns the violation by the earliest operation to return, if any. */
export function versionFault({ operations }: History): Fault | null {
  const answered = operations.filter(({ answer }) => answer !== null)
  const floors = new Map<Operation, Floor>()
  const told = new Told()
  for (const { operation, isReturn } of momentsOf(answered)) {
    if (!isReturn) {
      floors.set(operation, told.floorOf(operation))
      continue
    }
    for (const sight of sightsIn(operation)) {
      const fault = told.faultOf(sight, floors.get(operation) as Floor)
      if (fault) return fault
    }
    floors.delete(operation)
  }
  return null
}

class Told {
  private readonly first = new Map<number, Sight>()
  private readonly changes = new Map<number, Sight>()
  private readonly highestOf = new Map<string, Sight>()
  private highest: Sight | undefined

  floorOf({ f, key }: Operation): Floor {
    const all = this.highest
    if (f === 'list') {
      const highestOf = new Map(this.highestOf)
      return { all, ofKey: (name) => highestOf.get(name) }
    }
    const highest = this.highestOf.get(key)
    return { all, ofKey: () => highest }
  }

  /** Returns the violation that an observation reveals, or else records it. */
  faultOf(sight: Sight, floor: Floor): Fault | null {
    const { operation, key, version } = sight
    const first = this.first.get(version) ?? sight
    if (first.key !== key) return fault('Two keys have the same version.', sight, first)
    const isChange = changedTo(operation) !== null
    const twin = this.changes.get(version)
    if (isChange && twin) return fault('Two writes have the same version.', sight, twin)
    const { all, ofKey } = floor
    if (isChange && all && all.version >= version) return fault(NOT_HIGHER, sight, all)
    const last = ofKey(key)
    if (last && last.version > version) return fault(FALLS, sight, last)
    this.first.set(version, first)
    if (isChange) this.changes.set(version, sight)
    if (version > (this.highestOf.get(key)?.version ?? -1))
      this.highestOf.set(key, sight)
    if (version > (this.highest?.version ?? -1)) this.highest = sight
    return null
  }
}

const NOT_HIGHER = 'A write has a version no higher than one observed before it began.'
const FALLS = 'A key has a lower version than it had before.'

function fault(reason: string, { operation }: Sight, before: Sight): Fault {
  return { rule: 'Versions', reason, operation, before: before.operation }
}

function sightsIn(operation: Operation): Sight[] {
  const { f, key, answer } = operation
  if (f !== 'list') return sightOf(operation, key, answer?.version)
  const pairs = (answer?.value ?? []) as readonly Pair[]
  return pairs.flatMap(([name, , version]) => sightOf(operation, name, version))
}

function sightOf(operation: Operation, key: string, version: unknown): Sight[] {
  return typeof version === 'number' ? [{ operation, key, version }] : []
}
