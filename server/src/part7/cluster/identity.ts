/**
 * Records which server and cluster a data directory belongs to. The first leader picks
 * the cluster ID. A server adopts it when the entry that carries it commits, or sooner
 * if it hears from a leader that already has one.
 */
import {
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { syncParentDirectory } from '../../../../part7/src/storage/snapshot-file.ts'
import { StorageError } from '../../../../part7/src/storage.ts'
import { StartError } from '../../errors.ts'
import { LOG_FILE } from '../../folder.ts'
import {
  contrastMachines,
  type MachineId,
  machineOf,
  settingName,
  withMachine,
} from '../embedding.ts'

/** A cluster turned this server away, because it lacked the data that its ID once had. */
export interface Rejection {
  readonly cluster: string
  /** The server that said so. */
  readonly by: string
}

const UNKNOWN_SERVER = 'a server at an earlier start'

export class StoredIdentity {
  /** The cluster ID. Null until it's known, and fixed after that. */
  cluster: string | null
  readonly directory: string
  /** The cluster in which this server has seen its membership commit. */
  private startedIn: string | null
  private readonly onJoin: (cluster: string) => void

  constructor(directory: string, onJoin: (cluster: string) => void = () => {}) {
    this.directory = directory
    this.onJoin = onJoin
    this.cluster = this.read('cluster')
    this.startedIn = this.read('started')
  }

  get isStarted(): boolean {
    return this.cluster !== null && this.startedIn === this.cluster
  }

  /** The log can't tell after a restart, because commitIndex isn't persisted. */
  markStarted(): void {
    if (this.cluster === null || this.isStarted) return
    this.write('started', this.cluster)
    this.startedIn = this.cluster
  }

  /** @throws StorageError */
  join(cluster: string): void {
    if (this.cluster !== null) return
    this.found(cluster)
    this.onJoin(cluster)
  }

  /** Assigns the server to this cluster, replacing any other. @throws StorageError */
  found(cluster: string): void {
    this.write('cluster', cluster)
    this.cluster = cluster
  }

  /**
   * A directory belongs to one server forever. Any other would inherit its votes.
   *
   * @throws StartError
   */
  assertOwner(id: number, needsOwner: boolean, machine?: MachineId): void {
    this.assertMachine(machine)
    let ownerId = this.read('id')?.split('@')[0] ?? null
    if (ownerId === null && !needsOwner) {
      ownerId = String(id)
      this.write('id', withMachine(ownerId, machine))
    }
    if (ownerId === String(id)) return
    const ownerName = ownerId === null ? 'an unknown server' : `server ${ownerId}`
    const problem = `${this.directory} belongs to ${ownerName}, not server ${id}`
    const idHint =
      ownerId === null ? '' : `pass ${settingName('id', machine)} ${ownerId}, or `
    throw new StartError(`${problem}; ${idHint}${useAnotherDirectory(machine)}`)
  }

  /** The state machine that the directory belongs to. */
  get machine(): MachineId {
    return machineOf(this.read('id') ?? undefined)
  }

  /** A read-only check, so it can come before the log is opened. @throws StartError */
  assertMachine(machine: MachineId): void {
    if (this.machine === machine) return
    // Parts 4 to 6 write a log, but no ID.
    if (this.read('id') === null && !hasRecords(this.directory)) return
    throw new StartError(
      `${this.directory} belongs to ${contrastMachines(this.machine, machine)}; open ` +
        `it with the program that wrote it, or ${useAnotherDirectory(machine)}`,
    )
  }

  /** @param lastIndex the length of the log that was rejected. */
  markRejected(cluster: string, by = UNKNOWN_SERVER, lastIndex = 0): void {
    this.write('rejected', [cluster, lastIndex, by].join('\n'))
  }

  /** It no longer applies once the server has another cluster, or has its log back. */
  rejection(isEmpty: boolean): Rejection | null {
    const [cluster, lastIndex, by] = this.read('rejected')?.split('\n') ?? []
    const applies =
      (this.cluster ?? cluster) === cluster && (isEmpty || Number(lastIndex) > 0)
    return cluster && applies ? { cluster, by: by ?? UNKNOWN_SERVER } : null
  }

  protected read(name: string): string | null {
    const path = join(this.directory, name)
    return existsSync(path) ? readFileSync(path, 'utf8').trim() || null : null
  }

  protected write(name: string, text: string): void {
    const path = join(this.directory, name)
    try {
      // Write and rename, because a partial ID would look like a different one.
      writeFileSync(`${path}.new`, `${text}\n`, { flush: true })
      renameSync(`${path}.new`, path)
      syncParentDirectory(path)
    } catch (error) {
      throw new StorageError(`cannot write ${path}: ${(error as Error).message}`)
    }
  }
}

function useAnotherDirectory(machine: MachineId): string {
  return `give this server another directory with ${settingName('data', machine)}`
}

function hasRecords(directory: string): boolean {
  return (existsSync(directory) ? readdirSync(directory) : [])
    .filter((name) => name.startsWith(LOG_FILE) && !name.endsWith('.pid'))
    .some((name) => statSync(join(directory, name)).size > 0)
}
