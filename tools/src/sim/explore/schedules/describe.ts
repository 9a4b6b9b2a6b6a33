import { pluralize } from '../../../base/testlog/plural.ts'
import { describeTrace } from '../../model-check/describe.ts'
import { getFaultKind } from '../../simulator/faults/index.ts'
import type { DirectoryScenario, DirectoryStep } from '../storage/directory-scenario.ts'
import type { WalScenario } from '../storage/wal-scenario.ts'
import type { Schedule, ScheduledFault } from './schedule.ts'

/**
 * Describes a schedule for a report, with one line per fault.
 *
 * @param untilMs the end of the run; later faults are omitted.
 */
export function describeSchedule(schedule: Schedule, untilMs = Infinity): string[] {
  if (schedule.story) return describeTrace(schedule.story)
  const { faults, durationMs, file, folder, commandLength, lease, forgets } = schedule
  const lines = faults
    .filter(({ atMs }) => atMs <= untilMs)
    .map(
      (fault) => `at ${fault.atMs} ms ${describeFault(fault)}${describeDuration(fault)}`,
    )
  if (commandLength) lines.unshift(`each command has ${commandLength} characters`)
  lines.unshift(...describeTimeouts(schedule))
  if (lease) lines.unshift('reads are served under a leader lease')
  const haveStopped = faults.length > 0 && durationMs <= untilMs
  const endLines = haveStopped ? [`at ${durationMs} ms the faults stop`] : []
  if (schedule.freezes) {
    const preposition = schedule.freezes === 'leader' ? 'with' : 'without'
    endLines.push(
      `then a minority ${preposition} the leader freezes, and a client tries it first`,
    )
  }
  if (forgets) endLines.push('then a follower restarts without its last entry')
  return [...lines, ...endLines, ...describeFile(file), ...describeDirectory(folder)]
}

function describeTimeouts({ electionTimeouts }: Schedule): string[] {
  if (!electionTimeouts) return []
  const [first, restarted] = [electionTimeouts.first, electionTimeouts.restarted].map(
    (ranges) => ranges.map((range) => range.join('-')).join(', '),
  )
  return [`the election timeouts are ${first} ms, and ${restarted} ms after a restart`]
}

function describeFile(file: WalScenario | null): string[] {
  if (!file) return []
  let lastIndex = 0
  const steps = file.steps.map((step) => {
    if (step.kind === 'sync') return 'sync'
    if (step.kind === 'vote')
      return `term ${step.term} and ${step.votedFor === null ? 'no vote' : `a vote for ${step.votedFor}`}`
    // As in the run, where shrinking may have removed earlier entries.
    lastIndex = Math.min(step.index, lastIndex + 1)
    return `entry ${lastIndex} (term ${step.term})`
  })
  return [
    `write-ahead log operations: ${[...steps, 'sync'].join(', ')}`,
    `then ${FILE_FAULT_DESCRIPTIONS[file.trouble.kind]}`,
  ]
}

function describeDirectory(folder?: DirectoryScenario | null): string[] {
  if (!folder) return []
  const steps = folder.steps.map(describeStep).join('; ')
  const operations = pluralize(folder.failsAfter, 'file operation')
  const timing = `after ${operations} of the last step, or when it ends`
  return [`log and snapshot operations: ${steps}`, `then power is lost ${timing}`]
}

export function describeStep(step: DirectoryStep): string {
  switch (step.kind) {
    case 'vote':
      return `start a new term and vote for ${step.votedFor}`
    case 'entries': {
      const overwrite = `, replacing the last ${step.back} if they are from an earlier term`
      return `append ${countEntries(step.count)}${step.back > 0 ? overwrite : ''}`
    }
    case 'take': {
      const exclusion =
        step.behind > 0 ? ` but the last ${countEntries(step.behind)}` : ''
      return `snapshot all${exclusion} while appending ${countEntries(step.meanwhile)}`
    }
    case 'install': {
      const [n, direction] = [Math.abs(step.ahead), step.ahead < 0 ? 'before' : 'after']
      const conflict = step.isOther ? ' and conflicts with it' : ''
      return `install a snapshot that ends ${countEntries(n)} ${direction} the end of the log${conflict}`
    }
  }
}

function countEntries(n: number): string {
  return pluralize(n, 'entry', 'entries')
}

const FILE_FAULT_DESCRIPTIONS: Readonly<Record<WalScenario['trouble']['kind'], string>> =
  {
    torn: 'power is lost in the middle of the last write',
    sectors: 'power is lost, and some sectors of the last write are missing',
    power: 'power is lost after the last sync',
    killed: 'the process is killed before the last sync, and power is lost later',
    damage: 'a bit in the file flips',
    zeros: 'a sector of the file is zeroed',
    failure: 'the last sync fails',
    second: 'a second process opens the file',
  }

/** Summarizes a schedule's size. */
export function describeScheduleSize(schedule: Schedule): string {
  const {
    servers,
    faults,
    commandsAtMs,
    clients = [],
    durationMs,
    story: trace,
  } = schedule
  if (trace)
    return `${pluralize(servers, 'server')}, ${pluralize(trace.length, 'event')}`
  return [
    pluralize(servers, 'server'),
    pluralize(faults.length, 'fault'),
    pluralize(commandsAtMs.length, 'command'),
    ...(clients.length > 0 ? [pluralize(clients.length, 'client')] : []),
    `${durationMs} ms`,
  ].join(', ')
}

function describeFault(fault: ScheduledFault): string {
  return getFaultKind(fault).sentence(fault, (id) => {
    if (!fault.fromLeader) return `server ${id}`
    return id === 0 ? 'the leader' : `server (leader + ${id})`
  })
}

function describeDuration(fault: ScheduledFault): string {
  if (fault.forMs === undefined) return ', indefinitely'
  return fault.kind === 'crash'
    ? `, and restarts ${fault.forMs} ms later`
    : `, for ${fault.forMs} ms`
}
