/**
 * Our version of each test in eliben/raft, as of its commit 5a550b1. dotest.sh accepts
 * these names, and `npm run excerpts` lists them in docs/go.md.
 */

/** By the part that adds a Go test, then by our test file, then by the Go test's name. */
const TABLE: Record<string, Record<string, Record<string, string>>> = {
  part1: {
    election: {
      TestElectionBasic: 'a new cluster elects one leader and keeps it',
      TestElectionLeaderDisconnect:
        'a new leader is elected when the leader is disconnected',
      TestElectionLeaderAndAnotherDisconnect:
        'a single server out of three never becomes the leader',
      TestDisconnectAllThenRestore:
        'a fully partitioned cluster elects a leader after it heals',
      TestElectionLeaderDisconnectThenReconnect:
        'a stale leader rejoining 3 servers does not depose the new one',
      TestElectionLeaderDisconnectThenReconnect5:
        'a stale leader rejoining 5 servers does not depose the new one',
      TestElectionFollowerComesBack: 'a follower that comes back forces a new election',
      TestElectionDisconnectLoop: 'the cluster repeatedly loses and regains its leader',
    },
  },
  part2: {
    replication: {
      TestCommitOneCommand: 'a command given to the leader is applied by every server',
      TestSubmitNonLeaderFails: 'a follower rejects commands',
      TestCommitMultipleCommands: 'commands are applied in submission order',
      TestCommitWithDisconnectionAndRecover:
        'a disconnected follower catches up when it reconnects',
      TestNoCommitWithNoQuorum:
        'without a majority a command does not commit and may be lost',
      TestCommitsWithLeaderDisconnects:
        'commands accepted by an isolated leader are lost',
    },
  },
  part3: {
    persistence: {
      TestCommitAfterCallDrops: 'commands commit once requests are no longer dropped',
      TestDisconnectLeaderBriefly: 'a briefly disconnected leader stays the leader',
      TestCrashFollower: 'the cluster keeps committing after a follower crashes',
      TestCrashThenRestartFollower:
        'a restarted follower reapplies every entry exactly once',
      TestCrashThenRestartLeader:
        'a crashed leader is replaced and rejoins as a follower',
      TestCrashThenRestartAll: 'committed entries survive a crash of the whole cluster',
      TestReplaceMultipleLogEntries:
        'uncommitted entries of an isolated leader are overwritten',
      TestCrashAfterSubmit:
        'servers agree on a command in flight when its leader crashes',
    },
    replication: {
      TestDisconnectAfterSubmit: 'a command can commit without its leader finding out',
    },
    'rules-persistence': {
      TestBug_StartElectionMissingPersist:
        'a candidate persists its term and vote before requesting votes',
      TestBug_BecomeFollowerMissingPersist:
        'a higher term is persisted as soon as it is seen',
    },
    rules: {
      TestBecomeFollowerSameTermPreservesVotedFor:
        'a candidate that loses does not vote again in the same term (5.2)',
      TestBecomeFollowerHigherTermResetsVotedFor:
        'a candidate or leader steps down when it sees a higher term (5.1)',
      TestSameTermDoubleVotePrevented:
        'a server votes once per term, first come, first served (5.2)',
      // The Go test replaces two leaders, which may or may not delay a vote. Ours delays one.
      TestStaleVoteReplyIgnored: 'a vote from an earlier election does not count',
    },
    election: {
      TestElectionSafetyStress: 'no term has two leaders under random faults',
    },
  },
  part4: {
    linearizability: {
      TestSetupHarness: 'an idle service starts and stops cleanly',
      TestClientRequestBeforeConsensus:
        'a request sent before the first election waits for a leader',
      TestBasicPutGetSingleClient:
        'get returns the value put, or null for a missing key',
      TestPutPrevValue: 'a write returns the previous value',
      TestBasicPutGetDifferentClients: 'a write by one client is visible to another',
      // Go's data store has unit tests with these two names too.
      TestCASBasic: 'a conditional write applies only if its condition is met',
      TestCASConcurrent: 'exactly one of twenty concurrent compare-and-swaps succeeds',
      TestConcurrentClientsPutsAndGets: '3 servers serve nine concurrent clients',
      Test5ServerConcurrentClientsPutsAndGets: '5 servers serve nine concurrent clients',
      TestDisconnectLeaderAfterPuts: 'writes survive a disconnected leader',
      TestDisconnectLeaderAndFollower: 'requests fail while a majority is disconnected',
      TestCrashFollower: 'clients are unaffected by a follower crash',
      TestCrashLeader: 'writes survive a leader crash',
      TestCrashThenRestartLeader: 'a crashed leader catches up after it restarts',
    },
    kv: {
      TestGetPut: 'a write returns the new version and the previous value',
    },
  },
  part5: {
    linearizability: {
      TestBasicAppendSameClient: 'a write returns the previous value',
      TestBasicAppendDifferentClients:
        'appends to one key stay in order on an unreliable network',
      TestAppendDifferentLeaders: 'a crashed leader catches up after it restarts',
    },
    'exactly-once': {
      TestAppendLinearizableAfterDelay:
        'an append whose response is 300 ms late executes once',
      TestAppendLinearizableAfterCrash:
        'a new leader answers a retry with the original result',
    },
  },
}

export interface GoTest {
  /** The first part that has the Go test. */
  readonly part: string
  readonly goName: string
  readonly name: string
  /** Relative to the part. */
  readonly file: string
}

export const GO_TESTS: readonly GoTest[] = Object.entries(TABLE).flatMap(
  ([part, files]) =>
    Object.entries(files).flatMap(([file, tests]) =>
      Object.entries(tests).map(([goName, name]) => ({
        part,
        goName,
        name,
        file: `test/${file}.test.ts`,
      })),
    ),
)

/** A part inherits the earlier parts' Go tests, unless it reuses a name. */
export function goTestsOf(part: string): Map<string, GoTest> {
  const inherited = GO_TESTS.filter(
    (test) => test.part.localeCompare(part, 'en', { numeric: true }) <= 0,
  )
  return new Map(inherited.map((test) => [test.goName, test]))
}
