/**
 * Encodes a model checker trace for use in a link. Each step has a time, a server, an
 * event and, optionally, the point at which the server loses power:
 *
 *     150,0,election,0;170,1,request,RequestVote,0,1,power,1,0.34;175,0,submit,a
 */

import type { TimerKind } from 'tools/model-check/timing'
import type { TraceEvent } from 'tools/model-check/trace'

/** Far more than a search can reach. */
const MAX_STEPS = 500

const EVENT_PATTERNS = [
  /(?<timer>election|heartbeat|turn),(?<nthTimer>\d{1,3})/,
  /(?<kind>request|reply),(?<method>\w{1,40}),(?<from>\d),(?<nth>\d{1,3})/,
  /submit,(?<command>\w{1,40})/,
  /crash(?=,)/,
]
const TIME_AND_SERVER = /(?<at>\d{1,5}(\.\d)?),(?<server>\d)/.source
const EVENT_PATTERN = EVENT_PATTERNS.map(({ source }) => source).join('|')
const POWER_LOSS_PATTERN = /,power,(?<moment>\d{1,3}),(?<written>0(\.\d{1,3})?)/.source
const STEP_PATTERN = new RegExp(
  `^${TIME_AND_SERVER},(${EVENT_PATTERN})(${POWER_LOSS_PATTERN})?$`,
)

export function encodeTrace(steps: readonly TraceEvent[]): string {
  const encodedSteps = steps.map((step) => {
    const { atMs, server, crash } = step
    const powerFields = crash ? ['power', crash.moment, crash.written] : []
    return [atMs, server, ...eventFields(step), ...powerFields].join(',')
  })
  return encodedSteps.join(';')
}

/** @returns null unless the steps are in time order and fit a cluster of this size. */
export function decodeTrace(text: string, servers: number): TraceEvent[] | null {
  const steps: TraceEvent[] = []
  for (const encodedStep of text.split(';')) {
    const step = decodeStep(encodedStep)
    if (!step || step.server >= servers || steps.length === MAX_STEPS) return null
    if (step.atMs <= (steps.at(-1)?.atMs ?? 0)) return null
    steps.push(step)
  }
  return steps
}

function eventFields(step: TraceEvent): (string | number)[] {
  switch (step.do) {
    case 'timer':
      return [step.timer, step.nth]
    case 'receive':
      return [step.kind, step.method, step.from, step.nth]
    case 'submit':
      return [step.do, step.command]
    case 'crash':
      return [step.do]
  }
}

function decodeStep(text: string): TraceEvent | null {
  const groups = STEP_PATTERN.exec(text)?.groups
  if (!groups) return null
  const { timer, kind, method = '', command, moment, written } = groups
  const step = {
    atMs: Number(groups.at),
    server: Number(groups.server),
    ...(moment && { crash: { moment: Number(moment), written: Number(written) } }),
  }
  if (timer) {
    return {
      ...step,
      do: 'timer',
      timer: timer as TimerKind,
      nth: Number(groups.nthTimer),
    }
  }
  if (kind === 'request' || kind === 'reply') {
    const [from, nth] = [Number(groups.from), Number(groups.nth)]
    return { ...step, do: 'receive', kind, method, from, nth }
  }
  return command ? { ...step, do: 'submit', command } : { ...step, do: 'crash' }
}
