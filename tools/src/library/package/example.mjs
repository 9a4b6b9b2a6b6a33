/** Draws a timeline and checks a history, in formats that any Raft's tests can emit. */
import { writeFileSync } from 'node:fs'
import { checkHistory, writeTimelines } from 'raft-tutorial'

/** The server events of one test. Each becomes a line of the log. */
const events = [
  { time: 0, test: 'election', event: 'test-start' },
  { time: 151, test: 'election', server: 0, event: 'role', role: 'Candidate', term: 1 },
  { time: 154, test: 'election', server: 0, event: 'role', role: 'Leader', term: 1 },
  { time: 200, test: 'election', event: 'test-end', status: 'pass', durationMs: 200 },
]

/** The client operations. The second is a stale read. */
const history = [
  { type: 'invoke', process: 1, f: 'put', key: 'x', value: 'new' },
  { type: 'ok', process: 1, f: 'put', key: 'x', value: 'new' },
  { type: 'invoke', process: 2, f: 'get', key: 'x' },
  { type: 'ok', process: 2, f: 'get', key: 'x', value: null },
]

writeFileSync('run.log', events.map((event) => JSON.stringify(event)).join('\n'))
const pages = await writeTimelines('run.log', 'timelines')
console.log(`timeline: ${pages[0]}`)

const judgement = checkHistory(history)
console.log(judgement.verdict)
for (const line of judgement.explanation) console.log(`  ${line}`)
