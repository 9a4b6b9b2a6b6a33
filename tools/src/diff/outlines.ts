/**
 * What each part's diff teaches. The steps are written down because the call graph
 * doesn't say which idea a method serves. `npm run check` reports stale ones.
 */
import type { Outline } from './outline.ts'

export const OUTLINES: Readonly<Record<string, Outline>> = {
  part1: { files: 'raft.ts messages.ts', steps: [] },
  part2: {
    files: 'raft.ts messages.ts',
    steps: [
      {
        title: 'Keep a log',
        chapter: 'The replicated log',
        sentence:
          'Servers that executed commands in different orders would diverge, so each ' +
          'records one order in its `log`, which changes only through `replaceFrom`.',
        central: { 'messages.ts': 'LogEntry', 'raft.ts': 'log replaceFrom' },
        rest: { 'messages.ts': 'Command', 'raft.ts': 'lastLogIndex termAt entryAt' },
      },
      {
        title: 'Submit a command',
        chapter: 'Submitting a command',
        sentence:
          'If any server could add commands, two might put different ones at the same ' +
          'index, so `submit` accepts them only on the leader, and leaves the commit ' +
          'to [Commit].',
        central: { 'raft.ts': 'submit' },
        rest: { 'raft.ts': 'MAX_COMMAND_LENGTH' },
      },
      {
        title: 'Send entries',
        chapter: 'Sending entries',
        sentence:
          'A command that only the leader has would die with it, so ' +
          '`sendAppendEntries` sends each follower the entries from its `nextIndex` ' +
          'on, a guess that [Handle replies] corrects.',
        central: { 'messages.ts': 'AppendEntriesArgs', 'raft.ts': 'sendAppendEntries' },
        rest: {
          'raft.ts': `nextIndex becomeLeader nextIndexOf entriesFrom MAX_ENTRIES_LENGTH
            ENTRY_OVERHEAD`,
        },
      },
      {
        title: 'Accept entries',
        chapter: 'Accepting entries',
        sentence:
          "Appending whatever arrives would leave gaps and conflicts in a follower's " +
          'log, so `holds` first checks the preceding entry, and `storeEntries` ' +
          'truncates only where the terms differ.',
        central: { 'raft.ts': 'appendEntries holds storeEntries' },
        rest: { 'messages.ts': 'AppendEntriesReply' },
      },
      {
        title: 'Apply entries',
        chapter: 'Applying entries',
        sentence:
          'An uncommitted entry can still be overwritten, so `commitUpTo` applies ' +
          'entries only up to the commit index, which a follower gets from ' +
          '`leaderCommit` and the leader works out in [Commit].',
        central: { 'raft.ts': 'commitUpTo appendEntries' },
        rest: {
          'raft.ts': `commitIndex lastApplied apply orStop ConsensusModuleOptions
            constructor`,
          'messages.ts': 'AppliedEntry',
        },
      },
      {
        title: 'Handle replies',
        chapter: 'Handling replies',
        sentence:
          "A leader that ignored replies could neither repair a follower's log nor " +
          'tell who has an entry, so a rejection moves `nextIndex` back, and a ' +
          'success raises `matchIndex`, which [Commit] counts.',
        central: { 'raft.ts': 'matchIndex onAppendReply' },
        rest: { 'raft.ts': 'becomeLeader noteProgress matchIndexOf' },
      },
      {
        title: 'Restrict elections',
        chapter: 'The election restriction',
        sentence:
          'A leader that lacked a committed entry would overwrite it, so a voter ' +
          'rejects any candidate whose `lastLogTerm` and `lastLogIndex` fail ' +
          '`isUpToDate`.',
        central: { 'raft.ts': 'requestVote isUpToDate' },
        rest: { 'messages.ts': 'RequestVoteArgs', 'raft.ts': 'startElection' },
      },
      {
        title: 'Commit',
        chapter: 'Committing',
        sentence:
          "Even an entry on a majority can be overwritten if it's from an earlier " +
          'term (Figure 8), so `advanceCommitIndex` counts copies only for an entry ' +
          'of the current term, and earlier entries commit with it.',
        central: { 'raft.ts': 'advanceCommitIndex onAppendReply' },
        rest: { 'raft.ts': 'sendHeartbeats' },
      },
    ],
    other: { 'raft.ts': 'report traceState traceEntries', 'messages.ts': 'Report' },
  },
  part3: {
    files: 'storage-interface.ts raft.ts storage.ts storage-replay.ts messages.ts',
    steps: [
      {
        title: 'Save the term and vote',
        chapter: 'When to persist',
        sentence:
          'A restarted server that had forgotten its vote could vote twice in one ' +
          'term, so it calls `saveTermAndVote` whenever either changes, before it ' +
          'sends anything.',
        central: {
          'storage-interface.ts': 'Storage',
          'raft.ts': 'saveTermAndVote requestVote',
        },
        rest: {
          'raft.ts': `startElection becomeFollower currentTerm storage
            ConsensusModuleOptions`,
          'storage.ts': 'saveTermAndVote',
        },
      },
      {
        title: 'Save the log',
        chapter: 'When to persist',
        sentence:
          'A crash could erase an entry that had already counted toward a commit, so ' +
          'a follower calls `sync` before it replies, and the leader counts its own ' +
          'copy only up to `lastSynced`, which it advances in [Share an fsync with ' +
          'group commit].',
        central: { 'raft.ts': 'sync appendEntries advanceCommitIndex' },
        rest: { 'raft.ts': 'lastSynced replaceFrom', 'storage.ts': 'saveEntries sync' },
      },
      {
        title: 'Recover after a crash',
        chapter: 'Crash recovery',
        sentence:
          'A restarted server would otherwise begin in term 0 with an empty log, so ' +
          'the constructor calls `load`, which replays the records in the write-ahead ' +
          'log.',
        central: {
          'raft.ts': 'constructor',
          'storage.ts': 'load',
          'storage-replay.ts': 'add',
        },
        rest: { 'storage-replay.ts': 'accepts' },
      },
      {
        title: 'Share an fsync with group commit',
        chapter: 'Group commit',
        sentence:
          "One fsync per command would hold throughput to the disk's fsync rate, so " +
          '`submit` only calls `replicateSoon`, and the commands of one tick share a ' +
          '`syncBatch` and the `sendMore` of [Keep one batch in flight].',
        central: { 'raft.ts': 'replicateSoon replicate syncBatch' },
        rest: { 'raft.ts': 'submit syncSoon replicationTimer syncTimer stop' },
      },
      {
        title: 'Keep one batch in flight',
        chapter: 'Backpressure',
        sentence:
          'Resending every unacknowledged entry would bury a slow follower in copies, ' +
          'so `sendMore` sends it nothing while `inFlight` holds a batch, until a ' +
          'reply clears that in [Handle late replies and lost batches].',
        central: { 'raft.ts': 'inFlight sendMore sendAppendEntries' },
        rest: { 'raft.ts': 'sendHeartbeats sendHeartbeat onAccepted becomeLeader' },
      },
      {
        title: 'Handle late replies and lost batches',
        chapter: 'Handling replies',
        sentence:
          'A late rejection could cause a needless resend, and a lost batch would ' +
          'block its follower forever, so the leader ignores a rejection that ' +
          '`isStale` because its `awaited` batch is no longer in flight, and finds a ' +
          'lost batch with an empty request, whose rejection reaches `onRejected` and ' +
          '[Backtrack a term at a time].',
        central: { 'raft.ts': 'onAppendReply onAccepted onRejected' },
        rest: { 'raft.ts': 'sendAppendEntries' },
      },
      {
        title: 'Backtrack a term at a time',
        chapter: 'Fast log backtracking',
        sentence:
          'Backing up one entry per round trip would be too slow after a long ' +
          "conflict, so the follower's `conflictAt` names the conflicting term, and " +
          "the leader's `backtrackIndex` skips all of it.",
        central: { 'raft.ts': 'conflictAt backtrackIndex' },
        rest: {
          'messages.ts': 'AppendEntriesReply',
          'raft.ts': 'appendEntries onRejected',
        },
      },
    ],
    other: {
      'raft.ts': 'startCampaignSoon resetElectionTimer entriesFrom',
      'messages.ts': 'Clock',
    },
  },
  part4: {
    files: 'kv.ts service.ts client.ts hedger.ts raft.ts messages.ts',
    steps: [
      {
        title: 'Build a deterministic store',
        chapter: 'The replicated state machine',
        sentence:
          'Servers with the same log would diverge if the store consulted a clock or ' +
          'a random number, so `apply` uses only the stored data, the operation and ' +
          "its log `index`, which becomes the key's version for compare-and-swap.",
        central: { 'kv.ts': 'Operation apply' },
        rest: { 'kv.ts': 'KeyedOperation Result Condition holds change' },
      },
      {
        title: 'Respond once the entry is applied',
        chapter: 'Waiting for the commit',
        sentence:
          'An entry can still be lost after `submit` returns, so the client waits in ' +
          '`proposalQueue` until that index is applied, and gets a result only if the ' +
          'entry there `isOurs`.',
        central: { 'service.ts': 'request apply' },
        rest: { 'service.ts': 'Proposal answer' },
      },
      {
        title: 'Report one of three outcomes',
        chapter: 'The three outcomes',
        sentence:
          "The next leader may commit a deposed leader's entries or overwrite them, " +
          'so reporting either success or failure could be false, and `onChange` ' +
          'tells every waiting client that the outcome is `unknown`.',
        central: { 'service.ts': 'Answer onChange' },
      },
      {
        title: 'Retry only when it is safe',
        chapter: 'Client retries',
        sentence:
          'Retrying a write whose outcome is unknown could execute it twice, so after ' +
          'an unknown outcome, `mayRepeat` lets the loop in [Find the leader] resend ' +
          'only a read; anything that was not done may be resent, unless its ' +
          'rejection `isFinal`.',
        central: { 'client.ts': 'Reply mayRepeat failureFor' },
        rest: { 'client.ts': 'execute', 'kv.ts': 'isRead' },
      },
      {
        title: 'Find the leader',
        chapter: 'Finding the leader',
        sentence:
          'A client that stuck to one server would fail whenever the leader changed, ' +
          'so between attempts, which go through [Hedge against a frozen server], it ' +
          'will `follow` a redirect, or else `moveToBack` the server and take a ' +
          'growing `pause`.',
        central: { 'client.ts': 'attempt follow moveToBack' },
        rest: { 'client.ts': 'pause discoverServers' },
      },
      {
        title: 'Hedge against a frozen server',
        chapter: 'Finding the leader',
        sentence:
          'A frozen server would hold a client until its deadline, so after ' +
          '`HEDGE_AFTER_MS` of silence, a read stays `open` while the client tries ' +
          'another server, and a result from either one counts once it has `arrived`.',
        central: { 'hedger.ts': 'next send isDue' },
        rest: { 'hedger.ts': 'signal HEDGE_AFTER_MS', 'client.ts': 'prefer' },
      },
      {
        title: 'Send reads through the log',
        chapter: 'Stale reads',
        sentence:
          'A deposed leader may not know it, and would return old values if it read ' +
          'its own store as `readStale` does, so even a read goes to `submit`, and ' +
          'only the current leader can commit it.',
        central: { 'service.ts': 'request readStale' },
      },
      {
        title: 'Limit the waiting requests',
        chapter: 'Backpressure and timeouts',
        sentence:
          'A leader without a quorum would pile up entries and keep clients waiting ' +
          'forever, so `hasRoomFor` limits the queue, and a request ends with an ' +
          'unknown outcome after `timeoutMs`.',
        central: { 'service.ts': 'hasRoomFor DEFAULT_LIMITS request' },
      },
    ],
  },
  part5: {
    files: `sessions.ts client-session.ts client.ts raft.ts messages.ts reads.ts
      service.ts`,
    steps: [
      {
        title: 'Recognize retries',
        chapter: 'Sessions',
        sentence:
          'A retry is a new log entry and would execute again, so every attempt at a ' +
          'write carries the same client ID and `serial`, and servers answer a repeat ' +
          'with the `cached` response, which they keep until [Discard acknowledged ' +
          'responses].',
        central: {
          'sessions.ts': 'executeOnce executeEntry',
          'client.ts': 'executeOnce',
        },
        rest: { 'client.ts': 'register send tryServers', 'client-session.ts': 'number' },
      },
      {
        title: 'Discard acknowledged responses',
        chapter: 'The session table',
        sentence:
          'Cached responses would pile up forever, so each write carries ' +
          '`acknowledged`, the sequence number up to which its client has every ' +
          'response, and servers drop those; in case a client never acknowledges, ' +
          'they also keep only the last `window` of them.',
        central: {
          'sessions.ts': 'acknowledge executeOnce',
          'client-session.ts': 'acknowledged',
        },
        rest: { 'client-session.ts': 'open number freeSlots', 'sessions.ts': 'Session' },
      },
      {
        title: 'Expire sessions',
        chapter: 'Session expiry',
        sentence:
          'If each server timed sessions by its own clock, they would disagree on ' +
          'which writes to execute, so the leader stamps some entries with the time ' +
          '`elapsed` since its election, and applying them advances a shared `time`, ' +
          'the only clock that `expire` reads.',
        central: { 'sessions.ts': 'advanceTime expire', 'service.ts': 'request' },
        rest: { 'sessions.ts': 'apply use evictOverLimit' },
      },
      {
        title: 'Start each term with a no-op',
        chapter: 'The no-op entry',
        sentence:
          "A new leader doesn't know which earlier entries are committed, so its " +
          'reads could miss a write; it finds out by committing an entry with a null ' +
          '`command`, and has `Reads` remember that entry as `firstIndex`, which ' +
          'every read in [Serve reads with ReadIndex] must wait for.',
        central: {
          'raft.ts': 'becomeLeader',
          'reads.ts': 'constructor',
          'service.ts': 'apply',
        },
        rest: { 'messages.ts': 'LogEntry', 'raft.ts': 'commitUpTo entriesFrom' },
      },
      {
        title: 'Serve reads with ReadIndex',
        chapter: 'ReadIndex',
        sentence:
          'A deposed leader would serve stale data, so a read notes `commitIndex`, or ' +
          "`firstIndex` if that's higher, and stays in `waiting` until a quorum has " +
          'answered the next `round` of heartbeats; the service then waits for that ' +
          'index to be applied, as [Read from a follower] shows.',
        central: { 'reads.ts': 'add begin confirm settle' },
        rest: {
          'raft.ts': `readIndex reads sendHeartbeatsSoon sendHeartbeats
            sendAppendEntries onAppendReply`,
          'reads.ts': 'Round',
          'service.ts': 'read answerReadsAt',
        },
      },
      {
        title: 'Read from a follower',
        chapter: 'Follower reads',
        sentence:
          'Without this, one server has to serve every read; with it, a follower asks ' +
          'the `leader` only for a confirmed read index, through `onReadIndex`, and ' +
          'serves the read itself when `lastApplied` reaches that index.',
        central: { 'raft.ts': 'readIndex onReadIndex', 'service.ts': 'confirm' },
        rest: {
          'messages.ts': 'ReadIndexArgs ReadIndexReply Peer',
          'service.ts': 'refusalOf',
        },
      },
      {
        title: 'Read under a lease',
        chapter: 'Leader leases',
        sentence:
          'Without a lease, every read waits for a round of heartbeats; while ' +
          '`isLeased`, the leader skips the round, because followers ignore ' +
          'candidates for at least `leaseLimitMs` ([Ignore candidates during a ' +
          'lease]), which `leaseMs` shortens to allow for clock drift.',
        central: { 'reads.ts': 'isLeased constructor add' },
        rest: {
          'raft.ts': `LEASE_PROMISE_MS lease leaseLimitMs constructor becomeLeader
            ConsensusModuleOptions Timing`,
        },
      },
      {
        title: 'Ignore candidates during a lease',
        chapter: 'Keeping the promise',
        sentence:
          "Electing a new leader during a lease would make the old one's reads stale, " +
          'so a server ignores candidates while `heardLeaderRecently`, and even sets ' +
          '`heardLeaderAt` when it starts, in case it answered a leader right before ' +
          'a crash.',
        central: { 'raft.ts': 'requestVote heardLeaderRecently start' },
        rest: { 'raft.ts': 'stickinessMs heardLeaderAt appendEntries withTimeoutsFrom' },
      },
    ],
  },
  part6: {
    files: `raft.ts messages.ts snapshots.ts session-snapshot.ts sessions.ts kv.ts
      service.ts storage-interface.ts`,
    steps: [
      {
        title: 'Give the log a base',
        chapter: 'The compacted log',
        sentence:
          'Once a snapshot of the state replaces the oldest entries ([Compact the ' +
          'log, but keep a tail]), the consistency check would have no term to ' +
          'compare, so `base` remembers the index and term of the last discarded ' +
          'entry, and offsets every lookup.',
        central: { 'raft.ts': 'base termAt holds' },
        rest: {
          'messages.ts': 'Position',
          'raft.ts': `log lastLogIndex entryAt entriesBetween entriesFrom replaceFrom
            sync storeEntries sendHeartbeat`,
        },
      },
      {
        title: 'Send a snapshot',
        chapter: 'InstallSnapshot',
        sentence:
          'A follower that needs discarded entries could never catch up, so ' +
          '`sendSnapshot` sends the latest snapshot (from [Take a snapshot in the ' +
          "background]) in chunks, each starting where the follower's `received` " +
          'says, until `endSending` closes the transfer.',
        central: { 'raft.ts': 'sendMore sendSnapshot onSnapshotReply' },
        rest: {
          'messages.ts': 'InstallSnapshotArgs InstallSnapshotReply Peer',
          'raft.ts': `InFlightRequest inFlight snapshots sendChunk onAppendReply
            onAccepted probe becomeFollower`,
          'snapshots.ts': 'pieceFor noteReceived',
        },
      },
      {
        title: 'Install a snapshot',
        chapter: 'Installing a snapshot',
        sentence:
          'A late or partial snapshot would roll back or corrupt the state, so a ' +
          'follower collects chunks only while `isNeeded`, and drops them in a new ' +
          'term (`forgetArriving`); after the last chunk, `install` and ' +
          '`noteSnapshot` replace its state, log and commit index together.',
        central: { 'raft.ts': 'installSnapshot install', 'snapshots.ts': 'receive' },
        rest: {
          'raft.ts': 'noteSnapshot hearLeader appendEntries becomeFollower',
          'snapshots.ts': 'install',
        },
      },
      {
        title: 'Compact the log, but keep a tail',
        chapter: 'The tail',
        sentence:
          'A follower one entry behind would need a whole snapshot if the log were ' +
          "compacted right up to the snapshot's end, so when [Take a snapshot in the " +
          'background] completes a snapshot, `compactBefore` spares the recent ' +
          'entries that `tailOf` picks.',
        central: {
          'snapshots.ts': 'tailOf',
          'raft.ts': 'compactBefore continueSnapshotSoon',
        },
        rest: { 'snapshots.ts': 'TAIL_FRACTION intervalLength' },
      },
      {
        title: 'Include the sessions',
        chapter: 'What a snapshot contains',
        sentence:
          'With only keys in the snapshot, a restored server would execute a retried ' +
          'write again, so the snapshot also holds each session, its cached `answers` ' +
          'and the shared clock, `time`.',
        central: {
          'session-snapshot.ts': 'snapshotLines',
          'sessions.ts': 'snapshot restoreLine',
        },
        rest: { 'sessions.ts': 'restore' },
      },
      {
        title: 'Take a snapshot in the background',
        chapter: 'Snapshots in the background',
        sentence:
          "Writing a large state in one go would stop heartbeats, so it's frozen " +
          '([Freeze and restore the state]) and a timer calls `takeMore` for each ' +
          'chunk; unlike in [Install a snapshot], `startLog` may run before the ' +
          'snapshot is durable, because the old log file has every entry up to the ' +
          'new one.',
        central: {
          'raft.ts': 'takeSnapshot continueSnapshotSoon',
          'snapshots.ts': 'takeMore',
          'storage-interface.ts': 'Storage',
        },
        rest: { 'raft.ts': 'snapshotTimer stop', 'snapshots.ts': 'begin pauseAfter' },
      },
      {
        title: 'Freeze and restore the state',
        chapter: "The state machine's side",
        sentence:
          'A write applied between two chunks would leak into the snapshot and later ' +
          'execute twice, so each `Session` is now immutable, a snapshot reads a ' +
          'copy-on-write `clone` of the store, and `restore` builds a separate state ' +
          "and swaps it in when it's complete.",
        central: {
          'snapshots.ts': 'StateMachine',
          'kv.ts': 'pairs',
          'session-snapshot.ts': 'Session',
          'service.ts': 'restore',
        },
        rest: {
          'raft.ts': 'ConsensusModuleOptions',
          'service.ts': 'snapshot',
          'sessions.ts': 'executeOnce save',
        },
      },
      {
        title: 'Decide when to take a snapshot',
        chapter: 'When to take a snapshot',
        sentence:
          'Frequent snapshots would keep rewriting the whole state, and rare ones ' +
          "would let the log fill the disk, so `noteApplied` adds up the commands' " +
          'lengths, and `isDue` turns true at a `threshold` that grows with the last ' +
          "snapshot's size.",
        central: { 'raft.ts': 'commitUpTo', 'snapshots.ts': 'isDue threshold' },
        rest: { 'snapshots.ts': 'noteApplied' },
      },
      {
        title: 'Recover from a snapshot',
        chapter: 'Crash safety',
        sentence:
          'A restarted server can no longer replay its log from entry 1, so `recover` ' +
          'loads the latest snapshot into the state machine, and `noteSnapshot` marks ' +
          'everything that it covers as committed and applied.',
        central: { 'raft.ts': 'constructor noteSnapshot', 'snapshots.ts': 'recover' },
      },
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
      {
        title: 'Change one server at a time',
        chapter: 'One server at a time',
        sentence:
          'Two member lists (configurations) that differ by two servers can have ' +
          'disjoint quorums and elect two leaders, so the list `after` a change ' +
          'differs by one server, and `immediateOutcome` rejects a change until ' +
          "`commitIndex` covers both the previous one and the leader's no-op, at " +
          '`firstIndex`.',
        central: { 'changes.ts': 'change immediateOutcome', 'raft.ts': 'changeTo' },
        rest: {
          'messages.ts': 'Member Configuration Outcome OnOutcome',
          'raft.ts': 'changes',
          'changes.ts': 'request begin noteCommitted',
        },
      },
      {
        title: 'Keep configurations in the log',
        chapter: 'When a configuration takes effect',
        sentence:
          "If a configuration took effect only on commit, servers that hadn't heard " +
          'of the commits could fall two changes behind and elect a second leader, so ' +
          'a server uses the `latest` of the `configurations` in its log at once, and ' +
          'falls back if that entry is overwritten.',
        central: { 'configuration.ts': 'replaceFrom latest', 'raft.ts': 'replaceFrom' },
        rest: {
          'messages.ts': 'LogEntry PlacedConfiguration',
          'raft.ts': 'configurations becomeLeader constructor',
        },
      },
      {
        title: 'Update quorums and peers',
        chapter: 'When a configuration takes effect',
        sentence:
          'A leader also replicates to non-members ([Add a server as a learner] and ' +
          '[Remove a server]), whose copies must not decide a commit, so ' +
          '`connectPeers` includes them, while `majority` and `reachedByMajority` ' +
          'count only the members.',
        central: {
          'configuration.ts': 'reachedByMajority',
          'raft.ts': 'advanceCommitIndex connectPeers',
        },
        rest: {
          'raft.ts': `majority reads peers connect ConsensusModuleOptions nextIndexOf
            matchIndexOf`,
          'reads.ts': 'settle',
        },
      },
      {
        title: 'Put the configuration in snapshots',
        chapter: 'Rolling back a configuration',
        sentence:
          "Compaction would discard the entry that lists the members, so a snapshot's " +
          '`placed` field holds the configuration as of its last entry, and ' +
          '`configurations` starts over from there when the snapshot is installed.',
        central: { 'raft.ts': 'takeSnapshot install', 'configuration.ts': 'begin' },
        rest: {
          'messages.ts': 'SnapshotPosition InstallSnapshotArgs',
          'raft.ts': 'installSnapshot',
          'configuration.ts': 'at',
          'snapshots.ts': 'begin pieceFor',
        },
      },
      {
        title: 'Add a server as a learner',
        chapter: 'Learners',
        sentence:
          'An empty server that counted toward the quorum could stall commits, so a ' +
          'new server starts as a `learner`: `connectPeers` makes the leader ' +
          "replicate to it, but it isn't a member until [Catch up as a learner].",
        central: { 'changes.ts': 'begin others learner Pending' },
      },
      {
        title: 'Catch up as a learner',
        chapter: 'Catching up in rounds',
        sentence:
          'Clients keep writing, so a learner may never have the very last entry; it ' +
          'copies the log in rounds, each up to the `roundEnd` set when it began, and ' +
          'a `noteAnswer` that ends a round within `electionTimeoutMs` makes it a ' +
          'member, unless `goOn` has given up on it.',
        central: { 'changes.ts': 'CatchUp advanceCatchUp noteAnswer goOn' },
        rest: {
          'raft.ts': `onAccepted onSnapshotReply sendHeartbeats disconnectedAt
            onAppendReply`,
          'changes.ts': 'newRound',
        },
      },
      {
        title: 'Remove a server',
        chapter: 'Removing a server',
        sentence:
          'A server that the leader dropped at once would never hear of its removal, ' +
          'so `trackDeparting` adds it to `departingServers`, and it gets entries ' +
          'until it has seen its removal commit or a deadline passes.',
        central: { 'changes.ts': 'change trackDeparting others noteAnswer' },
        rest: { 'changes.ts': 'resumeRemoval' },
      },
      {
        title: 'Remove the leader',
        chapter: 'Removing the leader',
        sentence:
          'In a cluster of two, a leader that appended its own removal and left would ' +
          'strand the other server without a quorum, so until `noteCommitted` sees ' +
          'that entry commit, the leader stays, and `mayCampaign` even allows its ' +
          'reelection in [Hold a pre-vote] (`isOurs` only guards against mixing up ' +
          'two clusters).',
        central: {
          'changes.ts': 'noteCommitted',
          'configuration.ts': 'mayCampaign',
          'raft.ts': 'commitUpTo',
        },
        rest: { 'raft.ts': 'startPreVote', 'configuration.ts': 'isRemoved isOurs' },
      },
      {
        title: 'Hold a pre-vote',
        chapter: 'Pre-vote',
        sentence:
          'An isolated server would keep raising its term and depose a healthy leader ' +
          'on its return, so `askForVotes` first sends a `preVote`, which changes no ' +
          'state; a real election follows only if a quorum agrees before ' +
          '`cancelCampaign` ends the attempt.',
        central: { 'raft.ts': 'startPreVote preVote countVotes' },
        rest: {
          'messages.ts': 'Peer',
          'raft.ts': `startCampaignSoon CampaignKind voteRequest campaignKind
            askForVotes onVoteReply startElection cancelCampaign requestVote hearLeader
            becomeFollower becomeLeader stop`,
        },
      },
      {
        title: 'Make leaders sticky',
        chapter: 'Leader stickiness',
        sentence:
          'A server that has lost only its link to the leader could still win a ' +
          'pre-vote, so the others ignore candidates while `heardLeaderRecently`, and ' +
          '`stickinessMs` now applies even without leases.',
        central: { 'raft.ts': 'stickinessMs heardLeaderRecently preVote' },
        rest: { 'raft.ts': 'requestVote heardLeaderAt start' },
      },
      {
        title: 'Step down with CheckQuorum',
        chapter: 'CheckQuorum',
        sentence:
          'A leader that can send but not receive would commit nothing while its ' +
          'heartbeats blocked any election, so before each round it checks ' +
          '`hasLostQuorum`, and if so becomes a follower and clears `leaderId`.',
        central: { 'raft.ts': 'hasLostQuorum sendHeartbeats' },
        rest: { 'raft.ts': 'becomeFollower', 'reads.ts': 'unconfirmed' },
      },
      {
        title: 'Transfer leadership',
        chapter: 'Leadership transfer',
        sentence:
          'Shutting a leader down would leave clients waiting for an election ' +
          'timeout, so `timeoutNow` makes a caught-up follower campaign at once, and ' +
          '`isHandover` gets it past stickiness; to let it catch up, the leader ' +
          'rejects commands from the start of the `handover` until `endHandover`.',
        central: { 'changes.ts': 'handOver askForElection', 'raft.ts': 'timeoutNow' },
        rest: {
          'messages.ts': 'TimeoutNowArgs TimeoutNowReply RequestVoteArgs Peer',
          'raft.ts': 'submit startElection requestVote hearLeader',
          'changes.ts': 'goOn endHandover',
          'handover.ts': 'askForElection end',
          'reads.ts': 'endLease',
        },
      },
    ],
    other: { 'raft.ts': 'orStop traceState' },
  },
}
