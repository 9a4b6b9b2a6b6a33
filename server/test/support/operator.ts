/** The steps of docs/running.md, in a simulated data center. */
import { expect } from 'vitest'
import type { Member } from '../../src/members.ts'
import { type DataCenter, type Host, logSummaryOf, memberAt } from './data-center.ts'
import { copyDisk, pairsOf, replayDisk, restoreDisk } from './disks.ts'
import { type CommandLine, Directory } from './simulated-process.ts'

export const FOUNDERS = [0, 1, 2].map((machine) => memberAt(machine))

/** Knows which machines are supposed to be members, and which writes they must have. */
export class Operator {
  readonly dc: DataCenter
  members: Host[]
  cluster = ''
  private nextId = 3
  private restoredKeys: readonly string[] = []

  constructor(dc: DataCenter) {
    this.dc = dc
    this.members = dc.hosts.slice(0, 3)
  }

  /** Starts two servers, and the third soon or late. One may crash for a long time. */
  async found(): Promise<void> {
    const { dc } = this
    const late = dc.pick(...this.members)
    const start = (host: Host) =>
      dc.start(host, { own: memberAt(host.number), cluster: FOUNDERS })
    const early = this.members.filter((host) => host !== late)
    for (const host of early) start(host)
    const away = dc.pick(...early, undefined, undefined)
    if (away || dc.pick(true, false))
      await dc.until('two servers commit a write', () => this.keysOf().length > 0)
    if (away) dc.stop(away)
    start(late)
    const count = this.keysOf().length
    await dc.until('a write commits', () => this.keysOf().length > count + 1)
    if (away) start(away)
    // The window in which a lost disk goes unnoticed ends once all have seen every start.
    await this.settle()
    await dc.wait(200)
    await this.settle()
    dc.hasFaults = true
  }

  /** How a new server comes in: by itself, or through `add-server`. */
  commandFor(own: Member, how = this.dc.pick('--join', '--cluster', 'add-server')) {
    const others = this.members.map(
      ({ number, command }) => command?.own ?? memberAt(number),
    )
    const peers = others.filter(({ id, raft }) => id !== own.id && raft !== own.raft)
    const command: CommandLine = {
      own,
      ...(how === '--join' && { join: peers.map(({ http }) => http) }),
      ...(how === '--cluster' && { cluster: [...peers, own] }),
    }
    return command
  }

  newMember({ number }: Host): Member {
    return memberAt(number, this.nextId++)
  }

  async add(host: Host, own = this.newMember(host)): Promise<void> {
    const command = this.commandFor(own)
    host.directory = new Directory()
    this.dc.start(host, command)
    if (!command.join && !command.cluster)
      expect(await this.dc.admin(this.members, (admin) => admin.add(own))).toBeNull()
    this.members.push(host)
    await this.untilAgreed()
  }

  async remove(host: Host): Promise<void> {
    const { id } = ownOf(host)
    this.dc.stop(host)
    this.members = this.members.filter((each) => each !== host)
    expect(await this.dc.admin(this.members, (admin) => admin.remove(id))).toBeNull()
  }

  /** Rewrites a stopped survivor's directory. It becomes the only member. */
  restore(host: Host): void {
    const { directory } = host
    const keys = new Set(keysOn(directory))
    this.restoredKeys = this.keysOf().filter((key) => keys.has(key))
    const restored = restoreDisk(
      directory.storage,
      'survivor',
      memberAt(host.number),
      this.dc.nowMs,
    )
    directory.storage = restored.storage
    directory.files.set('cluster', restored.cluster)
    this.cluster = restored.cluster
    this.members = [host]
  }

  /** As in deploy/: every server keeps its first command line. */
  async restartEmpty(hosts: readonly Host[]): Promise<void> {
    for (const host of hosts) {
      this.dc.stop(host)
      host.directory = new Directory()
    }
    for (const host of hosts) {
      await this.dc.wait(20, 300)
      this.dc.start(host, { own: memberAt(host.number), cluster: FOUNDERS })
    }
  }

  /** Whether some server has founded a cluster other than these. */
  hasRival(...clusters: readonly string[]): boolean {
    return this.dc.hosts.some(({ process }) => {
      const cluster = process && logSummaryOf(process).cluster
      return cluster && !clusters.includes(cluster)
    })
  }

  async expectNothingLost(): Promise<void> {
    await this.settle()
    const expected = [...this.restoredKeys, ...this.keysOf()]
    await this.settle()
    expect(this.members).toHaveLength(3)
    for (const { directory } of this.members) {
      const keys = new Set(keysOn(directory))
      expect(expected.filter((key) => !keys.has(key))).toEqual([])
    }
  }

  /** Ends the faults, and waits until every member has applied a new write. */
  async settle(): Promise<void> {
    const { dc } = this
    dc.endFaults()
    await this.untilAgreed()
    const count = this.keysOf().length
    await dc.until('a write commits', () => this.keysOf().length > count)
    const key = this.keysOf().at(-1) as string
    const hasKey = ({ process }: Host) =>
      process?.node.service.readStale({ op: 'get', key }).result.kind === 'found'
    await dc.until('every member has it', () => this.members.every(hasKey))
  }

  async untilAgreed(): Promise<void> {
    const addresses = (members: readonly Member[]) =>
      `${members.map(({ id, raft }) => `${id}=${raft}`).sort()}`
    const expected = addresses(this.members.map(ownOf))
    const agrees = ({ process }: Host) => {
      const view = process?.membership.view()
      return view?.committed && addresses(view.members) === expected
    }
    await this.dc.until(`the members are ${expected}`, () => this.members.every(agrees))
  }

  private keysOf(): readonly string[] {
    const { acknowledged } = this.dc
    this.cluster ||= [...acknowledged].find(([, keys]) => keys.length > 0)?.[0] ?? ''
    return acknowledged.get(this.cluster) ?? []
  }
}

export function ownOf({ command }: Host): Member {
  return (command as CommandLine).own
}

export function copyOf({ storage, files }: Directory): Directory {
  const copy = new Directory()
  copyDisk(storage, copy.storage)
  for (const [name, text] of files) copy.files.set(name, text)
  return copy
}

export function keysOn({ storage }: Directory): string[] {
  return pairsOf(replayDisk(storage)).map(({ key }) => key)
}
