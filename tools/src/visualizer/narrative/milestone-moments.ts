/** Puts a run's milestones into words, and groups those that repeat. */

import { describeFault, serverFaultVerb } from '../../base/events/fault-kinds.ts'
import type { Fault } from '../../base/testlog/event.ts'
import { pluralize } from '../../base/testlog/plural.ts'
import { capitalize } from '../../base/testlog/text.ts'
import type { Milestone } from '../facts/milestones.ts'
import { authorOf, membersAt } from '../facts/servers.ts'
import type { OperationSpan, SkippedRetry } from '../format/page-format.ts'
import { NONE, type Timeline } from '../model/timeline.ts'
import {
  describeEntries,
  listIds,
  listWords,
  type MomentKind,
  type MomentList,
  rangeText,
  serverNames,
} from './moments.ts'

/** More operations in a row are counted instead of listed. */
const MAX_LISTED_OPERATIONS = 3

export function addMilestone(
  timeline: Timeline,
  moments: MomentList,
  milestone: Milestone,
): void {
  const { row, lane } = milestone
  const name = () => serverNames(timeline, [lane])
  const group = <T>(
    key: string,
    kind: MomentKind,
    item: T,
    describe: (last: T, all: readonly T[]) => string,
  ) =>
    moments
      .group<T>(key, kind, row, 'stretch', (all) => describe(all.at(-1) ?? item, all))
      .push(item)
  if (milestone.kind === 'fault') addFault(timeline, moments, row, milestone.fault)
  else if (milestone.kind === 'recovery')
    moments.addAbout('recovery', row, lane, describeRecovery(milestone), 'instant')
  else if (milestone.kind === 'membership')
    moments.addAbout('membership', row, lane, describeChange(timeline, milestone))
  else if (milestone.kind === 'truncation') {
    const entries = describeEntries(
      timeline,
      lane,
      row - 1,
      milestone.from,
      milestone.to,
    )
    moments.addAbout('truncation', row, lane, `removed ${entries} from the log`)
  } else if (milestone.kind === 'install') {
    const predicate = `installed the leader’s snapshot, up to entry ${milestone.to}`
    moments.addAbout('install', row, lane, predicate)
  } else if (milestone.kind === 'catchUp') {
    group(`catch-up ${lane}`, 'log', milestone.to, (to) => {
      return `${name()} received ${rangeText('entry', milestone.from, to)}, which it had missed`
    })
  } else if (milestone.kind === 'commit') {
    group(`commit ${lane}`, 'commit', milestone, (last) => {
      return `${name()} committed ${describeEntries(timeline, lane, last.row, milestone.from, last.to)}`
    })
  } else if (milestone.kind === 'stuck') {
    const { entry, isCommitted } = milestone
    group(`accept ${lane} ${isCommitted || entry.term}`, 'log', row, (lastRow) => {
      const entries = describeEntries(timeline, lane, lastRow, entry.index)
      // An entry can be committed without its leader knowing.
      const knowledge = isCommitted
        ? `did not see ${lastRow > row ? 'them' : 'it'} commit for a while`
        : `never learned in term ${entry.term} whether ${lastRow > row ? 'they' : 'it'} committed`
      return `${name()} accepted ${entries}, but ${knowledge}`
    })
  } else if (milestone.kind === 'snapshot') {
    group('taken', 'snapshot', milestone, (_, all) => {
      const lanes = all.map((each) => each.lane)
      // A lagging server may be the last to take one, but of an older state.
      const latest = all.reduce((index, { to }) => Math.max(index, to), 0)
      const what = all.length > 1 ? 'snapshots, the latest' : 'a snapshot'
      return `${serverNames(timeline, lanes)} took ${what} up to entry ${latest}`
    })
  } else if (milestone.kind === 'operation') {
    const { operation } = milestone
    const kind = operation.retries ? 'retry' : 'client'
    group(`${kind} ${operation.outcome}`, kind, operation, (_, all) =>
      describeOperations(all),
    )
  } else if (milestone.kind === 'skip') {
    group(
      `skip ${lane}`,
      'retry',
      milestone,
      (_, all) => `${name()} skipped ${describeSkips(all)}`,
    )
  } else {
    const text = `${name()} asked ${timeline.noun} ${timeline.peer[row]} to take over as leader`
    group(text, 'transfer', row, () => text)
  }
}

function addFault(
  timeline: Timeline,
  moments: MomentList,
  row: number,
  fault: Fault,
): void {
  const { kind, peer = NONE, from = NONE, to = NONE } = fault
  const lane = timeline.laneOfServer(peer)
  if (kind === 'restart' && lane !== NONE)
    moments.addAbout('recovery', row, lane, 'restarted', 'instant')
  else if (kind === 'cut' || kind === 'mend') {
    const verb = kind === 'cut' ? 'cut' : 'restored'
    const describe = (all: readonly Link[]) =>
      `${describeLinks(timeline, all)} ${all.length > 1 ? 'were' : 'was'} ${verb}`
    moments.group(kind, 'fault', row, 'instant', describe).push([from, to])
  } else if (lane !== NONE && !fault.over && serverFaultVerb(kind) !== null) {
    const describe = (lanes: readonly number[]) =>
      `${serverNames(timeline, lanes)} ${serverFaultVerb(kind, new Set(lanes).size)}`
    moments.group(kind, 'fault', row, 'instant', describe).push(lane)
  } else {
    const text = describeFault(
      fault,
      `${lane === NONE ? 'client' : timeline.noun} ${peer}`,
      timeline.message.at(row),
    )
    moments.add('fault', row, capitalize(text))
  }
}

function describeRecovery({ from, to }: { from: number; to: number }): string {
  const found = [
    ...(from > 1 ? ['a snapshot'] : []),
    ...(to >= from ? [rangeText('entry', from, to)] : []),
  ]
  if (found.length === 0) return 'restarted with an empty log'
  return `restarted and recovered ${listWords(found)} from disk`
}

function describeChange(
  timeline: Timeline,
  { row, change: { verb, server }, isCommitted }: Milestone & { kind: 'membership' },
): string {
  const name = server === authorOf(timeline, row) ? 'itself' : `server ${server}`
  if (!isCommitted)
    return `proposed to ${verb} ${name}, but never learned in that term whether the change committed`
  return `${verb === 'add' ? 'added' : 'removed'} ${name}, making the members {${membersAt(timeline, row).join(', ')}}`
}

function describeSkips(all: readonly SkippedRetry[]): string {
  const entries = (indexes: readonly number[]) => {
    const names = [...new Set(indexes)].map(String)
    return `${names.length > 1 ? 'entries' : 'entry'} ${listWords(names)}`
  }
  if (all.length > MAX_LISTED_OPERATIONS)
    return `${pluralize(all.length, 'entry', 'entries')} as retries`
  const skipped = entries(all.map(({ index }) => index))
  const originals = entries(all.map(({ original }) => original))
  return `${skipped} as ${all.length > 1 ? 'retries' : 'a retry'} of ${originals}`
}

type Link = readonly [from: number, to: number]

/** Names the links by the node that they all share, if there is one. */
function describeLinks(timeline: Timeline, links: readonly Link[]): string {
  const names = (ids: readonly number[]) => {
    const clients = ids.filter((id) => timeline.laneOfServer(id) === NONE)
    const servers = ids.filter((id) => !clients.includes(id))
    return Object.entries({ [timeline.noun]: servers, client: clients })
      .flatMap(([noun, some]) => (some.length > 0 ? listIds(noun, some) : []))
      .join(' and ')
  }
  const hub = links[0]?.find((id) => links.every((link) => link.includes(id)))
  const targets = links.flatMap(([from, to]) => (from === hub ? [to] : []))
  const sources = links.flatMap(([from, to]) => (to === hub ? [from] : []))
  const noun = links.length > 1 ? 'The links' : 'The link'
  if (hub === undefined) return `${links.length} links`
  if (sources.length === 0) return `${noun} from ${names([hub])} to ${names(targets)}`
  if (targets.length === 0) return `${noun} from ${names(sources)} to ${names([hub])}`
  return names(sources) === names(targets)
    ? `${noun} between ${names([hub])} and ${names(targets)}`
    : `${links.length} links of ${names([hub])}`
}

/** Describes operations that have the same outcome, and were all retried or all not. */
function describeOperations(all: readonly OperationSpan[]): string {
  const [{ client, outcome, retries = 0 }] = all as [OperationSpan]
  const isOneClient = all.every((operation) => operation.client === client)
  const name = isOneClient ? `Client ${client}` : 'Clients'
  const what =
    all.length > MAX_LISTED_OPERATIONS
      ? pluralize(all.length, 'operation')
      : listWords(all.map(({ text = '' }) => text))
  const result = outcome === 'unknown' ? 'outcome unknown' : outcome
  if (retries === 0)
    return outcome === 'done'
      ? `${name} completed ${what}`
      : `${name} tried ${what}: ${result}`
  const times = all.length > 1 ? '' : ` ${retries === 1 ? 'once' : `${retries} times`}`
  return `${name} retried${times} for lack of a definite reply, and ${what} ended as ${outcome}`
}
