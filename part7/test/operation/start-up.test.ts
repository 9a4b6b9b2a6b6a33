/** The table under "Start-up" in docs/running.md, row by row, for server 2. */
import { expect, test } from 'vitest'
import { decide, type Facts, type Peer } from '../../src/operation/start-up.ts'
import { memberAt } from '../support/data-center.ts'

const BLANK: Facts = {
  ...{ id: 2, directory: 'data/2', isEmpty: true, cluster: null, isStarted: false },
  ...{ rejection: null, flag: '--cluster', awaited: null, peers: [], failures: [] },
  hasWaited: true,
}
const LEARNER = { isEmpty: false, cluster: 'ours' }
const MEMBER = { ...LEARNER, isStarted: true }
const JOIN = { flag: '--join' } as const
const REJECTED = { rejection: { cluster: 'ours', by: 'server 1 at b:1' } }
const REFUSED = { failures: [{ reason: 'a:1 responded with 401', isFinal: true }] }
const SILENT = { failures: [{ reason: 'b:1 cannot be reached' }] }

/** Server 0, which leads the cluster and hasn't heard of server 2. */
const LEADER: Peer = {
  ...{
    id: 0,
    address: 'a:1',
    listedId: 0,
    cluster: 'ours',
    leader: 0,
    log: { last: 9 },
  },
  ...{ members: [memberAt(0)], removed: [], listsOurAddress: false },
}
const LISTS_US = { members: [memberAt(0), memberAt(2)], listsOurAddress: true }
const EMPTY = { cluster: null, leader: null, log: { last: 0 } }

const peers = (...all: Partial<Peer>[]) => ({
  peers: all.map((each) => ({ ...LEADER, ...each })),
})
/** The message must name the directory, and match the pattern. */
const says = (state: string, pattern: string) => ({
  state,
  why: expect.stringMatching(new RegExp(`(?=.*data/2).*${pattern}`)),
})
const ASKS = { state: 'join', cluster: 'ours', through: 'a:1' }

test.each<[string, Partial<Facts>, object]>([
  ['1', { ...MEMBER, isEmpty: true }, says('stop', 'log is missing')],
  ['2', peers(LISTS_US), says('stop', 'a:1.*Quorum loss')],
  ['2, if removed', peers({ removed: [2] }), says('stop', 'a:1')],
  ['3', REJECTED, says('stop', 'b:1.*delete data/2')],
  ['3, under the same cluster', { ...REJECTED, ...peers({}) }, says('stop', 'b:1')],
  ['3, for an old copy', { ...REJECTED, ...MEMBER }, says('stop', 'old copy')],
  ['3, before asking', { ...REJECTED, peers: null }, { state: 'wait', isClosed: true }],
  ['4', { ...MEMBER, ...JOIN, ...peers({ cluster: 'other' }) }, says('stop', 'a:1')],
  ['5', { ...JOIN, ...REFUSED }, says('stop', 'a:1 responded')],
  ['6', { ...MEMBER, ...JOIN, ...peers({}) }, says('resume', 'old copy')],
  ['7', peers({}), ASKS],
  ['7, after a crash', { ...LEARNER, ...peers({}) }, ASKS],
  ['7, by a replaced ID', peers({ listedId: 1, removed: [1] }), ASKS],
  [
    '7, after a restore',
    { ...REJECTED, ...peers({ cluster: 'new' }) },
    { ...ASKS, cluster: 'new' },
  ],
  [
    '7, to move',
    { ...MEMBER, ...JOIN, ...peers({ ...LISTS_US, listsOurAddress: false }) },
    ASKS,
  ],
  [
    '8',
    { ...MEMBER, ...peers({ ...LISTS_US, listsOurAddress: false }) },
    { state: 'resume' },
  ],
  [
    '8, if a follower lags',
    { ...MEMBER, ...JOIN, ...peers({ leader: 1 }) },
    { state: 'resume' },
  ],
  [
    '8, if any peer lists it',
    { ...LEARNER, ...peers({}, { ...LISTS_US, leader: null }) },
    { state: 'resume' },
  ],
  ['8, after part 6', { isEmpty: false, ...peers({}) }, { state: 'resume' }],
  ['9', { cluster: 'ours' }, says('wait', 'log is empty')],
  ['10', peers({ ...LISTS_US, unstarted: [2] }), { ...ASKS, through: null }],
  [
    '11',
    { ...JOIN, ...peers({ ...LISTS_US, leader: null }) },
    { state: 'wait', isClosed: true, why: expect.stringContaining('a:1') },
  ],
  ['12', peers({ listedId: 12 }), says('wait', 'server 12 at a:1')],
  ['13', { ...peers(EMPTY), ...SILENT, hasWaited: false }, { state: 'wait' }],
  ['13, if unlisted', { flag: null }, { state: 'wait' }],
  ['13, once it has seen a cluster', { awaited: 'ours' }, { state: 'wait' }],
  ['14', { ...peers(EMPTY), hasWaited: false }, { state: 'found', mayLead: true }],
  ['14, with silent peers', SILENT, { state: 'found', mayLead: true }],
  [
    '14, beside entries',
    peers({ ...EMPTY, log: { last: 1 } }),
    { state: 'found', mayLead: false },
  ],
])('row %s', (_, facts, expected) => {
  expect(decide({ ...BLANK, ...facts })).toMatchObject(expected)
})
