/** The per-server state that survives crashes, above all the disk. */
import { CostModel } from './costs.ts'
import type { CrashTriggers } from './crash-triggers.ts'
import type { Machine } from './machine.ts'
import type { Disk, Part, Server, SnapshotStorage } from './part.ts'
import type { Random } from './random.ts'
import type { SimulationOptions } from './simulation-options.ts'
import { withWriteHooks } from './write-hooks.ts'

/** The methods that a part's simulated disk may have. The simulator uses only a few. */
type SimulatedStorage = Disk & Omit<SnapshotStorage, 'close'>

export class Host {
  readonly random: Random
  readonly costs = new CostModel()
  disk: Disk | null
  incarnation = 0
  private readonly id: number
  private readonly options: SimulationOptions<Server>

  constructor(id: number, options: SimulationOptions<Server>, random: Random) {
    const { luck: biasRandom, openStorage, part } = options
    this.id = id
    this.options = options
    this.random = biasRandom ? biasRandom(random) : random
    this.disk = openStorage ? null : (part.storage?.newDisk() ?? null)
  }

  /** One incarnation's storage, whose writes take time and can trigger a crash. */
  createStorage(machine: Machine, crashes: CrashTriggers): object | undefined {
    const { id, disk, costs } = this
    const { openStorage, onWrite, part } = this.options
    if (openStorage) return openStorage(id)
    if (!disk) return undefined
    const { syncs } = part.storage as NonNullable<Part['storage']>
    const atWriteBoundary = (completedWrite: string | null) => {
      crashes.atWrite(id, completedWrite)
      onWrite?.(id)
    }
    const beforeWrite = (name: string, args: readonly unknown[]) => {
      machine.work(costs.ofSaving(args, syncs.includes(name)))
      atWriteBoundary(null)
    }
    return withWriteHooks(disk, beforeWrite, atWriteBoundary)
  }

  /** Swaps the disk for a copy without the last entry. @returns false if it cannot. */
  loseLastEntry(): boolean {
    const { currentTerm, votedFor, log, base } = (this.disk as SimulatedStorage).load()
    const disk = this.options.part.storage?.newDisk() as SimulatedStorage
    if (log.length === 0 || (base && base.index > 0)) return false
    disk.saveTermAndVote(currentTerm, votedFor)
    disk.saveEntries(1, log.slice(0, -1))
    disk.sync()
    this.disk = disk
    return true
  }
}
