import { InvariantViolation, type Part, type Simulation } from '../../simulator/index.ts'
import { logUniform, pick, type Random } from '../../simulator/random.ts'
import type { ClientPlan, GeneratorOptions, Schedule } from './schedule.ts'

/** The probability that a schedule has clients, if the part serves them. */
const CLIENTS_CHANCE = 0.6
const MAX_CLIENTS = 5
const MAX_KEYS = 3
const MAX_OPERATIONS = 60
const GAP_MS = [1, 500] as const
/** The probability of adding other kinds of reads, and how many per operation. */
const OTHER_READS_CHANCE = 0.5
const OTHER_READS_FRACTION = [0.1, 0.8] as const

/**
 * How long a request may stay pending on a server. Services have deadlines of a few
 * seconds, and a slow clock stretches them.
 */
const RESPONSE_DEADLINE_MS = 10_000
/** How often to check for pending requests. */
const POLL_MS = 100

/** Adds clients to some of the schedules. */
export function withClients(
  schedule: Schedule,
  random: Random,
  generate: NonNullable<Part['clients']>['draw'],
): Schedule {
  if (random() >= CLIENTS_CHANCE) return schedule
  const clientCount = 1 + Math.floor(random() * MAX_CLIENTS)
  const keyCount = 1 + Math.floor(random() * MAX_KEYS)
  const gapMs = Math.round(logUniform(random, ...GAP_MS))
  const clients = Array.from({ length: clientCount }, (_, clientId): ClientPlan => {
    // Most start with the cluster; the others join later.
    const startsAtMs = pick(random, [0, 0, Math.round(random() * schedule.durationMs)])
    const length = 1 + Math.floor(random() * MAX_OPERATIONS)
    const operations = Array.from({ length }, (_, i) =>
      generate(random, `key ${Math.floor(random() * keyCount)}`, `${clientId}.${i} `),
    )
    return { startsAtMs, gapMs, operations }
  })
  return { ...schedule, clients }
}

/** In some schedules, mixes other kinds of reads into the clients' operations. */
export function withOtherReads(
  schedule: Schedule,
  random: Random,
  _options: GeneratorOptions,
  part?: Pick<Part, 'clients'>,
): Schedule {
  const { clients, servers } = schedule
  const generate = part?.clients?.drawRead
  if (!clients || !generate || random() >= OTHER_READS_CHANCE) return schedule
  const fraction = logUniform(random, ...OTHER_READS_FRACTION)
  const withReads = (operations: readonly object[]) =>
    operations.flatMap((operation) => {
      if (random() >= fraction) return [operation]
      return [
        generate(random, `key ${Math.floor(random() * MAX_KEYS)}`, servers),
        operation,
      ]
    })
  return {
    ...schedule,
    clients: clients.map((client) => ({
      ...client,
      operations: withReads(client.operations),
    })),
  }
}

/** The clients of a run. */
export class ClientWorkload {
  private readonly clientRuns: Promise<void>[] = []
  private readonly simulation: Simulation
  private isStopped = false

  constructor(simulation: Simulation) {
    this.simulation = simulation
  }

  start({ gapMs, operations }: ClientPlan): void {
    const { clients } = this.simulation.part
    if (!clients) return
    const environment = this.simulation.join()
    const execute = clients.join(environment)
    const { clock } = environment
    const pause = () => new Promise<void>((resolve) => clock.setTimeout(resolve, gapMs))
    const runOperations = async () => {
      for (const operation of operations) {
        if (this.isStopped) return
        await execute(operation)
        await pause()
      }
    }
    this.clientRuns.push(runOperations())
  }

  /** Stops clients from starting new operations. */
  stop(): void {
    this.isStopped = true
  }

  /**
   * Lets each client finish its operation once the cluster is healthy again.
   *
   * @throws InvariantViolation if a server doesn't respond.
   */
  async end(): Promise<void> {
    if (this.clientRuns.length === 0) return
    await this.simulation.until(Promise.all(this.clientRuns))
    await this.assertNoPendingRequests()
    await this.assertAvailable()
  }

  /** No request may stay pending forever, even if its client has given up. */
  private async assertNoPendingRequests(): Promise<void> {
    const { simulation } = this
    const pendingAt = (id: number) => simulation.view(id).waiting ?? 0
    const deadline = simulation.clock.now() + RESPONSE_DEADLINE_MS
    for (;;) {
      const id = simulation.ids.find((id) => pendingAt(id) > 0)
      if (id === undefined) return
      if (simulation.clock.now() >= deadline) {
        throw new InvariantViolation(
          'Every Request Is Answered',
          `the cluster has been healthy for ${RESPONSE_DEADLINE_MS / 1000} s, ` +
            `but server ${id} still has ${pendingAt(id)} pending client request(s)`,
          { kind: 'unanswered', server: id },
        )
      }
      await simulation.sleep(POLL_MS)
    }
  }

  /** A client that joins now must be served. */
  private async assertAvailable(): Promise<void> {
    const { simulation } = this
    const { clients } = simulation.part
    if (!clients) return
    const environment = simulation.join()
    const operation = clients.draw(environment.random, 'last', 'last')
    const since = simulation.clock.now()
    await simulation.until(clients.join(environment)(operation))
    const { type, f = 'request' } = simulation.history.clients.rows.at(-1) ?? {}
    if (type === 'ok') return
    throw new InvariantViolation(
      'Availability',
      `all servers and links are healthy, but a client’s ${f} failed`,
      {
        kind: 'stall',
        since,
        missing: `client ${environment.id}’s ${f} was never done`,
      },
    )
  }
}
