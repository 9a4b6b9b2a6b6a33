/** A timer that should have been canceled is reported only if it acts. */
import { expect, test } from 'vitest'
import {
  noteClock,
  noteRpc,
  staleTimerReport,
  watchTimer,
} from '../../../src/sim/diagnose/stale-timers.ts'
import { VirtualClock } from '../../../src/sim/simulator/clock.ts'

const SITE = JSON.stringify({ method: 'reset', file: 'src/raft.ts', line: 7 })

/** Sets a timer in a role. Before it fires, the server sets another or changes its role. */
function fire(role: string, meanwhile: string, action: string, ms = 150) {
  const clock = new VirtualClock()
  noteClock(clock)
  const server = { role, currentTerm: 1 }
  const act = () => {
    const campaign = () => server.currentTerm++
    if (action === 'campaigns') campaign()
    if (action === 'defers') clock.setTimeout(...watchTimer('{}', server, campaign, 0))
    if (action === 'sends') noteRpc()
  }
  clock.setTimeout(...watchTimer(SITE, server, act, ms))
  if (meanwhile === 'replaced')
    clock.setTimeout(...watchTimer(SITE, server, act, 2 * ms))
  else server.role = meanwhile
  clock.advance(ms)
  return staleTimerReport()
}

test.each([
  ['Follower', 'replaced', 'campaigns', 'started an election after a newer timer'],
  [
    'Candidate',
    'Leader',
    'campaigns',
    'started an election after the server became Leader',
  ],
  ['Follower', 'replaced', 'defers', 'started an election after a newer timer'],
  ['Follower', 'Dead', 'campaigns', 'started an election after the server became Dead'],
  ['Leader', 'Follower', 'sends', 'sent requests after the server became Follower'],
])('%s, then %s: a timer that %s is stale', (role, meanwhile, action, message) => {
  expect(fire(role, meanwhile, action)).toContain(`at 150 ms: it ${message}`)
  expect(fire(role, meanwhile, 'returns')).toBeNull()
})

test.each([
  ['Candidate', 'Follower', 'campaigns', 150],
  ['Follower', 'replaced', 'campaigns', 10],
  ['Leader', 'replaced', 'sends', 150],
  ['Leader', 'Follower', 'campaigns', 10],
])('%s, then %s: a timer that %s after %d ms is accepted', (...args) => {
  expect(fire(...args)).toBeNull()
})
