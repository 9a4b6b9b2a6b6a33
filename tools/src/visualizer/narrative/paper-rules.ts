/** The paper's rules for servers (Figure 2), in words. */

export interface PaperRule {
  readonly title: string
  readonly text: string
  /** Where to find the rule in the paper or the thesis. */
  readonly paper: string
}

/** A text says what should happen, not what did, and must hold in every part that shows it. */
const RULES = {
  start: {
    title: 'A server starts as a follower',
    text: 'Followers are passive: they respond to RPCs and wait to hear from a leader.',
    paper: 'section 5.2',
  },
  timeout: {
    title: 'Followers: election timeout',
    text:
      'A member campaigns if a whole election timeout passes without it hearing from ' +
      'a leader or granting a vote.',
    paper: 'Figure 2, Followers; section 5.2',
  },
  timeoutAgain: {
    title: 'Candidates: the election timed out',
    text:
      'A candidate that times out without a majority or a new leader tries again for ' +
      'the next term.',
    paper: 'Figure 2, Candidates; section 5.2',
  },
  candidate: {
    title: 'Candidates: start an election',
    text:
      'A new candidate increments its term, votes for itself, resets its election ' +
      'timer, and requests votes from all other members.',
    paper: 'Figure 2, Candidates; section 5.2',
  },
  requestVote: {
    title: 'Candidates: request votes',
    text: 'A candidate sends RequestVote, with its term, to every other member.',
    paper: 'Figure 2, RequestVote RPC',
  },
  hearVoteRequest: {
    title: 'RequestVote arrives',
    text:
      'A server adopts a higher term, and then decides whether to grant its vote. ' +
      'With leader stickiness, it may ignore the request instead.',
    paper: 'Figure 2, RequestVote RPC, receiver; section 6',
  },
  vote: {
    title: 'A vote is granted',
    text:
      'Each server casts at most one vote per term, first come, first served, so two ' +
      'candidates cannot both win a majority.',
    paper: 'Figure 2, RequestVote RPC, receiver 2; section 5.2',
  },
  grant: {
    title: 'Reply: vote granted',
    text: 'The vote counts only in this term.',
    paper: 'Figure 2, RequestVote RPC',
  },
  denyWithoutLog: {
    title: 'Reply: vote denied',
    text: 'A server votes for at most one candidate per term, and never in a past term.',
    paper: 'Figure 2, RequestVote RPC, receiver 1 and 2; section 5.2',
  },
  deny: {
    title: 'Reply: vote denied',
    text:
      'A server denies its vote if it has a higher term, has voted for someone else ' +
      'in this one, or has a more up-to-date log than the candidate.',
    paper: 'Figure 2, RequestVote RPC, receiver 1 and 2; section 5.4.1',
  },
  countVotes: {
    title: 'Candidates: count the votes',
    text:
      'A reply counts only if it grants the vote, and its receiver is still a ' +
      'candidate in that term. It takes a majority to become leader.',
    paper: 'Figure 2, Candidates; section 5.2',
  },
  requestPreVote: {
    title: 'PreVote: poll before an election',
    text:
      'PreVote asks whether the others would grant a vote. It starts no new term, so ' +
      'a server that cannot win does not disrupt the leader.',
    paper: 'thesis 9.6',
  },
  hearPreVote: {
    title: 'PreVote arrives',
    text:
      'A server ignores the request while it believes that there is a working ' +
      'leader. Otherwise it reports how it would vote, without changing any state.',
    paper: 'thesis 9.6 and 4.2.3',
  },
  wouldVote: {
    title: 'Reply: pre-vote granted',
    text: 'A pre-vote is not binding, so a server can grant one to any number of peers.',
    paper: 'thesis 9.6',
  },
  wouldNotVote: {
    title: 'Reply: pre-vote denied',
    text:
      'A server denies a pre-vote if the proposed term is no higher than its own, or ' +
      'if the sender’s log is less up to date.',
    paper: 'thesis 9.6; section 5.4.1',
  },
  ignorePreVote: {
    title: 'PreVote: ignored',
    text:
      'A server ignores candidates while it believes that there is a working leader, ' +
      'so one that was partitioned cannot depose that leader.',
    paper: 'thesis 4.2.3',
  },
  ignoreCandidate: {
    title: 'RequestVote: ignored',
    text:
      'While a server believes that there is a working leader, it neither votes nor ' +
      'adopts a candidate’s term. Leases rely on this.',
    paper: 'thesis 4.2.3, 6.4.1',
  },
  countPreVotes: {
    title: 'PreVote: count the replies',
    text:
      'A server starts a real election once a majority has granted its current ' +
      'pre-vote. Later replies don’t count.',
    paper: 'thesis 9.6',
  },
  transferLeadership: {
    title: 'Leaders: transfer leadership',
    text:
      'Once the target’s log has caught up, the leader tells it to start an election ' +
      'without waiting for its timer.',
    paper: 'thesis 3.10',
  },
  campaignAtOnce: {
    title: 'TimeoutNow arrives',
    text:
      'A follower that its current leader asks to take over starts an election ' +
      'immediately, and skips PreVote.',
    paper: 'thesis 3.10',
  },
  transferAccepted: {
    title: 'The transfer target replies',
    text:
      'If the target started an election, its reply has a higher term. The old ' +
      'leader steps down, unless it already has.',
    paper: 'thesis 3.10',
  },
  leader: {
    title: 'Candidates: a majority elects a leader',
    text:
      'A candidate with votes from a majority becomes leader. It sends heartbeats ' +
      'immediately, to prevent new elections.',
    paper: 'Figure 2, Candidates and Leaders; section 5.2',
  },
  heartbeat: {
    title: 'Leaders: heartbeats',
    text:
      'A leader sends AppendEntries without entries to keep followers from starting ' +
      'elections, and to hear back from them.',
    paper: 'Figure 2, Leaders; section 5.2',
  },
  sendEntries: {
    title: 'Leaders: replicate entries',
    text:
      'The leader sends entries starting at nextIndex, with the preceding entry’s ' +
      'index and term for the follower’s consistency check.',
    paper: 'Figure 2, Leaders 3; section 5.3',
  },
  hearLeader: {
    title: 'AppendEntries arrives',
    text:
      'A server rejects a request with a stale term. Otherwise it follows the ' +
      'sender, and resets its election timer.',
    paper: 'Figure 2, AppendEntries RPC, receiver; section 5.2',
  },
  acceptEntries: {
    title: 'The follower accepts',
    text:
      'A follower accepts if it passes the consistency check. Its log then matches ' +
      'the leader’s up to the preceding entry, and through any that the request ' +
      'carries.',
    paper: 'Figure 2, AppendEntries RPC, receiver; section 5.3',
  },
  rejectHeartbeat: {
    title: 'The follower rejects',
    text: 'A server rejects AppendEntries if the sender’s term is stale.',
    paper: 'Figure 2, AppendEntries RPC, receiver 1; section 5.1',
  },
  rejectEntries: {
    title: 'The follower rejects',
    text:
      'A server rejects AppendEntries if the sender’s term is stale, or if the ' +
      'request names a preceding entry that its log lacks.',
    paper: 'Figure 2, AppendEntries RPC, receiver 1 and 2; section 5.3',
  },
  hearFollower: {
    title: 'Leaders: a reply arrives',
    text:
      'If a success covers new entries, the leader raises matchIndex. After a failed ' +
      'consistency check, it retries from an earlier entry. A higher term deposes ' +
      'it, and an outdated reply moves no index back.',
    paper: 'Figure 2, Leaders 3; section 5.3',
  },
  progress: {
    title: 'Leaders: track replication progress',
    text:
      'matchIndex is the last entry that the leader believes the follower has. ' +
      'nextIndex is its guess at where to continue, and may already be past entries ' +
      'that it is sending.',
    paper: 'Figure 2, State, and Leaders 3; section 5.3',
  },
  hearHeartbeatReply: {
    title: 'Leaders: a reply arrives',
    text:
      'Without a log, a reply only tells its receiver whether there is a higher ' +
      'term.',
    paper: 'Figure 2, All servers; section 5.1',
  },
  follower: {
    title: 'All servers: a higher term',
    text:
      'Any server that sees a higher term, even a leader, adopts it and becomes a ' +
      'follower. It has not yet voted in the new term.',
    paper: 'Figure 2, All servers; section 5.1',
  },
  giveUp: {
    title: 'Candidates: another server won',
    text:
      'A candidate that hears from the leader of its term becomes a follower. It ' +
      'keeps votedFor, since clearing it would allow a second vote.',
    paper: 'Figure 2, Candidates; section 5.2',
  },
  stepDown: {
    title: 'Leaders: step down (CheckQuorum)',
    text:
      'A leader that has not heard from a majority for an election timeout steps ' +
      'down, so that another server can take over.',
    paper: 'thesis 6.2',
  },
  leaveLead: {
    title: 'Leaders: step down after removal',
    text:
      'A leader that removes itself keeps leading, without counting itself, until ' +
      'the removal commits or it loses its quorum.',
    paper: 'thesis 4.2.2',
  },
  submit: {
    title: 'Leaders: accept a command',
    text: 'A leader appends a command to its log. That alone doesn’t commit it.',
    paper: 'Figure 2, Leaders 2; section 5.3',
  },
  append: {
    title: 'Entries are appended',
    text: 'The server appends any entries that are not already in its log.',
    paper: 'Figure 2, AppendEntries RPC, receiver 4',
  },
  appendOwn: {
    title: 'Leaders: append the entry',
    text: 'The leader appends to its own log first, and then replicates the entry.',
    paper: 'Figure 2, Leaders 2; section 5.3',
  },
  configure: {
    title: 'A new configuration takes effect',
    text:
      'A server uses a configuration as soon as it is in its log, committed or not. ' +
      'Only one server changes at a time, so old and new majorities always overlap.',
    paper: 'section 6; thesis 4.1',
  },
  truncate: {
    title: 'Conflicting entries are removed',
    text:
      'An entry with the same index but a different term is deleted, along with all ' +
      'that follow it. A committed entry must never be among them.',
    paper: 'Figure 2, AppendEntries RPC, receiver 3; section 5.3',
  },
  commitAsLeader: {
    title: 'Leaders: commit on a majority',
    text:
      'An entry from the leader’s own term commits once a majority stores it, and so ' +
      'do all earlier entries. Entries from older terms are never committed by ' +
      'counting replicas.',
    paper: 'Figure 2, Leaders 4; sections 5.3 and 5.4.2',
  },
  commitAsFollower: {
    title: 'Followers: advance the commit index',
    text:
      'A follower commits up to the leader’s commit index, but only as far as their ' +
      'logs are known to match.',
    paper: 'Figure 2, AppendEntries RPC, receiver 5',
  },
  apply: {
    title: 'All servers: apply committed entries',
    text:
      'A server applies committed entries in log order. After a restart, it rebuilds ' +
      'its state machine, and so may apply them again.',
    paper: 'Figure 2, All servers; section 5.3',
  },
  skipRetry: {
    title: 'Sessions: a retry is skipped',
    text:
      'A retry has the same client ID and sequence number as its original. The state ' +
      'machine finds that number in the client’s session, and returns the cached ' +
      'response instead of executing it again. If the response is gone, it rejects ' +
      'the retry.',
    paper: 'section 8; thesis 6.3',
  },
  saveVote: {
    title: 'The term and vote are persisted',
    text:
      'The term and vote must be durable before a server sends anything that depends ' +
      'on them. One that lost its vote in a crash could vote twice.',
    paper: 'Figure 2, State; section 5.1',
  },
  saveLog: {
    title: 'The log is persisted',
    text:
      'An entry must be durable before a follower acknowledges it, or a leader ' +
      'counts its own copy.',
    paper: 'Figure 2, State; section 5.1',
  },
  recover: {
    title: 'A server restarts',
    text:
      'A server recovers its term, vote and log from storage, and relearns the ' +
      'commit index.',
    paper: 'Figure 2, State',
  },
  stop: {
    title: 'The server is down',
    text: 'A server that has stopped takes no part in elections or replication.',
    paper: 'section 5.1',
  },
  lost: {
    title: 'A message is lost',
    text:
      'Any request or reply may be lost. A caller that still needs a reply must try ' +
      'again.',
    paper: 'sections 5.1 and 5.5',
  },
  world: {
    title: 'The environment changes',
    text:
      'Raft must stay safe while servers crash, pause, come and go, and while links ' +
      'fail and recover.',
    paper: 'section 2',
  },
  takeSnapshot: {
    title: 'A snapshot starts',
    text:
      'Each server snapshots its own state machine independently, in chunks. It keeps ' +
      'the covered entries until the snapshot is durable.',
    paper: 'section 7',
  },
  dropEntries: {
    title: 'The log is compacted',
    text:
      'A durable snapshot replaces the start of the log. The last few covered entries ' +
      'may be kept for followers that are slightly behind.',
    paper: 'section 7',
  },
  haveSnapshot: {
    title: 'The state machine matches the snapshot',
    text:
      'Every entry that the snapshot covers is committed and counts as applied. Later ' +
      'entries are kept if the log is consistent with the snapshot.',
    paper: 'Figure 13, InstallSnapshot RPC, receiver 6 to 8; section 7',
  },
  sendSnapshot: {
    title: 'Leaders: send a snapshot',
    text:
      'If a follower needs entries that have been compacted, the leader sends its ' +
      'snapshot, chunk by chunk.',
    paper: 'Figure 13, InstallSnapshot RPC; section 7',
  },
  hearSnapshot: {
    title: 'InstallSnapshot arrives',
    text:
      'Unless the term is stale, a server resets its election timer. If it needs the ' +
      'snapshot, it accepts a chunk that continues the data it already has.',
    paper: 'Figure 13, InstallSnapshot RPC, receiver 1 to 4',
  },
  replyToSnapshot: {
    title: 'The follower reports its offset',
    text:
      'A follower installs a snapshot once it has all the chunks. Our reply also ' +
      'says how much has arrived, or that no more is needed.',
    paper: 'Figure 13, InstallSnapshot RPC; section 7',
  },
  hearReceived: {
    title: 'Leaders: a reply arrives',
    text:
      'A leader sends chunks until the follower has the snapshot, and then resumes ' +
      'replication from its end. It ignores outdated replies.',
    paper: 'Figure 13, InstallSnapshot RPC; section 7',
  },
  requestReadIndex: {
    title: 'Followers: ask for a read index',
    text: 'Only the leader knows how much of the log a read must see, so a follower asks it.',
    paper: 'thesis 6.4',
  },
  hearReadIndex: {
    title: 'ReadIndex arrives',
    text:
      'A leader picks an index that covers every committed entry, and makes sure ' +
      'that it still leads. Other servers don’t reply.',
    paper: 'thesis 6.4',
  },
  replyWithReadIndex: {
    title: 'Leaders: send the read index',
    text:
      'A leader replies only after making sure that it leads, so the index covers ' +
      'every write that completed before the request arrived.',
    paper: 'thesis 6.4',
  },
  haveReadIndex: {
    title: 'Followers: the read index arrives',
    text: 'A follower may serve the read once it has applied the log up to that index.',
    paper: 'thesis 6.4',
  },
  rejectCommand: {
    title: 'Only the leader accepts commands',
    text: 'A client that contacts any other server must retry elsewhere.',
    paper: 'section 8',
  },
  invoke: {
    title: 'A client starts an operation',
    text:
      'A client tries servers until one can serve it. It may resend a write whose ' +
      'outcome is unknown only if a session lets the servers detect the duplicate.',
    paper: 'section 8',
  },
  request: {
    title: 'A request is sent to the service',
    text:
      'A leader that accepts this request puts it in the log. Its position in the ' +
      'order of operations isn’t fixed until the entry commits. A server that isn’t ' +
      'the leader rejects the request.',
    paper: 'section 8',
  },
  read: {
    title: 'A read is sent to the service',
    text:
      'This read needs no log entry. It may be served once the leader has made sure ' +
      'that it still leads, and the server has applied the log up to the read index.',
    paper: 'section 8; thesis 6.4',
  },
  staleRead: {
    title: 'A stale read is sent to the service',
    text:
      'A read that is answered from a server’s own state, without the log or a ' +
      'quorum, may miss recent writes. This request allows that.',
    paper: 'section 8',
  },
  respondToRead: {
    title: 'The service responds to a read',
    text:
      'A read must reflect every write that completed before it began, unless the ' +
      'client allowed stale data.',
    paper: 'section 8',
  },
  respondDone: {
    title: 'The service responds: done',
    text:
      'If a request goes through the log, a server reports its result only after the ' +
      'entry has committed and been applied there.',
    paper: 'section 8; Figure 2, Leaders 2',
  },
  respondNotDone: {
    title: 'The service responds: not done',
    text:
      'This attempt must have had no effect, now or later, so that the client can ' +
      'safely try again.',
    paper: 'section 8, as this tutorial applies it',
  },
  respondUnknown: {
    title: 'The service responds: unknown',
    text:
      'A server that can’t tell whether an entry will commit must not claim either ' +
      'outcome. Other servers may have the entry.',
    paper: 'section 8, as this tutorial applies it',
  },
  returnDone: {
    title: 'Client outcome: done',
    text:
      'An operation must appear to take effect at one instant between its call and ' +
      'its return, unless it is a read that allows stale data.',
    paper: 'section 8',
  },
  returnNotDone: {
    title: 'Client outcome: not done',
    text:
      'An operation reported as not done must never take effect, so a retry is ' +
      'harmless.',
    paper: 'section 8, as this tutorial applies it',
  },
  returnUnknown: {
    title: 'Client outcome: unknown',
    text:
      'Without a definite response, an operation may have been executed, or may be ' +
      'later. Starting a write over could execute it twice.',
    paper: 'section 8, as this tutorial applies it',
  },
  broken: {
    title: 'An invariant is violated',
    text: 'Raft’s guarantees must hold at all times, so a single violation is a bug.',
    paper: 'Figure 3',
  },
} as const satisfies Record<string, PaperRule>

export type RuleName = keyof typeof RULES

export function getPaperRule(name: RuleName): PaperRule {
  return RULES[name]
}

export const RULE_NAMES = Object.keys(RULES) as RuleName[]
