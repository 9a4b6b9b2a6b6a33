/** A service on a single-server cluster, in virtual time. */
import { silentLogger, VirtualClock } from 'tools/simulator'
import type { Member } from '../../src/messages.ts'
import { ConsensusModule } from '../../src/raft.ts'
import { KeyValueService, type KeyValueServiceOptions } from '../../src/service.ts'
import type { StateMachine } from '../../src/snapshots.ts'
import { MemoryStorage } from '../../src/storage.ts'

class CountingStorage extends MemoryStorage {
  syncs = 0

  override sync(): void {
    this.syncs += 1
    super.sync()
  }
}

/** For tests that don't care what the entries do. */
export const noOpStateMachine: StateMachine = {
  snapshot: () => [].values(),
  restore: () => ({ add() {}, end() {} }),
}

/** The members of a cluster of this size. */
export function createMembers(size: number): Member[] {
  return Array.from({ length: size }, (_, id) => ({ id, address: `server-${id}` }))
}

const MAX_ELECTION_MS = 400

export class SingleServer {
  readonly clock = new VirtualClock()
  readonly storage: CountingStorage
  readonly consensus: ConsensusModule
  readonly service: KeyValueService

  constructor(
    options: Partial<KeyValueServiceOptions> = {},
    storage = new CountingStorage(),
  ) {
    this.storage = storage
    this.service = new KeyValueService({
      clock: this.clock,
      consensus: () => this.consensus,
      ...options,
    })
    this.consensus = new ConsensusModule({
      id: 0,
      members: createMembers(1),
      connect: () => [],
      clock: this.clock,
      random: () => 0.5,
      timing: { electionTimeout: [150, 300], heartbeatInterval: 50 },
      logger: silentLogger,
      storage: this.storage,
      apply: (entry) => this.service.apply(entry),
      stateMachine: this.service,
      onChange: (report) => this.service.onChange(report),
    })
  }

  /** Starts the server, and advances the clock until it's the leader. */
  elect(): this {
    this.consensus.start()
    this.clock.advance(MAX_ELECTION_MS)
    return this
  }

  /** @returns the snapshot's last index, or null if the server stops first. */
  takeSnapshot(): Promise<number | null> {
    this.consensus.takeSnapshot()
    return new Promise((resolve) => this.consensus.snapshots.whenTaken(resolve))
  }
}
