/** Injects and heals network and disk faults, and records each in the test log. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Fault } from '../../base/testlog/event.ts'
import type { ClusterHandle } from './cluster-handle.ts'
import type { Namespaces } from './namespaces.ts'
import type { DirectedLink } from './network.ts'
import { fetchText } from './requests.ts'

const RETRY_MS = 50
/** After a failed write, a server may take this long to notify its clients and exit. */
const EXIT_GRACE_MS = 3_000

export class FaultInjector {
  private readonly cluster: ClusterHandle
  /** The servers that were told to isolate themselves, and whether each confirmed it. */
  private readonly blocks = new Map<number, boolean>()
  /** Until when each server may exit because of a full disk. Infinite while it's full. */
  private readonly mayExitUntil = new Map<number, number>()

  constructor(cluster: ClusterHandle) {
    this.cluster = cluster
  }

  isBlocked(id: number): boolean {
    return this.blocks.get(id) === true
  }

  /** Tells a server to isolate itself from its peers. @returns whether it responded. */
  async block(id: number): Promise<boolean> {
    if (this.isBlocked(id)) return true
    if (this.cluster.processState(id) === 'down') return false
    // Record it first: even if the response is lost, the server may need unblocking.
    this.blocks.set(id, false)
    const response = await fetchText(this.cluster.address(id), 'POST', '/block')
    if (response !== null) this.confirmBlock(id)
    return this.isBlocked(id)
  }

  confirmBlock(id: number): void {
    if (this.blocks.get(id) !== false) return
    this.blocks.set(id, true)
    this.cluster.logFault(`isolate server ${id}`, { kind: 'disconnect', peer: id })
  }

  async unblock(id: number): Promise<boolean> {
    if (!this.blocks.has(id)) return true
    if ((await fetchText(this.cluster.address(id), 'POST', '/unblock')) === null)
      return false
    this.endBlock(id, `reconnect server ${id}`, { kind: 'reconnect' })
    return true
  }

  /** Logs the end of a block, if any. It lives in the server's memory, so an exit ends it. */
  endBlock(id: number, msg: string, fault: Fault): void {
    if (this.isBlocked(id)) this.cluster.logFault(msg, { ...fault, peer: id })
    this.blocks.delete(id)
  }

  /** Cuts one direction only. */
  cut(link: DirectedLink): void {
    const { cluster } = this
    if (cluster.network.isCut(link)) return
    cluster.network.setCut(link, true)
    cluster.logFault(`cut the link ${formatLink(link)}`, { kind: 'cut', ...link })
  }

  restore(link: DirectedLink): void {
    const { cluster } = this
    if (!cluster.network.isCut(link)) return
    cluster.network.setCut(link, false)
    cluster.logFault(`restore the link ${formatLink(link)}`, { kind: 'mend', ...link })
  }

  /** @param delayMs the delay per message, or 0 to remove it. */
  delay(link: DirectedLink, delayMs: number): void {
    const { cluster } = this
    if (cluster.network.delayMs(link) === delayMs) return
    const wasSlow = cluster.network.delayMs(link) > 0
    cluster.network.setDelay(link, delayMs)
    const name = formatLink(link)
    if (delayMs === 0) {
      cluster.logFault(`stop delaying the link ${name}`, { kind: 'fast-link', ...link })
    } else if (!wasSlow) {
      const text = `delay the link ${name} by ${delayMs} ms`
      cluster.logFault(text, { kind: 'slow-link', ...link })
    }
  }

  /** Injects or heals a machine-level fault. Does nothing without namespaces. */
  machineFault(
    id: number,
    msg: string,
    kind: string,
    action: (namespaces: Namespaces) => void,
  ): void {
    const { namespaces } = this.cluster
    if (!namespaces) return
    action(namespaces)
    this.cluster.logFault(msg, { kind, peer: id })
  }

  fillDisk(id: number): void {
    this.mayExitUntil.set(id, Number.POSITIVE_INFINITY)
    const text = `fill the disk of server ${id}`
    this.machineFault(id, text, 'full-disk', (namespaces) =>
      namespaces.setDiskFull(id, true),
    )
  }

  /** Also restarts the server if the full disk made it exit. */
  freeDisk(id: number): void {
    if (!this.isDiskFull(id)) return
    const text = `free up the disk of server ${id}`
    this.machineFault(id, text, 'empty-disk', (namespaces) =>
      namespaces.setDiskFull(id, false),
    )
    // A write may have failed a moment ago, in which case the server is about to exit.
    this.mayExitUntil.set(id, performance.now() + EXIT_GRACE_MS)
    this.cluster.launch(id)
  }

  isDiskFull(id: number): boolean {
    return this.mayExitUntil.get(id) === Number.POSITIVE_INFINITY
  }

  /** Whether the server's disk is full, or was a moment ago. */
  wasDiskRecentlyFull(id: number): boolean {
    return performance.now() < (this.mayExitUntil.get(id) ?? 0)
  }

  /** Heals every fault, and restarts the servers that are down. */
  async heal(): Promise<void> {
    const { cluster } = this
    cluster.namespaces?.heal(cluster.ids)
    for (const id of this.mayExitUntil.keys()) this.freeDisk(id)
    for (const link of cluster.links) {
      this.restore(link)
      this.delay(link, 0)
    }
    for (const id of cluster.ids) {
      cluster.resume(id)
      cluster.launch(id)
    }
    // A server that has just resumed may need a moment to respond.
    for (const id of cluster.ids) {
      for (let tries = 0; tries < 20 && !(await this.unblock(id)); tries += 1) {
        await sleep(RETRY_MS)
      }
    }
  }
}

function formatLink({ from, to }: DirectedLink): string {
  return `${from} → ${to}`
}
