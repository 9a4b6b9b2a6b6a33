/**
 * What each part's diff teaches. The steps are written down because the call graph
 * doesn't say which idea a method serves. `npm run check` reports stale ones.
 */

/**
 * Declarations by file in `src`, separated by spaces, in the order to read them. A
 * class member goes without the name of its class.
 */
export type Symbols = Readonly<Record<string, string>>

interface StepOutline {
  readonly title: string
  /** The heading in the chapter. */
  readonly chapter: string
  /** A step shows those in `GROUPED_FILES`, and links to the others. */
  readonly symbols: Symbols
}

export interface Outline {
  /** The files in `src` that the chapter teaches, in its order. */
  readonly files: string
  readonly steps: readonly StepOutline[]
  /** Changes in `GROUPED_FILES` that belong to none of the chapter's ideas. */
  readonly other?: Symbols
}

/** The files whose changes are grouped by idea. */
export const GROUPED_FILES = ['src/raft.ts', 'src/messages.ts']

export function listFiles({ files }: Outline): string[] {
  return files.split(/\s+/).map((file) => `src/${file}`)
}

export function listSymbols(symbols: Symbols): { path: string; name: string }[] {
  return Object.entries(symbols).flatMap(([file, names]) =>
    names.split(/\s+/).map((name) => ({ path: `src/${file}`, name })),
  )
}

function step(title: string, chapter: string, symbols: Symbols): StepOutline {
  return { title, chapter, symbols }
}

export const OUTLINES: Readonly<Record<string, Outline>> = {
  part1: { files: 'raft.ts messages.ts', steps: [] },
  part2: {
    files: 'raft.ts messages.ts',
    steps: [
      step('Keep a log', 'The replicated log', {
        'messages.ts': 'Command LogEntry',
        'raft.ts': 'log lastLogIndex termAt entryAt replaceFrom',
      }),
      step('Submit a command', 'Submitting a command', {
        'raft.ts': 'submit MAX_COMMAND_LENGTH',
      }),
      step('Send entries', 'Sending entries', {
        'messages.ts': 'AppendEntriesArgs',
        'raft.ts': `nextIndex becomeLeader sendAppendEntries nextIndexOf entriesFrom
          MAX_ENTRIES_LENGTH ENTRY_OVERHEAD`,
      }),
      step('Accept entries', 'Accepting entries', {
        'raft.ts': 'appendEntries holds storeEntries',
        'messages.ts': 'AppendEntriesReply',
      }),
      step('Apply entries', 'Applying entries', {
        'raft.ts': `commitIndex lastApplied apply appendEntries commitUpTo orStop
          ConsensusModuleOptions constructor`,
        'messages.ts': 'AppliedEntry',
      }),
      step('Handle replies', 'Handling replies', {
        'raft.ts': 'matchIndex becomeLeader onAppendReply noteProgress matchIndexOf',
      }),
      step('Restrict elections', 'The election restriction', {
        'messages.ts': 'RequestVoteArgs',
        'raft.ts': 'startElection requestVote isUpToDate',
      }),
      step('Commit', 'Committing', {
        'raft.ts': 'advanceCommitIndex onAppendReply sendHeartbeats',
      }),
    ],
    other: { 'raft.ts': 'report traceState traceEntries', 'messages.ts': 'Report' },
  },
  part3: {
    files: 'storage-interface.ts raft.ts storage.ts storage-replay.ts messages.ts',
    steps: [
      step('Save the term and vote', 'When to persist', {
        'raft.ts': `saveTermAndVote requestVote startElection becomeFollower currentTerm
          storage ConsensusModuleOptions`,
        'storage-interface.ts': 'Storage',
        'storage.ts': 'saveTermAndVote',
      }),
      step('Save the log', 'When to persist', {
        'raft.ts': 'lastSynced sync appendEntries advanceCommitIndex replaceFrom',
        'storage.ts': 'saveEntries sync',
      }),
      step('Recover after a crash', 'Crash recovery', {
        'raft.ts': 'constructor',
        'storage.ts': 'load',
        'storage-replay.ts': 'accepts add',
      }),
      step('Share an fsync with group commit', 'Group commit', {
        'raft.ts': `submit replicateSoon replicate syncSoon syncBatch replicationTimer
          syncTimer stop`,
      }),
      step('Keep one batch in flight', 'Backpressure', {
        'raft.ts': `inFlight sendMore sendAppendEntries sendHeartbeats sendHeartbeat
          onAccepted becomeLeader`,
      }),
      step('Handle late replies and lost batches', 'Handling replies', {
        'raft.ts': 'sendAppendEntries onAppendReply onAccepted onRejected',
      }),
      step('Backtrack a term at a time', 'Fast log backtracking', {
        'messages.ts': 'AppendEntriesReply',
        'raft.ts': 'appendEntries conflictAt onRejected backtrackIndex',
      }),
    ],
    other: {
      'raft.ts': 'startCampaignSoon resetElectionTimer entriesFrom',
      'messages.ts': 'Clock',
    },
  },
  part4: { files: 'kv.ts service.ts client.ts raft.ts messages.ts', steps: [] },
  part5: {
    files: `sessions.ts client-session.ts client.ts raft.ts messages.ts reads.ts
      service.ts`,
    steps: [
      step('Recognize retries', 'Sessions', {
        'client.ts': 'executeOnce register tryServers',
        'client-session.ts': 'begin number',
        'sessions.ts': 'executeEntry executeOnce acknowledge',
      }),
      step('Expire sessions', 'Session expiry', {
        'service.ts': 'request',
        'sessions.ts': 'apply advanceTime use expire evictOverLimit',
      }),
      step('Start each term with a no-op', 'The no-op entry', {
        'messages.ts': 'LogEntry',
        'raft.ts': 'becomeLeader commitUpTo entriesFrom',
        'service.ts': 'apply',
      }),
      step('Serve reads with ReadIndex', 'ReadIndex', {
        'raft.ts': `reads becomeLeader readIndex sendHeartbeatsSoon sendHeartbeats
          sendAppendEntries onAppendReply`,
        'reads.ts': 'constructor add begin confirm settle',
        'service.ts': 'read confirm answerReadsAt',
      }),
      step('Read from a follower', 'Follower reads', {
        'messages.ts': 'ReadIndexArgs ReadIndexReply Peer',
        'raft.ts': 'readIndex onReadIndex',
        'service.ts': 'refusalOf confirm',
      }),
      step('Read under a lease', 'Leader leases', {
        'raft.ts': `LEASE_PROMISE_MS lease leaseLimitMs constructor becomeLeader
          ConsensusModuleOptions Timing`,
        'reads.ts': 'constructor isLeased add',
      }),
      step('Ignore candidates during a lease', 'Keeping the promise', {
        'raft.ts': `requestVote heardLeaderRecently stickinessMs heardLeaderAt
          appendEntries start withTimeoutsFrom`,
      }),
    ],
  },
  part6: {
    files: `raft.ts messages.ts snapshots.ts session-snapshot.ts sessions.ts kv.ts
      service.ts`,
    steps: [
      step('Give the log a base', 'The compacted log', {
        'messages.ts': 'Position',
        'raft.ts': `log base lastLogIndex termAt holds entryAt entriesBetween entriesFrom
          replaceFrom sync storeEntries sendHeartbeat`,
      }),
      step('Send a snapshot', 'InstallSnapshot', {
        'messages.ts': 'InstallSnapshotArgs InstallSnapshotReply Peer',
        'raft.ts': `InFlightRequest inFlight snapshots sendMore sendSnapshot sendChunk
          onSnapshotReply onAppendReply onAccepted probe becomeFollower`,
        'snapshots.ts': 'pieceFor noteReceived',
      }),
      step('Install a snapshot', 'Installing a snapshot', {
        'raft.ts': `installSnapshot install noteSnapshot hearLeader appendEntries
          becomeFollower`,
        'snapshots.ts': 'receive install',
      }),
      step('Compact the log, but keep a tail', 'The tail', {
        'raft.ts': 'continueSnapshotSoon compactBefore',
        'snapshots.ts': 'tailOf',
      }),
      step('Include the sessions', 'What a snapshot contains', {
        'session-snapshot.ts': 'snapshotLines',
        'sessions.ts': 'snapshot restore',
      }),
      step('Take a snapshot in the background', 'Snapshots in the background', {
        'raft.ts': 'takeSnapshot continueSnapshotSoon snapshotTimer stop',
        'snapshots.ts': 'begin takeMore',
      }),
      step('Freeze and restore the state', "The state machine's side", {
        'raft.ts': 'ConsensusModuleOptions',
        'snapshots.ts': 'StateMachine',
        'kv.ts': 'pairs',
        'service.ts': 'snapshot restore',
      }),
      step('Decide when to take a snapshot', 'When to take a snapshot', {
        'raft.ts': 'commitUpTo',
        'snapshots.ts': 'noteApplied threshold isDue',
      }),
      step('Recover from a snapshot', 'Crash safety', {
        'raft.ts': 'constructor noteSnapshot',
        'snapshots.ts': 'recover',
      }),
    ],
    other: {
      'raft.ts': 'ENTRY_OVERHEAD report orStop traceState traceEntries',
      'messages.ts': 'Report',
    },
  },
  part7: {
    files: `configuration.ts changes.ts raft.ts messages.ts snapshots.ts reads.ts
      handover.ts`,
    steps: [
      step('Change one server at a time', 'One server at a time', {
        'messages.ts': 'Member Configuration Outcome OnOutcome',
        'raft.ts': 'changes changeTo',
        'changes.ts': 'request immediateOutcome begin change noteCommitted',
      }),
      step('Keep configurations in the log', 'When a configuration takes effect', {
        'messages.ts': 'LogEntry PlacedConfiguration',
        'raft.ts': 'configurations replaceFrom becomeLeader constructor',
        'configuration.ts': 'latest replaceFrom',
      }),
      step('Update quorums and peers', 'When a configuration takes effect', {
        'raft.ts': `majority advanceCommitIndex reads peers connect connectPeers
          ConsensusModuleOptions nextIndexOf matchIndexOf`,
        'configuration.ts': 'reachedByMajority',
        'reads.ts': 'settle',
      }),
      step('Put the configuration in snapshots', 'Rolling back a configuration', {
        'messages.ts': 'SnapshotPosition InstallSnapshotArgs',
        'raft.ts': 'takeSnapshot installSnapshot install',
        'configuration.ts': 'at begin',
        'snapshots.ts': 'begin pieceFor',
      }),
      step('Catch up as a learner', 'Learners', {
        'raft.ts':
          'onAccepted onSnapshotReply sendHeartbeats disconnectedAt onAppendReply',
        'changes.ts': 'begin others noteAnswer advanceCatchUp goOn',
      }),
      step('Remove a server', 'Removing a server', {
        'raft.ts': 'commitUpTo becomeFollower startPreVote',
        'changes.ts': 'change trackDeparting noteAnswer resumeRemoval noteCommitted',
        'configuration.ts': 'mayCampaign isRemoved',
      }),
      step('Hold a pre-vote', 'Pre-vote', {
        'messages.ts': 'Peer',
        'raft.ts': `startCampaignSoon startPreVote CampaignKind voteRequest campaignKind
          askForVotes preVote onVoteReply countVotes startElection cancelCampaign
          requestVote hearLeader becomeFollower becomeLeader stop`,
      }),
      step('Make leaders sticky', 'Leader stickiness', {
        'raft.ts': 'stickinessMs requestVote preVote heardLeaderAt start',
      }),
      step('Step down with CheckQuorum', 'CheckQuorum', {
        'raft.ts': 'sendHeartbeats hasLostQuorum becomeFollower',
        'reads.ts': 'unconfirmed',
      }),
      step('Transfer leadership', 'Leadership transfer', {
        'messages.ts': 'TimeoutNowArgs TimeoutNowReply RequestVoteArgs Peer',
        'raft.ts': 'submit timeoutNow startElection requestVote hearLeader',
        'changes.ts': 'handOver goOn askForElection endHandover',
        'handover.ts': 'askForElection end',
        'reads.ts': 'endLease',
      }),
    ],
    other: { 'raft.ts': 'orStop traceState' },
  },
}
