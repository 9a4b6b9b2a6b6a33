/** Formats the model checker's results. */

import { pluralize } from '../../base/testlog/plural.ts'
import type { ModelCheckReport, ModelCheckTask } from './task.ts'
import type { TraceEvent } from './trace.ts'

/** Returns one line per event. */
export function describeTrace(events: readonly TraceEvent[]): string[] {
  // Show a zero-delay timer only if another server acted just before it.
  const visibleEvents = events.filter((event, i) => {
    const isTurn = event.do === 'timer' && event.timer === 'turn' && !event.crash
    return !isTurn || events[i - 1]?.server !== event.server
  })
  return visibleEvents.map((event) => {
    const { atMs, server, crash } = event
    const crashesMidEvent = crash && event.do !== 'crash'
    const crashNote = crashesMidEvent
      ? ', but loses power partway through and restarts'
      : ''
    return `at ${Math.round(atMs)} ms server ${server} ${describeEvent(event)}${crashNote}`
  })
}

function describeEvent(event: TraceEvent): string {
  switch (event.do) {
    case 'timer':
      return TIMER_DESCRIPTIONS[event.timer]
    case 'submit':
      return `receives command ${event.command}`
    case 'crash':
      return 'loses power and restarts'
    case 'receive': {
      const { method, kind, from } = event
      const label = kind === 'request' ? method : `${method} reply`
      return `receives ${label} from ${from}`
    }
  }
}

const TIMER_DESCRIPTIONS = {
  election: 'times out and starts an election',
  heartbeat: 'sends heartbeats',
  turn: 'runs its deferred work',
} as const

/** Summarizes the bounds and the result in one sentence. */
export function summarizeModelCheck(
  task: ModelCheckTask,
  report: ModelCheckReport,
): string {
  const { states, isAll, isShortest, inconclusive, violation } = report
  const prefix = task.after.map((state) => `after "${state}"\n`).join('')
  const heading = `${prefix}${describeBounds(task)}`
  const origin = task.after.length > 0 ? ' from there' : ''
  const stateCount = states.toLocaleString('en')
  if (violation && !isShortest) return `${heading}: invariant violated. Counterexample:`
  if (violation)
    return `${heading}: invariant violated. Shortest counterexample${origin}:`
  if (isAll) return `${heading}: checked all ${stateCount} states, no violations`
  return `${heading}: inconclusive after ${stateCount} states: ${inconclusive}`
}

/** Lists the nonzero bounds. Every result states them. */
function describeBounds({ servers, bounds }: ModelCheckTask): string {
  const { timeouts, heartbeats, commands, crashes, doubled } = bounds
  const counts = [
    pluralize(servers, 'server'),
    pluralize(timeouts, 'timeout'),
    pluralize(heartbeats, 'heartbeat'),
    pluralize(commands, 'command'),
    pluralize(crashes, 'crash', 'crashes'),
    pluralize(doubled, 'duplicated message'),
  ]
  return counts.filter((text) => !text.startsWith('0 ')).join(', ')
}
