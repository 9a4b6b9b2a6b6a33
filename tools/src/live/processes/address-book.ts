/** Assigns IDs and ports to a cluster's servers, and can save them for a restart. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  parseVersionedJson,
  toVersionedJson,
} from '../../base/cli/files/versioned-json.ts'
import {
  formatAddressFlag,
  formatClusterFlag,
  httpAddress,
  LOOPBACK,
  type Member,
} from './members.ts'
import type { Namespaces } from './namespaces.ts'
import {
  checkSavedPorts,
  isAvailable,
  MAX_PORT,
  type PortOptions,
} from './port-options.ts'
import { freePorts } from './ports.ts'

export interface AddressOptions {
  readonly servers: number
  /** Holds the servers' data and output. Created if missing. */
  readonly folder: string
  /** Runs each server in its own network namespace. */
  readonly namespaces?: Namespaces
  /** Prefer the part's default ports when they are free. */
  readonly useDefaultPorts: boolean
  /** Ports from the command line, which take precedence. */
  readonly ports?: PortOptions
  /** Save the addresses, so that the same directory restarts the same cluster. */
  readonly persistAddresses?: boolean
}

const DEFAULT_RAFT_PORT = 7000
const DEFAULT_HTTP_PORT = 8000

/** The original servers, and those that joined later. */
interface SavedMembers {
  readonly first: readonly Member[]
  readonly joined: readonly Member[]
  readonly removed?: readonly number[]
}

const SAVED_MEMBERS_FILE = 'servers.json'

export class AddressBook {
  readonly removed: Set<number>
  private readonly options: AddressOptions
  private readonly initialMembers: readonly Member[]
  private readonly members: Map<number, Member>
  /** The highest ID seen so far. IDs are never reused. */
  private lastId: number

  /** @throws UsageError if a saved cluster can't get its ports back. */
  static async open(options: AddressOptions): Promise<AddressBook> {
    const ids = Array.from({ length: options.servers }, (_, id) => id)
    const saved = options.persistAddresses ? await loadSavedMembers(options) : null
    const members = saved ?? { first: await allocatePorts(options, ids), joined: [] }
    return new AddressBook(options, members)
  }

  private constructor(options: AddressOptions, saved: SavedMembers) {
    this.options = options
    this.initialMembers = saved.first
    this.removed = new Set(saved.removed)
    this.members = new Map([...saved.first, ...saved.joined].map((m) => [m.id, m]))
    for (const id of this.removed) this.members.delete(id)
    this.lastId = Math.max(...this.members.keys(), ...this.removed)
  }

  /** Includes the servers that were removed in this run. */
  get ids(): readonly number[] {
    return [...this.members.keys()]
  }

  member(id: number): Member {
    const member = this.members.get(id)
    if (member) return member
    throw new RangeError(`there is no server ${id}`)
  }

  nextId(): number {
    this.lastId += 1
    return this.lastId
  }

  /** Keeps `nextId` from returning IDs that were assigned by someone else. */
  reserveIds(ids: readonly number[]): void {
    this.lastId = Math.max(this.lastId, ...ids)
  }

  markRemoved(ids: readonly number[]): void {
    if (ids.every((id) => this.removed.has(id))) return
    for (const id of ids) this.removed.add(id)
    this.save()
  }

  /** Finds ports for a server that is about to join. */
  async allocate(id: number): Promise<void> {
    // If another cluster has the default ports, it may soon want the next ones too.
    const useDefaultPorts = this.initialMembers[0]?.httpPort === DEFAULT_HTTP_PORT
    const options = { ...this.options, useDefaultPorts }
    const [member] = await allocatePorts(options, [id], [...this.members.values()])
    this.members.set(id, member as Member)
  }

  /** The `serve` flags that give a server its initial cluster, or servers to join. */
  clusterFlags(id: number, currentIds: readonly number[]): string[] {
    if (this.initialMembers.some((member) => member.id === id)) {
      return ['--cluster', formatClusterFlag(this.initialMembers)]
    }
    const peers = currentIds.filter((other) => other !== id)
    const joinFlags = peers.flatMap((peer) => ['--join', httpAddress(this.member(peer))])
    return ['--address', formatAddressFlag(this.member(id)), ...joinFlags]
  }

  save(): void {
    const { initialMembers, options } = this
    if (!options.persistAddresses) return
    const joined = [...this.members.values()].filter(
      (member) => !initialMembers.includes(member),
    )
    writeFileSync(
      join(options.folder, SAVED_MEMBERS_FILE),
      toVersionedJson({ first: initialMembers, joined, removed: [...this.removed] }),
    )
  }
}

async function loadSavedMembers({
  folder,
  ports = {},
}: AddressOptions): Promise<SavedMembers | null> {
  const file = join(folder, SAVED_MEMBERS_FILE)
  if (!existsSync(file)) return null
  const saved = parseVersionedJson(readFileSync(file, 'utf8'), file) as SavedMembers
  await checkSavedPorts([...saved.first, ...saved.joined], ports, folder)
  return saved
}

/** Prefers the requested ports, then the default ones, then any that are free. */
async function allocatePorts(
  { useDefaultPorts, namespaces, ports = {} }: AddressOptions,
  ids: readonly number[],
  existingMembers: readonly Member[] = [],
): Promise<Member[]> {
  // A server that is down still owns its ports.
  const reserved = existingMembers.flatMap(({ raftPort, httpPort }) => [
    raftPort,
    httpPort,
  ])
  if (ports.pagePort) reserved.push(ports.pagePort)
  const reserve = async (base: number | undefined): Promise<number[] | null> => {
    if (base === undefined) return null
    const range = ids.map((id) => base + id)
    for (const port of range) {
      // In its own namespace, a server has every port to itself.
      const isFree = namespaces ? port <= MAX_PORT : await isAvailable(port)
      if (!isFree || reserved.includes(port)) return null
    }
    reserved.push(...range)
    return range
  }
  let raftPorts = await reserve(ports.raftPort)
  let http = await reserve(ports.httpPort)
  if (useDefaultPorts || namespaces) {
    raftPorts ??= await reserve(DEFAULT_RAFT_PORT)
    // Another cluster may have the Raft ports and be about to open the HTTP ports.
    if (raftPorts) http ??= await reserve(DEFAULT_HTTP_PORT)
  }
  raftPorts ??= await freePorts(ids.length, reserved)
  http ??= await freePorts(ids.length, [...reserved, ...raftPorts])
  return ids.map((id, i) => ({
    id,
    host: namespaces?.serverHost(id) ?? LOOPBACK,
    raftPort: raftPorts[i] as number,
    httpPort: http[i] as number,
  }))
}
