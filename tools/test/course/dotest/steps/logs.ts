import { logOf } from '../../../visualizer/logs.ts'

const SOURCE = `scenario('a test', 3, async (h) => {
  await h.checkSingleLeader()
  // A comment.
  for (const command of ['<b>', 'c']) {
    h.submit(command)
  }
})`

const SUBMIT = { event: 'submit', server: 0, role: 'Leader', term: 1, msg: 'accepts' }

/** The lines of a run of `SOURCE`, which starts on line 10. */
export const STEP_LINES = [
  { event: 'test-start', servers: 3, seed: 1 },
  { event: 'role', server: 0, role: 'Leader', term: 1, msg: 'becomes Leader' },
  {
    event: 'test-step',
    msg: 'await h.checkSingleLeader()',
    step: { line: 11, status: 'pass', result: '{ id: 0 }', events: 1 },
    testSource: { file: 'a.test.ts', excerpts: [{ line: 10, text: SOURCE }] },
  },
  ...["'<b>'", "'c'"].flatMap((command) => [
    {
      event: 'test-step',
      msg: 'h.submit(command)',
      step: { line: 14, values: { command } },
    },
    SUBMIT,
  ]),
  { event: 'test-end', status: 'pass' },
].map((line, i) => ({ time: i, ...line }))

export const STEP_LOG = logOf(...STEP_LINES)
