/** Gives each row a lane. The lanes' order is known only once the log has ended. */
import type { RunEvent } from '../../base/events/event.ts'
import { instanceLabel } from '../../base/testlog/step.ts'
import type { Lane } from '../format/page-format.ts'
import { Column } from './columns.ts'
import { MemberHashes } from './member-hashes.ts'
import { MAX_SERVERS, type Server } from './servers.ts'

// Until then, lanes have these numbers. Each server has its own `number`.
const TEST_LANE = MAX_SERVERS
const CLIENT_LANE = MAX_SERVERS + 1
const FIRST_CLIENT_LANE = MAX_SERVERS + 2
/** Any more clients would crush the table, so they all share one lane. */
const MAX_CLIENT_LANES = 5

export interface LaneOrder {
  readonly lanes: Lane[]
  /** Turns a column of lane numbers into positions in `lanes`. */
  toPositions(column: Column): Int32Array
}

export class Lanes {
  /** The lane number of each row. */
  readonly column = new Column()
  /** Only the clients' rows have a value here. */
  readonly clients = new Column()
  readonly memberHashes = new MemberHashes()
  /** Maps client IDs to lane numbers. */
  private readonly clientLanes = new Map<number, number>()
  private hasOtherClients = false

  add(event: RunEvent, server: Server | null): void {
    if (server) this.column.push(server.number)
    else if (!event.fromClient) this.column.push(TEST_LANE)
    else {
      const clientLane = this.laneOfClient(event)
      if (clientLane === null) this.hasOtherClients = true
      this.clients.push(event.client ?? -1)
      this.column.push(clientLane ?? CLIENT_LANE)
    }
  }

  /** The client's own lane, or null if it has to share one. */
  private laneOfClient({ client }: RunEvent): number | null {
    if (client === undefined) return null
    const existing = this.clientLanes.get(client)
    if (existing !== undefined || this.clientLanes.size >= MAX_CLIENT_LANES)
      return existing ?? null
    const lane = FIRST_CLIENT_LANE + this.clientLanes.size
    this.clientLanes.set(client, lane)
    return lane
  }

  /** The test comes first, then the clients, and then the servers. */
  order(servers: Iterable<Server>, names: ReadonlyMap<number, string>): LaneOrder {
    const lanes = new Map<number, Lane>([
      [TEST_LANE, { kind: 'test', id: -1, label: 'TEST' }],
    ])
    if (this.hasOtherClients) {
      lanes.set(CLIENT_LANE, { kind: 'client', id: -1, label: 'CLIENTS' })
    } else {
      for (const [id, number] of [...this.clientLanes].sort(([a], [b]) => a - b))
        lanes.set(number, { kind: 'client', id, label: `${id}` })
    }
    for (const { id, instance, number } of [...servers].sort((a, b) => a.id - b.id)) {
      const hash = this.memberHashes.hashOf(id)
      const label = names.get(id) ?? instanceLabel(id, instance)
      lanes.set(number, { kind: 'server', id, label, ...(hash && { hash }) })
    }
    // A client that isn't listed is in the shared lane, which follows the test's.
    const positions = new Int32Array(FIRST_CLIENT_LANE + MAX_CLIENT_LANES).fill(1)
    for (const [position, number] of [...lanes.keys()].entries())
      positions[number] = position
    return {
      lanes: [...lanes.values()],
      toPositions: (column) => column.toArray().map((number) => positions[number] ?? 0),
    }
  }
}
