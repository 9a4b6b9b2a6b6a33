/**
 * Gives each server its own network, disk and clock, as if it ran on a separate machine.
 * Requires Linux and root.
 *
 * The command itself runs in private namespaces (see `unshare.ts`), with an empty
 * network and its own mounts. Inside those, each server gets a network namespace and a
 * veth pair (its "cable") to a bridge. Nothing here touches the host's network, and it
 * all disappears when the command exits, however that happens.
 */
import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { UsageError } from '../../base/cli/exit.ts'
import type { DirectedLink } from './network.ts'

/**
 * Servers are at 10.77.0.ID+1 and clients at .254. A server's relay listens on
 * 10.77.ID+1.254 and connects from 10.77.FROM+1.TO+1.
 */
const SUBNET = '10.77'
const CLIENT_HOST = `${SUBNET}.0.254`
const PREFIX_LENGTH = 16
const BRIDGE_MAC = '02:00:00:00:00:01'

/** `ip netns` keeps its names here. Mounting over it hides the host's namespaces. */
const RUN_DIR = '/run'
const SHM_DIR = '/dev/shm'
/** A disk's normal size. A tmpfs only uses memory for what is written to it. */
const DISK_SIZE = '2g'
/** The free space left on a "full" disk. */
const FULL_DISK_SLACK_BYTES = 16_384

/** Drops packets at the receiver, so the sender sees no error. */
const SERVER_FILTER = `
table ip chaos {
  set cut { type ipv4_addr; }
  chain loss { }
  chain input {
    type filter hook input priority 0;
    ip saddr @cut drop
    ip saddr ${CLIENT_HOST} accept
    jump loss
  }
}
`

/** Drops packets on their way to the relays. */
const RELAYS_FILTER = `
table ip chaos {
  set cut { type ipv4_addr . ipv4_addr; }
  chain input {
    type filter hook input priority 0;
    ip saddr . ip daddr @cut drop
  }
}
`

const LIB_DIR = '/usr/lib'

export class Namespaces {
  /** Whether the kernel can delay, duplicate and reorder packets. */
  readonly hasNetem: boolean
  private readonly ids: number[] = []
  private readonly clockLibrary: string | null
  private readonly fullDisks = new Set<number>()

  /** @throws UsageError if any setup step fails. */
  constructor(ids: readonly number[]) {
    runOrThrow('mount', '-t', 'tmpfs', 'tmpfs', RUN_DIR)
    // libfaketime keeps a semaphore there per pid. Pids start over in each new PID
    // namespace, so it could block on a semaphore held by a killed process.
    runOrThrow('mount', '-t', 'tmpfs', 'tmpfs', SHM_DIR)
    runOrThrow('ip', 'link', 'set', 'lo', 'up')
    // Pin the MAC address. Otherwise the bridge borrows one from a port and may change
    // it when a port is added, and packets to the old address get lost.
    runOrThrow('ip', 'link', 'add', 'raft', 'address', BRIDGE_MAC, 'type', 'bridge')
    runOrThrow('ip', 'addr', 'add', `${CLIENT_HOST}/${PREFIX_LENGTH}`, 'dev', 'raft')
    runOrThrow('ip', 'link', 'set', 'raft', 'up')
    runOrThrow('nft', RELAYS_FILTER)
    for (const id of ids) this.add(id)
    const [firstId = 0] = ids
    const netemArgs = ['qdisc', 'add', 'dev', 'eth0', 'root', 'netem', 'delay', '1ms']
    this.hasNetem = runInNamespace(firstId, 'tc', ...netemArgs).status === 0
    if (this.hasNetem)
      runInNamespace(firstId, 'tc', 'qdisc', 'del', 'dev', 'eth0', 'root')
    this.clockLibrary = findClockLibrary()
  }

  /** Sets up the namespace, disk and clock for one more server. */
  add(id: number): void {
    const relayHosts = this.ids.flatMap((other) => [
      this.relayHost({ from: id, to: other }),
      this.relayHost({ from: other, to: id }),
    ])
    this.ids.push(id)
    const name = namespaceName(id)
    const peerEnd = `peer name eth0 netns ${name}`
    // Batched, because these calls block the event loop and stall the relays.
    runIpBatch(
      [],
      [
        ...[this.proxyHost(id), ...relayHosts].map(
          (host) => `addr add ${host}/${PREFIX_LENGTH} dev raft`,
        ),
        `netns add ${name}`,
        `link add ${vethName(id)} type veth ${peerEnd}`,
        `link set ${vethName(id)} master raft up`,
      ],
    )
    runIpBatch(
      ['-n', name],
      [
        'link set lo up',
        `addr add ${this.serverHost(id)}/${PREFIX_LENGTH} dev eth0`,
        'link set eth0 up',
      ],
    )
    stdoutOrThrow(runInNamespace(id, 'nft', SERVER_FILTER), 'nft')
    mkdirSync(this.dataDir(id))
    runOrThrow(
      'mount',
      '-t',
      'tmpfs',
      '-o',
      `size=${DISK_SIZE}`,
      'tmpfs',
      this.dataDir(id),
    )
    this.setClock(id, 0)
  }

  get hasClocks(): boolean {
    return this.clockLibrary !== null
  }

  serverHost(id: number): string {
    return `${SUBNET}.0.${id + 1}`
  }

  proxyHost(id: number): string {
    return `${SUBNET}.${id + 1}.254`
  }

  /** Each link has its own source address, so that filters can match its packets. */
  relayHost({ from, to }: DirectedLink): string {
    return `${SUBNET}.${from + 1}.${to + 1}`
  }

  /** The mount point of the server's disk. */
  dataDir(id: number): string {
    return join(RUN_DIR, `disk-${id}`)
  }

  /** Wraps a command so that it execs in the server's namespace, keeping its pid. */
  wrapCommand(id: number, argv: readonly string[]): string[] {
    // Set through `env` so that `ip` doesn't preload the library too. The state it left
    // behind would confuse the program that it execs.
    const faketimePrefix = this.clockLibrary
      ? [
          'env',
          `LD_PRELOAD=${this.clockLibrary}`,
          `FAKETIME_TIMESTAMP_FILE=${clockFile(id)}`,
          // Reread the clock file every second.
          'FAKETIME_CACHE_DURATION=1',
          // Leave the monotonic clock alone: it can't jump on a real machine either.
          'FAKETIME_DONT_FAKE_MONOTONIC=1',
        ]
      : []
    return ['ip', 'netns', 'exec', namespaceName(id), ...faketimePrefix, ...argv]
  }

  /** Drops packets from `from` when they reach `to`. */
  setCut({ from, to }: DirectedLink, isCut: boolean): void {
    const verb = isCut ? 'add' : 'delete'
    const sources = [this.serverHost(from), this.relayHost({ from, to })]
    const nftCommand = `${verb} element ip chaos cut`
    stdoutOrThrow(
      runInNamespace(to, 'nft', `${nftCommand} { ${sources.join(', ')} }`),
      'nft',
    )
    // Also drop replies on connections that `to` opened.
    runOrThrow(
      'nft',
      `${nftCommand} { ${this.serverHost(from)} . ${this.relayHost({ from: to, to: from })} }`,
    )
  }

  setCable(id: number, isPluggedIn: boolean): void {
    runOrThrow('ip', 'link', 'set', vethName(id), isPluggedIn ? 'up' : 'down')
  }

  /** @param percent the fraction of incoming peer packets to drop. */
  setLoss(id: number, percent: number): void {
    const rule = `add rule ip chaos loss numgen random mod 100 < ${percent} drop`
    runInNamespace(id, 'nft', 'flush chain ip chaos loss')
    if (percent > 0) runInNamespace(id, 'nft', rule)
  }

  /** @param kbits the outgoing bandwidth in kbit/s, or null for no limit. */
  setRate(id: number, kbits: number | null): void {
    const qdiscArgs = [
      'tbf',
      'rate',
      `${kbits}kbit`,
      'burst',
      '16kbit',
      'latency',
      '400ms',
    ]
    this.shape(id, kbits === null ? null : qdiscArgs)
  }

  /** Delays, duplicates and reorders outgoing packets. @param ms null to stop. */
  setNetem(id: number, ms: number | null): void {
    const delay = ['delay', `${ms}ms`, `${ms}ms`]
    const qdiscArgs = ['netem', ...delay, 'duplicate', '5%', 'reorder', '25%']
    this.shape(id, ms === null ? null : qdiscArgs)
  }

  setDiskFull(id: number, isFull: boolean): void {
    if (isFull === this.fullDisks.has(id)) return
    const diskDir = this.dataDir(id)
    const usedBytes = Number(runOrThrow('du', '-s', '-B1', diskDir).split('\t')[0])
    const size = isFull ? `${usedBytes + FULL_DISK_SLACK_BYTES}` : DISK_SIZE
    // Shrink the disk to fit its contents, which is instant and takes no memory.
    runOrThrow('mount', '-o', `remount,size=${size}`, diskDir)
    if (isFull) this.fullDisks.add(id)
    else this.fullDisks.delete(id)
  }

  /** @param seconds the clock's offset; negative sets it back. */
  setClock(id: number, seconds: number): void {
    writeFileSync(clockFile(id), `${seconds < 0 ? '-' : '+'}${Math.abs(seconds)}s`)
  }

  /** Heals every fault except cut links. */
  heal(ids: readonly number[]): void {
    for (const id of ids) {
      this.setCable(id, true)
      this.setLoss(id, 0)
      this.shape(id, null)
      this.setDiskFull(id, false)
      this.setClock(id, 0)
    }
  }

  /** Copies each disk to a directory, since the disks vanish with the namespaces. */
  copyDisks(folderOf: (id: number) => string): void {
    for (const id of this.ids) {
      cpSync(this.dataDir(id), folderOf(id), { recursive: true })
    }
  }

  private shape(id: number, shape: readonly string[] | null): void {
    const rootArgs = ['dev', 'eth0', 'root']
    if (shape)
      stdoutOrThrow(
        runInNamespace(id, 'tc', 'qdisc', 'replace', ...rootArgs, ...shape),
        'tc',
      )
    else runInNamespace(id, 'tc', 'qdisc', 'del', ...rootArgs)
  }
}

function namespaceName(id: number): string {
  return `server-${id}`
}

/** The bridge's end of a server's veth pair. */
function vethName(id: number): string {
  return `cable-${id}`
}

function clockFile(id: number): string {
  return join(RUN_DIR, `clock-${id}`)
}

function findClockLibrary(): string | null {
  if (!existsSync(LIB_DIR)) return null
  const found = readdirSync(LIB_DIR)
    .map((name) => join(LIB_DIR, name, 'faketime/libfaketimeMT.so.1'))
    .find((file) => existsSync(file))
  return found ?? null
}

function runInNamespace(id: number, ...argv: readonly string[]) {
  return spawnSync('ip', ['netns', 'exec', namespaceName(id), ...argv], {
    encoding: 'utf8',
  })
}

function runOrThrow(command: string, ...args: readonly string[]): string {
  return stdoutOrThrow(spawnSync(command, args, { encoding: 'utf8' }), command)
}

/** Runs several `ip` commands in one process. */
function runIpBatch(options: readonly string[], commands: readonly string[]): void {
  const argv = [...options, '-batch', '-']
  stdoutOrThrow(
    spawnSync('ip', argv, { encoding: 'utf8', input: commands.join('\n') }),
    'ip',
  )
}

function stdoutOrThrow(
  result: ReturnType<typeof runInNamespace>,
  command: string,
): string {
  if (result.status === 0) return result.stdout
  const reason = result.error?.message ?? result.stderr.trim()
  throw new UsageError(`cannot set up the servers’ network: ${command}: ${reason}`)
}
