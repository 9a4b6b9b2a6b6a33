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
          'Servers that executed commands in different orders would diverge. So each ' +
          'server records one order in its `log`, which changes only through ' +
          '`replaceFrom`.',
        central: { 'messages.ts': 'LogEntry', 'raft.ts': 'log replaceFrom' },
        rest: { 'messages.ts': 'Command', 'raft.ts': 'lastLogIndex termAt entryAt' },
      },
      {
        title: 'Submit a command',
        chapter: 'Submitting a command',
        sentence:
          'If any server could add commands, they would all compete for the same ' +
          'index. So `submit` accepts commands only on the leader. The new entry ' +
          "isn't committed until [Commit].",
        central: { 'raft.ts': 'submit' },
        rest: { 'raft.ts': 'MAX_COMMAND_LENGTH' },
      },
      {
        title: 'Send entries',
        chapter: 'Sending entries',
        sentence:
          'A command that only the leader has would die with it. So ' +
          '`sendAppendEntries` sends each follower the entries from its `nextIndex` ' +
          'on. That index is a guess, which [Handle replies] corrects.',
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
          'log. So `holds` first checks the preceding entry. Then `storeEntries` ' +
          'truncates only where the terms differ.',
        central: { 'raft.ts': 'appendEntries holds storeEntries' },
        rest: { 'messages.ts': 'AppendEntriesReply' },
      },
      {
        title: 'Apply entries',
        chapter: 'Applying entries',
        sentence:
          'An uncommitted entry can still be overwritten. So `commitUpTo` applies ' +
          'entries only up to the commit index. A follower gets that index from ' +
          '`leaderCommit`, and the leader works it out in [Commit].',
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
          "Without replies, a leader could neither repair a follower's log nor tell " +
          'who has an entry. So a rejection moves `nextIndex` back, and a success ' +
          'raises `matchIndex`.',
        central: { 'raft.ts': 'matchIndex onAppendReply' },
        rest: { 'raft.ts': 'becomeLeader noteProgress matchIndexOf' },
      },
      {
        title: 'Restrict elections',
        chapter: 'The election restriction',
        sentence:
          'A leader that lacked a committed entry would overwrite it. So a candidate ' +
          'sends its `lastLogTerm` and `lastLogIndex`. A voter says no if its own log ' +
          'is more up to date.',
        central: { 'raft.ts': 'requestVote isUpToDate' },
        rest: { 'messages.ts': 'RequestVoteArgs', 'raft.ts': 'startElection' },
      },
      {
        title: 'Commit',
        chapter: 'Committing',
        sentence:
          'An entry from an earlier term can be overwritten even if a majority has ' +
          'it, because a server whose last entry has a higher term could still be ' +
          'elected. So `advanceCommitIndex` counts copies only for an entry of the ' +
          'current term. Earlier entries commit with it.',
        central: { 'raft.ts': 'advanceCommitIndex onAppendReply' },
        rest: { 'raft.ts': 'sendHeartbeats' },
      },
    ],
    other: { 'raft.ts': 'report traceState traceEntries', 'messages.ts': 'Report' },
  },
  part3: {
    files:
      'storage-interface.ts raft.ts storage.ts storage/storage-replay.ts messages.ts',
    steps: [
      {
        title: 'Save the term and vote',
        chapter: 'When to persist',
        sentence:
          'A restarted server that had forgotten its vote could vote twice in one ' +
          'term. So it calls `saveTermAndVote` whenever either one changes, before it ' +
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
          'A crash could erase an entry that had already counted toward a commit. So ' +
          'a follower calls `sync` before it replies. The leader counts its own copy ' +
          'only up to `lastSynced`.',
        central: { 'raft.ts': 'sync appendEntries advanceCommitIndex' },
        rest: { 'raft.ts': 'lastSynced replaceFrom', 'storage.ts': 'saveEntries sync' },
      },
      {
        title: 'Recover after a crash',
        chapter: 'Crash recovery',
        sentence:
          'A restarted server would begin in term 0 with an empty log. So its ' +
          'constructor calls `load`, which replays the records in the write-ahead ' +
          'log.',
        central: {
          'raft.ts': 'constructor',
          'storage.ts': 'load',
          'storage/storage-replay.ts': 'add',
        },
        rest: { 'storage/storage-replay.ts': 'accepts' },
      },
      {
        title: 'Share an fsync with group commit',
        chapter: 'Group commit',
        sentence:
          "Only the leader's own sync is still missing; the rest is for speed. One " +
          "fsync per command would hold throughput to the disk's fsync rate. So " +
          '`submit` leaves the work to `replicateSoon`. The commands of one turn are ' +
          'then sent in batches, and each batch shares the fsync in `syncBatch`.',
        central: { 'raft.ts': 'replicateSoon replicate syncBatch' },
        rest: { 'raft.ts': 'submit syncSoon replicationTimer syncTimer stop' },
      },
      {
        title: 'Keep one batch in flight',
        chapter: 'Backpressure',
        sentence:
          'Resending every unacknowledged entry would bury a slow follower in copies. ' +
          "So the leader records each follower's batch in `inFlight`. Until the " +
          'follower replies, `sendMore` sends it no more entries.',
        central: { 'raft.ts': 'inFlight sendMore sendAppendEntries' },
        rest: { 'raft.ts': 'sendHeartbeats sendHeartbeat onAccepted becomeLeader' },
      },
      {
        title: 'Handle late replies and lost batches',
        chapter: 'Handling replies',
        sentence:
          'A late rejection could cause a needless resend, and a lost batch would ' +
          'block its follower forever. So the leader ignores a rejection if the batch ' +
          'in flight is no longer the `awaited` one. To find a lost batch, it sends ' +
          'an empty request, which the follower rejects if it lacks the batch.',
        central: { 'raft.ts': 'onAppendReply onAccepted onRejected' },
        rest: { 'raft.ts': 'sendAppendEntries' },
      },
      {
        title: 'Backtrack a term at a time',
        chapter: 'Fast log backtracking',
        sentence:
          'Backing up one entry per round trip is too slow after a long conflict. So ' +
          'the follower names the conflicting term, in `conflictAt`. The leader skips ' +
          "all of that term's conflicting entries at once, in `backtrackIndex`.",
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
    files: 'kv.ts service.ts client.ts kv/hedger.ts raft.ts messages.ts',
    steps: [
      {
        title: 'Build a deterministic store',
        chapter: 'The replicated state machine',
        sentence:
          'Servers with the same log would diverge if the store consulted a clock or ' +
          'a random number. So `apply` uses only the stored data, the operation and ' +
          "its log `index`. That index becomes the key's version, for " +
          'compare-and-swap.',
        central: { 'kv.ts': 'Operation apply' },
        rest: { 'kv.ts': 'KeyedOperation Result Condition holds change' },
      },
      {
        title: 'Respond once the entry is applied',
        chapter: 'Waiting for the commit',
        sentence:
          'An entry can still be lost after `submit` returns. So the request waits in ' +
          '`proposalQueue` until its index is applied. It gets a result only if the ' +
          'entry there is still its own (`isOurs`).',
        central: { 'service.ts': 'request apply' },
        rest: { 'service.ts': 'Proposal respondTo' },
      },
      {
        title: 'Report one of three outcomes',
        chapter: 'The three outcomes',
        sentence:
          "The next leader may commit a deposed leader's entries, or overwrite them. " +
          'Reporting either success or failure could be false. So `onChange` tells ' +
          'every waiting client that the outcome is `unknown`.',
        central: { 'service.ts': 'Answer onChange' },
      },
      {
        title: 'Retry only when it is safe',
        chapter: 'Client retries',
        sentence:
          'Retrying a write whose outcome is unknown could execute it twice. So after ' +
          'an unknown outcome, `isSafeToRetry` allows only a read to be resent. Anything ' +
          'that was not done may be resent, unless its rejection is final ' +
          '(`isFinal`).',
        central: { 'client.ts': 'Reply isSafeToRetry failureFor' },
        rest: { 'client.ts': 'execute', 'kv.ts': 'isRead' },
      },
      {
        title: 'Find the leader',
        chapter: 'Finding the leader',
        sentence:
          'A client that stuck to one server would fail whenever the leader changed. ' +
          'So it will `follow` a redirect, or else move on to the next server. A ' +
          'growing `pause` gives an election time to finish.',
        central: { 'client.ts': 'attempt follow moveToBack' },
        rest: { 'client.ts': 'pause discoverServers' },
      },
      {
        title: 'Hedge against a frozen server',
        chapter: 'Finding the leader',
        sentence:
          'A frozen server would hold a client until its deadline. So after ' +
          '`HEDGE_AFTER_MS` of silence, the client also sends a read to another ' +
          'server. The first request stays `open`, and a result from either one ' +
          'counts.',
        central: { 'kv/hedger.ts': 'next send isDue' },
        rest: { 'kv/hedger.ts': 'signal HEDGE_AFTER_MS', 'client.ts': 'prefer' },
      },
      {
        title: 'Send reads through the log',
        chapter: 'Stale reads',
        sentence:
          'A leader may not know that it has been replaced, so reading its own store, ' +
          'as `readStale` does, can miss a completed write. So even a read goes to ' +
          "`submit`. A leader that was already replaced can't commit it, because a " +
          'quorum rejects its old term. That makes the store linearizable: it behaves ' +
          'like a single copy.',
        central: { 'service.ts': 'request readStale' },
      },
      {
        title: 'Limit the waiting requests',
        chapter: 'Backpressure and timeouts',
        sentence:
          'A leader without a quorum would pile up entries and keep clients waiting ' +
          'forever. So `hasRoomFor` limits the queue. After `timeoutMs`, a request ' +
          'ends with an unknown outcome.',
        central: { 'service.ts': 'hasRoomFor DEFAULT_LIMITS request' },
      },
    ],
  },
  part5: {
    files: `sessions.ts kv/client-session.ts client.ts raft.ts messages.ts reads.ts
      service.ts`,
    steps: [
      {
        title: 'Recognize retries',
        chapter: 'Sessions',
        sentence:
          'A retry is a new log entry, and would execute again. So every attempt at a ' +
          'write carries the same client ID and sequence number (`serial`). Servers ' +
          "keep a session for each client, which records its writes' responses, and " +
          'reply to a duplicate with the `cached` one.',
        central: {
          'sessions.ts': 'executeOnce executeEntry',
          'client.ts': 'executeOnce',
        },
        rest: {
          'client.ts': 'register send tryServers',
          'kv/client-session.ts': 'number',
        },
      },
      {
        title: 'Discard acknowledged responses',
        chapter: 'The session table',
        sentence:
          'Cached responses would pile up forever. So each write says which responses ' +
          'its client has received (`acknowledged`), and servers drop those. In case ' +
          'a client never says, a session also holds at most `window` responses.',
        central: {
          'sessions.ts': 'acknowledge executeOnce',
          'kv/client-session.ts': 'acknowledged',
        },
        rest: {
          'kv/client-session.ts': 'open number freeSlots',
          'sessions.ts': 'Session',
        },
      },
      {
        title: 'Expire sessions',
        chapter: 'Session expiry',
        sentence:
          'A client may never return, so its session (its cached responses) must ' +
          'expire. Servers reject a write in an expired session, so with separate ' +
          'clocks, they would disagree on which writes to execute. Instead, the ' +
          'leader stamps some entries with the time `elapsed` since its election. ' +
          'Applying them advances a shared `time`, the only clock that `expire` ' +
          'reads.',
        central: { 'sessions.ts': 'advanceTime expire', 'service.ts': 'request' },
        rest: { 'sessions.ts': 'apply use evictOverLimit' },
      },
      {
        title: 'Start each term with a no-op',
        chapter: 'The no-op entry',
        sentence:
          "A new leader doesn't know which earlier entries are committed, so its " +
          'reads could miss a write. It finds out by committing a no-op, an entry ' +
          'with a null `command`. Its reads wait for that entry, at `firstIndex`.',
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
          'A deposed leader would serve stale data. So a read notes `commitIndex`, or ' +
          "the no-op's index if that's higher, and waits for a quorum to acknowledge a new " +
          "`round` of heartbeats. It's served once the noted index is applied.",
        central: { 'reads.ts': 'add begin confirm settle' },
        rest: {
          'raft.ts': `readIndex reads sendHeartbeatsSoon sendHeartbeats
            sendAppendEntries onAppendReply`,
          'reads.ts': 'Round',
          'service.ts': 'read serveReadsAt',
        },
      },
      {
        title: 'Read from a follower',
        chapter: 'Follower reads',
        sentence:
          'So far, the leader has to serve every read. Now a follower asks the ' +
          '`leader` only for a confirmed read index. The follower serves the read ' +
          'itself, once `lastApplied` reaches that index.',
        central: { 'raft.ts': 'readIndex onReadIndex', 'service.ts': 'confirm' },
        rest: {
          'messages.ts': 'ReadIndexArgs ReadIndexReply Peer',
          'service.ts': 'readRejection',
        },
      },
      {
        title: 'Read under a lease',
        chapter: 'Leader leases',
        sentence:
          'Every read still waits for a round of heartbeats. With leases, a follower ' +
          'that gets a heartbeat promises not to vote until at least `leaseLimitMs` ' +
          "has passed. While a quorum's promises last (`isLeased`), no other leader " +
          'can be elected, so the leader skips the round. It ends its lease early, to ' +
          'allow for clock drift.',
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
          "Electing a new leader during a lease would make the old one's reads stale. " +
          'So a server ignores candidates while `heardLeaderRecently`. It also sets ' +
          '`heardLeaderAt` when it starts, in case it replied to a leader right before ' +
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
          'The log grows forever, so this part replaces its oldest entries with a ' +
          'snapshot of the state. The consistency check still needs the index and ' +
          'term of the last discarded entry. `base` remembers both, and `log` now ' +
          'starts after it.',
        central: { 'raft.ts': 'base termAt holds' },
        rest: {
          'messages.ts': 'Position',
          'raft.ts': `log lastLogIndex entryAt entriesBetween entriesFrom replaceFrom
            sync storeEntries sendHeartbeat`,
        },
      },
      {
        title: 'Take a snapshot in the background',
        chapter: 'Snapshots in the background',
        sentence:
          'Writing a large state in one go would stop heartbeats. So `takeSnapshot` ' +
          'starts a snapshot at the last applied entry, and a timer calls `takeMore` ' +
          'to write one chunk at a time. Later entries go to a new log file, so that ' +
          'the old one can be deleted.',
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
          'A write applied between two chunks would leak into the snapshot, and ' +
          'execute again after a restore. So a snapshot reads a frozen state: a ' +
          'copy-on-write `clone` of the store, and sessions that are now immutable. ' +
          '`restore` works on a separate state too, so that nobody reads a half-built ' +
          'one.',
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
        title: 'Include the sessions',
        chapter: 'What a snapshot contains',
        sentence:
          'A server restored without the sessions would reject writes that the others ' +
          'execute. With sessions but no `responseCache`, it would execute a retried ' +
          'write again. So a snapshot holds both, along with the `time` that expires ' +
          'sessions.',
        central: {
          'session-snapshot.ts': 'snapshotLines',
          'sessions.ts': 'snapshot restoreLine',
        },
        rest: { 'sessions.ts': 'restore' },
      },
      {
        title: 'Decide when to take a snapshot',
        chapter: 'When to take a snapshot',
        sentence:
          'Frequent snapshots keep rewriting the whole state, and rare ones let the ' +
          'log fill the disk. So each server adds up the size of the commands that it ' +
          'applies. A snapshot `isDue` at a `threshold` that grows with the last ' +
          "snapshot's size.",
        central: { 'raft.ts': 'commitUpTo', 'snapshots.ts': 'isDue threshold' },
        rest: { 'snapshots.ts': 'noteApplied' },
      },
      {
        title: 'Compact the log, but keep a tail',
        chapter: 'The tail',
        sentence:
          'Once a snapshot is complete, the entries that it covers can go. But a ' +
          "follower that's slightly behind may still need the last few. So " +
          '`compactBefore` moves the base only as far as a tail of recent entries, ' +
          'which `tailOf` picks.',
        central: {
          'snapshots.ts': 'tailOf',
          'raft.ts': 'compactBefore continueSnapshotSoon',
        },
        rest: { 'snapshots.ts': 'TAIL_FRACTION intervalLength' },
      },
      {
        title: 'Recover from a snapshot',
        chapter: 'Crash safety',
        sentence:
          'A restarted server can no longer replay its log from entry 1. So `recover` ' +
          'loads the latest snapshot into the state machine. Then `noteSnapshot` ' +
          'marks everything that it covers as committed and applied.',
        central: { 'raft.ts': 'constructor noteSnapshot', 'snapshots.ts': 'recover' },
      },
      {
        title: 'Send a snapshot',
        chapter: 'InstallSnapshot',
        sentence:
          "A follower that's behind even the tail needs entries that the leader has " +
          'discarded. So `sendSnapshot` sends the latest snapshot instead, one chunk ' +
          'at a time. Each reply says how much the follower has `received`, and the ' +
          'leader continues from there.',
        central: { 'raft.ts': 'sendMore sendSnapshot onSnapshotReply' },
        rest: {
          'messages.ts': 'InstallSnapshotArgs InstallSnapshotReply Peer',
          'raft.ts': `InFlightRequest inFlight snapshots sendChunk onAppendReply
            onAccepted noteProgress probe becomeFollower`,
          'snapshots.ts': 'chunkFor noteReceived noteMatched',
        },
      },
      {
        title: 'Install a snapshot',
        chapter: 'Installing a snapshot',
        sentence:
          'A late snapshot would roll the state back, and a partial one would corrupt ' +
          "it. So a follower installs only a complete snapshot that's ahead of its " +
          "commit index (`isNeeded`). If its log has the snapshot's last entry, the " +
          'later entries are `kept`, because the leader may be counting on them.',
        central: { 'raft.ts': 'installSnapshot install', 'snapshots.ts': 'receive' },
        rest: {
          'raft.ts': 'noteSnapshot hearLeader appendEntries becomeFollower submit',
          'snapshots.ts': 'install',
        },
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
          "Servers can't all switch to a new member list at once. Two of three old " +
          'members and three of five new ones could then each elect a leader. Old and ' +
          'new quorums overlap if each `change` adds or removes only one server.',
        central: { 'changes.ts': 'change', 'raft.ts': 'changeTo' },
        rest: {
          'messages.ts': 'Member Configuration',
          'raft.ts': 'changes',
          'changes.ts': 'begin',
        },
      },
      {
        title: 'Keep configurations in the log',
        chapter: 'When a configuration takes effect',
        sentence:
          'The member list, or configuration, is a log entry. If servers switched ' +
          'only once they knew that it had committed, a quorum of the old members ' +
          'could store several changes, yet still elect a leader among themselves. So ' +
          'a server uses the `latest` configuration in its log at once, and falls ' +
          "back if it's overwritten. Once the entry commits, a server that lacks it " +
          "can't win a later term: it would need a vote from one whose log is more up " +
          'to date.',
        central: { 'configuration.ts': 'replaceFrom latest', 'raft.ts': 'replaceFrom' },
        rest: {
          'messages.ts': 'LogEntry PlacedConfiguration',
          'raft.ts': 'configurations becomeLeader constructor',
        },
      },
      {
        title: 'Wait before the next change',
        chapter: 'The single-server change bug',
        sentence:
          'Two changes can make a difference of two servers, and then the quorums may ' +
          'not overlap. So a leader waits until the previous change has committed. ' +
          'But an earlier leader may have begun a change that this one never saw, so ' +
          'it also waits for its own no-op (`firstIndex`) to commit. A server with ' +
          "that other change then can't win a later term: each of its quorums " +
          'includes a server whose log is more up to date.',
        central: { 'changes.ts': 'immediateOutcome' },
        rest: {
          'messages.ts': 'Outcome OnOutcome',
          'changes.ts': 'request noteCommitted',
        },
      },
      {
        title: 'Update quorums and peers',
        chapter: 'When a configuration takes effect',
        sentence:
          'The peers and the quorum size were fixed at startup. Now `connectPeers` ' +
          'follows the latest configuration, plus any servers that are joining or ' +
          'leaving. Only the members count toward a `majority`, in elections, commits ' +
          'and reads.',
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
          'Compaction would discard the entry that lists the members. So a snapshot ' +
          'stores the configuration as of its last entry, in `placed`. A server that ' +
          'installs the snapshot rebuilds its `configurations` from there.',
        central: { 'raft.ts': 'takeSnapshot install', 'configuration.ts': 'begin' },
        rest: {
          'messages.ts': 'SnapshotPosition InstallSnapshotArgs',
          'raft.ts': 'installSnapshot',
          'configuration.ts': 'at',
          'snapshots.ts': 'begin chunkFor',
        },
      },
      {
        title: 'Add a server as a learner',
        chapter: 'Learners',
        sentence:
          "A new server's log is empty, so a quorum that needed it would stall. So it " +
          "starts as a `learner`. The leader replicates to it, but it isn't a member " +
          'yet, and counts toward no quorum.',
        central: { 'changes.ts': 'begin others learner Pending' },
        rest: { 'changes.ts': 'isNewServer requestDuringCatchUp' },
      },
      {
        title: 'Catch up as a learner',
        chapter: 'Catching up in rounds',
        sentence:
          'Clients keep writing, so a learner may never have the very last entry. So ' +
          'it catches up in rounds, each covering the entries that existed when it ' +
          "began (`roundEnd`). After a round that's shorter than an election timeout, " +
          'it lacks only what arrived meanwhile, so waiting for it should delay ' +
          'commits less than an election would. It then becomes a member, unless the ' +
          'leader has given up on it.',
        central: { 'changes.ts': 'CatchUp advanceCatchUp noteAccepted onHeartbeatTick' },
        rest: {
          'raft.ts': `onAccepted onSnapshotReply sendHeartbeats disconnectedAt
            onAppendReply InFlightRequest lengthInFlight`,
          'changes.ts': 'newRound recordProgress hasStalled',
        },
      },
      {
        title: 'Remove a server',
        chapter: 'Removing a server',
        sentence:
          'If the leader dropped a removed server at once, that server would miss the ' +
          'news and keep campaigning. So `trackDeparting` keeps it among the peers ' +
          'for a while. The leader stops once the server knows that its removal has ' +
          'committed, or at a deadline.',
        central: { 'changes.ts': 'change trackDeparting others noteAccepted' },
        rest: { 'changes.ts': 'resumeRemoval' },
      },
      {
        title: 'Remove the leader',
        chapter: 'Removing the leader',
        sentence:
          "A leader that appends its own removal can't leave yet, because it may have " +
          'the only copy of that entry. In a cluster of two, the other server would ' +
          "still need the leader's vote, and couldn't get it with a shorter log. So " +
          'the leader stays, and may even campaign again (`mayCampaign`), until it ' +
          'knows that the entry has committed.',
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
          'An isolated server keeps raising its term, and deposes a healthy leader ' +
          'when it returns. So a server first asks whether it could win, with a ' +
          '`preVote` that changes nothing on the voters. If a quorum says yes, it ' +
          'starts the real election.',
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
          'pre-vote. So the others ignore candidates while `heardLeaderRecently`. ' +
          'Part 5 did this only for leases; now `stickinessMs` applies without them ' +
          'too.',
        central: { 'raft.ts': 'stickinessMs heardLeaderRecently preVote' },
        rest: { 'raft.ts': 'requestVote heardLeaderAt start' },
      },
      {
        title: 'Step down with CheckQuorum',
        chapter: 'CheckQuorum',
        sentence:
          'A leader that can send but not receive commits nothing, yet its heartbeats ' +
          'prevent an election. So it checks `hasLostQuorum` before each round of ' +
          'heartbeats. It steps down once it has been sending them for an election ' +
          'timeout with no reply from a quorum.',
        central: { 'raft.ts': 'hasLostQuorum sendHeartbeats' },
        rest: { 'raft.ts': 'becomeFollower', 'reads.ts': 'unconfirmed' },
      },
      {
        title: 'Transfer leadership',
        chapter: 'Leadership transfer',
        sentence:
          'Shutting a leader down leaves clients waiting for an election timeout. So ' +
          'the leader stops accepting commands (`handover`), lets a follower catch ' +
          'up, and sends it `timeoutNow`. That follower campaigns at once, and ' +
          '`isHandover` gets its requests past stickiness.',
        central: { 'changes.ts': 'handOver sendTimeoutNow', 'raft.ts': 'timeoutNow' },
        rest: {
          'messages.ts': 'TimeoutNowArgs TimeoutNowReply RequestVoteArgs Peer',
          'raft.ts': 'submit startElection requestVote hearLeader noteProgress',
          'changes.ts': 'noteProgress onHeartbeatTick endTransfer',
          'handover.ts': 'sendTimeoutNow end',
          'reads.ts': 'endLease',
        },
      },
    ],
    other: { 'raft.ts': 'orStop traceState' },
  },
}
