/**
 * Runs a machine on part 7 for one seed. Each command travels as a put to a key of its own,
 * which is its number. So the explorer's clients and checks work as they are, and a large
 * command can't make a slow link look like a bug.
 */
import type { Operation, Result } from '../../../../part7/src/kv.ts'
import { ConsensusModule } from '../../../../part7/src/raft.ts'
import type { Store } from '../../../../part7/src/sessions.ts'
import { KeyValueNode, part as part7, TIGHT_LIMITS } from '../../../../part7/test/lab.ts'
import { createWorkloadClient } from '../../../../part7/test/support/client.ts'
import { testLogger } from '../../base/testlog/logger.ts'
import { logTestEnd, logTestStart } from '../../base/testlog/test-markers.ts'
import { ScheduleRun } from '../../sim/explore/run/run.ts'
import { withClients } from '../../sim/explore/schedules/clients.ts'
import { generateSchedule } from '../../sim/explore/schedules/generate.ts'
import {
  FAULT_KINDS,
  type GeneratorOptions,
  type Schedule,
} from '../../sim/explore/schedules/schedule.ts'
import { evidenceOf, withEvidence } from '../../sim/simulator/evidence.ts'
import {
  type ClientEnvironment,
  type Clock,
  type Invariant,
  InvariantViolation,
  type Part,
  type Random,
  randomStreams,
  silentLogger,
} from '../../sim/simulator/index.ts'
import { asViolation } from '../../sim/simulator/invariants/invariant.ts'
import { type Labels, translateLogLine } from '../replica/log-lines.ts'
import { type AnyMachine, discardIfPromise } from '../replica/machine.ts'
import { MachineStore, showOutcome } from '../replica/machine-store.ts'
import { decode, encodeCommand } from '../replica/values/encoding.ts'
import { show } from '../replica/values/plain-data.ts'
import { callUserCode, describeThrown } from '../replica/values/thrown.ts'
import {
  type Lineage,
  MachineChecker,
  type Step,
  stackOf,
  type UserInvariant,
} from './checker.ts'
import { Tape } from './tape.ts'

export interface Subject {
  readonly machine: AnyMachine
  /** The encoded initial state. */
  readonly initial: string
  readonly command: (random: Random, now: number) => unknown
  readonly invariant: UserInvariant | undefined
}

/** Small clusters make readable timelines. File tests never reach a state machine. */
const SCHEDULE_OPTIONS: GeneratorOptions = {
  durationMs: 5_000,
  servers: 3,
  kinds: FAULT_KINDS.filter((kind) => kind !== 'file'),
  hasCommands: false,
  toleratesSlowness: false,
  mayForget: false,
}

/** A command is generated when it's sent, so that it knows the time. */
const drawPlaceholder = (): object => ({})

export class MachineRun {
  private readonly subject: Subject
  private readonly seed: number
  private readonly checker: MachineChecker
  private readonly commands: string[] = []
  /** Every call that involves the user's code goes through it. */
  private readonly tape = new Tape()
  private readonly random: Random
  /** Found by a store, and not yet reported. */
  private violation: unknown = null

  constructor(subject: Subject, seed: number) {
    this.subject = subject
    this.seed = seed
    // Not one of the simulator's streams, since playback draws nothing from it.
    this.random = randomStreams(~seed)()
    this.checker = new MachineChecker(subject.machine, subject.invariant)
  }

  get steps(): Step[] {
    return [...this.checker.expected.values()]
  }

  async run(
    createLogger = (_clock: Clock, _schedule: Schedule, _checked: readonly string[]) =>
      silentLogger,
  ): Promise<InvariantViolation | null> {
    const { tape, checker, subject } = this
    tape.rewind()
    this.violation = null
    const part = this.createPart() as unknown as Part
    const schedule = scheduleWithClients(this.seed, part)
    const run = new ScheduleRun(part, schedule, (clock, checked) =>
      createLogger(clock, schedule, checked),
    )
    const checkInitial = () =>
      checker.checkInvariant(subject.initial, 'before any command,')
    run.simulation.clock.setTimeout(() => tape.call(checkInitial), 0)
    const failure = await run.run()
    if (failure) return asViolation(failure.error)
    try {
      tape.call(() => checker.rerun())
      return null
    } catch (error) {
      return asViolation(error)
    }
  }

  /** Plays the run back. @returns its test log, ending in this failure. */
  async log(violation: InvariantViolation): Promise<Buffer[]> {
    const { seed, subject } = this
    const labels = this.createLabels()
    const lines: Buffer[] = []
    const write = (line: string) =>
      lines.push(Buffer.from(translateLogLine(line, labels)))
    const { message, invariant } = violation
    const fields = { invariant, evidence: evidenceOf(violation) }
    let logEnd = () => {}
    await this.run((clock, { servers }, checked) => {
      const logger = testLogger(
        { write },
        `${subject.machine.name}, seed ${seed}`,
        clock,
      )
      const replay = `simulate(machine, { ...options, seed: ${seed} })`
      logTestStart(logger, {
        part: 'part7',
        network: 'simulated',
        servers,
        seed,
        replay,
        checked,
      })
      logEnd = () => logTestEnd(logger, clock.now(), { message }, { ...fields, checked })
      return logger
    })
    logEnd()
    return lines
  }

  private createLabels(): Labels {
    const texts = this.commands.map((command) => show(decode(command)))
    return {
      command: ({ key }) => texts[Number(key)] as string,
      outcome: (index) =>
        showOutcome(
          this.checker.expected.get(index)?.outcome ?? { error: 'failed its check' },
        ),
    }
  }

  private createPart(): Part<KeyValueNode> {
    return {
      ...part7,
      build: (dependencies) =>
        new KeyValueNode(dependencies, (options) => new ConsensusModule(options), {
          ...TIGHT_LIMITS,
          createStore: () => this.createStore(dependencies.id),
        }),
      // The checker compares the states, and can say where they differ.
      view: (node) => Object.create(part7.view(node), { state: { value: undefined } }),
      rules: [...(part7.rules ?? []), this.createReporter()],
      clients: {
        rpcs: { Register: 'serve', Submit: 'serve' },
        draw: drawPlaceholder,
        join: (environment) => this.createClient(environment),
      },
    }
  }

  private createStore(id: number): Store {
    const store = new MachineStore(this.subject.machine, this.subject.initial)
    const lineage: Lineage = { base: '', commands: [] }
    return {
      size: 0,
      pairs: () => this.tape.call(() => store.pairs()),
      restore: (pair) => store.restore(pair),
      apply: (operation: Operation, index: number): Result => {
        if (operation.op !== 'put') return { kind: 'absent' }
        lineage.base ||= store.encodeState()
        lineage.commands.push(this.commands[Number(operation.key)] as string)
        try {
          this.tape.call(() => this.checker.apply(store, lineage, index, id))
        } catch (error) {
          this.violation = withEvidence(error, { kind: 'apply', server: id, index })
        }
        return { kind: 'changed', version: index, previous: null }
      },
    }
  }

  /** Reports a store's violation as an invariant does, so that the log shows its entry. */
  private createReporter(): Invariant {
    const applied = (): undefined => {
      if (this.violation) throw asViolation(this.violation)
    }
    const text = 'the machine passes its checks'
    return {
      name: 'Machine',
      text,
      section: '2',
      ofLogs: true,
      watch: () => ({ applied }),
    }
  }

  private createClient(environment: ClientEnvironment): () => Promise<void> {
    const execute = createWorkloadClient({
      ...environment,
      send: (to, method, ...rest) =>
        environment.send(to, method === 'Put' ? 'Submit' : method, ...rest),
    })
    return async () => {
      try {
        const key = this.tape.call(() => this.generateCommand(environment.now()))
        await execute({ op: 'put', key, value: '' })
      } catch (error) {
        // Nobody awaits a client yet, but an error in a timer ends the run.
        await new Promise(() =>
          environment.clock.setTimeout(() => {
            throw error
          }, 0),
        )
      }
    }
  }

  /** @returns its key. */
  private generateCommand(now: number): string {
    let command: unknown
    try {
      command = callUserCode(() => this.subject.command(this.random, Math.round(now)))
      if (discardIfPromise(command)) throw new Error('it must be synchronous')
      return String(this.commands.push(encodeCommand(command)) - 1)
    } catch (error) {
      // Otherwise the error is ours, and its stack is of no use.
      const stack = command === undefined ? stackOf(error) : ''
      throw new InvariantViolation(
        'Valid Commands',
        `\`command\` failed: ${describeThrown(error)}${stack}`,
      )
    }
  }
}

/** The explorer leaves two in five schedules without clients. */
function scheduleWithClients(seed: number, part: Part): Schedule {
  let schedule = generateSchedule(seed, SCHEDULE_OPTIONS, part)
  const random = randomStreams(schedule.seed)()
  while (!schedule.clients) schedule = withClients(schedule, random, drawPlaceholder)
  return schedule
}
