/** What the playground says about a command that a server doesn't append. */
import { expect, test } from 'vitest'
import { explain } from '../src/sim/explain.ts'
import { describeEvent } from '../src/view/format.ts'
import { play } from './cluster.ts'
import './parts.ts'

const ONLY_THE_LEADER = 'Only the leader accepts commands'
const PAUSED = 'Server 0 is paused, so the command waits until it resumes'

/** Each response to a command, with the title of its explanation. Server 0 leads. */
async function responses(part: number, actions: string) {
  const { events, part: code } = await play(part, actions, 1_500)
  return events
    .filter(({ event }) => event === 'submit')
    .map((event) => ({ text: describeEvent(event), why: explain(event, code).title }))
}

test.each([
  [3, '600,submit,1,a', 'Server 1 is not the leader', ONLY_THE_LEADER],
  [3, '600,pause,0;601,submit,0,a', PAUSED, 'A paused server'],
  [
    3,
    '600,crash,0;601,submit,0,a;700,restart,0',
    'Server 0 has crashed',
    'A crashed server',
  ],
  [7, '600,lead,1;601,submit,0,a', 'transferring leadership', 'during a transfer'],
  [7, '600,remove,0;900,submit,0,a', 'no longer a member', ONLY_THE_LEADER],
  [1, '600,submit,0,a', 'Server 0 has no log', 'only elects leaders'],
])('part %i, %s: the response is true', async (part, actions, text, why) => {
  expect(await responses(part, actions)).toEqual([
    { text: expect.stringContaining(text), why: expect.stringContaining(why) },
  ])
})

test.each([
  [700, 'Server 0 accepts entry 1: a'],
  [1_400, 'Server 0 is not the leader and rejects the command'],
])('a server that resumes at %i ms responds to the command then', async (at, text) => {
  const all = await responses(3, `600,pause,0;${at - 1},submit,0,a;${at},resume,0`)
  expect(all.map(({ text }) => text)).toEqual([PAUSED, text])
})
