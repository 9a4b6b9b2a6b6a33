/** Runs a test file's source with its steps marked, against a stand-in for the harness. */
import { transformSync } from 'esbuild'
import { expect } from 'vitest'
import type { TestLogLine } from '../../../../src/base/testlog/event.ts'
import { describeStep, stepMark } from '../../../../src/base/testlog/step.ts'
import { markSteps } from '../../../../src/course/dotest/steps/mark-steps.ts'
import { StepRecorder } from '../../../../src/sim/harness/steps/recorder.ts'

export async function runSource(source: string, isMarked = true) {
  const lines: TestLogLine[] = []
  const effects: unknown[] = []
  let time = 0
  const softErrors: Error[] = []
  const recorder = new StepRecorder({ result: { errors: softErrors } })
  const log = recorder.log.attach({
    destination: { write: (line) => lines.push(JSON.parse(line)) },
    test: 'a test',
    clock: { now: () => time },
    isRealTime: false,
  })
  const emit = (event: string, msg: string, fields = {}) =>
    log.write(JSON.stringify({ time, test: 'a test', event, msg, ...fields }))
  const h = {
    note(value: unknown) {
      effects.push(value)
      return value
    },
    submit(command: unknown) {
      emit('submit', `submits ${command}`)
      return 7
    },
    /** As `expect.soft` does. */
    checkSoftly: () => void softErrors.push(new Error('soft')),
    crash: (id: number) => emit('fault', `${id} crashes`),
    async sleep(ms: number) {
      time += ms
      emit('timer', 'times out')
    },
    async get() {
      emit('invoke', 'invokes get', { f: 'get' })
      await h.sleep(10)
      return 1
    },
    async checkLeader() {
      await h.sleep(100)
      return { id: 1 }
    },
    async checkViolated() {
      await h.sleep(100)
      throw Object.assign(new Error('two leaders'), { invariant: 'Election Safety' })
    },
  }
  type Body = (harness: typeof h) => unknown
  const bodies: Body[] = []
  const scenario = (_name: string, _size: number, body: Body) => bodies.push(body)
  const marked = isMarked ? markSteps(source, 'a.test.ts').code : source
  const { code } = transformSync(marked, { loader: 'ts' })
  new Function('scenario', 'expect', '__raftSteps', code)(scenario, expect, recorder)
  emit('test-start', 'starts')
  let error: Error | null = null
  try {
    await (bodies[0] as Body)(h)
  } catch (thrown) {
    error = thrown as Error
  }
  recorder.log.detach()
  const rows = lines
    .slice(1)
    .map(({ step, msg }) =>
      step ? `${step.line} ${stepMark(step)}${msg} ${describeStep(step)}`.trim() : msg,
    )
  return { rows, lines, effects, error, marked }
}

/** The body starts on line 1. */
export function scenarioOf(body: string): string {
  return `scenario('a test', 3, async (h) => { ${body}\n})`
}
