/**
 * Identifiers in the parts' sources that changed after a release. Old exercise folders,
 * playground links and drafts still use the old ones. An entry's names must be
 * distinctive, because they are replaced as whole words. For ordinary words, see
 * renamed-words.ts.
 *
 * `.name` renames only properties in `src`, and `Class.name` only a private method.
 */
export type IdentifierMap = ReadonlyMap<string, string>

export const RENAMED_IDENTIFIERS: IdentifierMap = new Map(
  Object.entries({
    '.answers': 'responseCache',
    '.cut': 'compactTo',
    '.print': 'opFingerprint',
    'KeyValueService.answer': 'respondTo',
    ACKNOWLEDGE_FROM: 'ACK_THRESHOLD_BYTES',
    ANSWER_BYTES: 'RESPONSE_OVERHEAD_BYTES',
    Arriving: 'IncomingSnapshot',
    Belonging: 'ClusterIdentity',
    CUT_FRONT: 'TRUNCATED_HEADER_PATTERN',
    CUT_OFF: 'TRUNCATED_HEADER',
    DEFAULT_PIECE_LENGTH: 'DEFAULT_CHUNK_LENGTH',
    FACTOR: 'SNAPSHOT_GROWTH_FACTOR',
    FIRST_BACKOFF_MS: 'MIN_BACKOFF_MS',
    FORMAT_OF_PART_6: 'PART_6_FORMAT',
    FREED_BYTES: 'DELETE_STEP_BYTES',
    FREEING_PAUSE_MS: 'DELETE_PAUSE_MS',
    FRONT: 'HEADER_PATTERN',
    FRONT_LENGTH: 'MAX_HEADER_LENGTH',
    Front: 'RecordHeader',
    Handover: 'LeadershipTransfer',
    HeldAnswer: 'HeldResponse',
    Kept: 'CachedResponse',
    LAST_BACKOFF_MS: 'MAX_BACKOFF_MS',
    LEARN_AGAIN_MS: 'DISCOVERY_INTERVAL_MS',
    Learning: 'CatchUp',
    Leaving: 'DepartingServer',
    MOST_WAITING: 'MAX_PENDING_READS',
    MembershipAnswer: 'MembershipResponse',
    NEVER_AGAIN: 'ID_REUSE_HINT',
    NOBODY: 'EMPTY_CONFIGURATION',
    OnKey: 'KeyedOperation',
    PATIENCE: 'MAX_WAIT_TIMEOUTS',
    PIECES_IN_WINDOW: 'CHUNKS_PER_WINDOW',
    PIECE_BYTES: 'BUFFER_BYTES',
    PIECE_MS: 'CHUNK_BUDGET_MS',
    PRIME: 'FNV_PRIME',
    Parcel: 'EncodedMessage',
    Piece: 'StreamChunk',
    Sending: 'OutgoingSnapshot',
    SnapshotPiece: 'SnapshotChunk',
    Stored: 'VersionedValue',
    TAIL_SHARE: 'TAIL_FRACTION',
    TIME_STEP_MS: 'TIMESTAMP_INTERVAL_MS',
    Taken: 'Proposal',
    Taking: 'LocalSnapshot',
    UNFIT: 'DATA_LOSS_WARNING',
    Unanswered: 'InFlightRequest',
    UnreadablePiece: 'UnreadableChunkError',
    WINDOWS_REFUSALS: 'WINDOWS_DENIED_CODES',
    WrittenPair: 'EncodedPair',
    answerRead: 'serveRead',
    answerReadsAt: 'serveReadsAt',
    answerTo: 'immediateOutcome',
    answerToReply: 'outcomeToReply',
    areSectors: 'isSectorAligned',
    arrivingFor: 'incomingFor',
    askBehind: 'probe',
    askForElection: 'sendTimeoutNow',
    askPeers: 'fetchPeerStatuses',
    askToBeAdded: 'requestJoin',
    askUntilSettled: 'pollUntilSettled',
    askWithTls: 'probeWithTls',
    askWithoutTls: 'probeWithoutTls',
    baseOf: 'segmentBase',
    beforeAbort: 'raceWithAbort',
    beforeConflict: 'backtrackIndex',
    beginningWith: 'takeWithPrefix',
    byUse: 'lruList',
    bytesFor: 'responseBytes',
    callsMade: 'rpcCount',
    carryOut: 'executeEntry',
    carryOutOnce: 'executeOnce',
    checksumOf: 'chunkChecksum',
    clientFor: 'createClient',
    conditionIn: 'conditionField',
    dropBefore: 'compactBefore',
    endHandover: 'endTransfer',
    faultIn: 'checkCertificate',
    faultOfConfiguration: 'validateConfiguration',
    faultOfRequest: 'validateRpcRequest',
    forgetArriving: 'discardIncoming',
    freeMore: 'continueDeletion',
    frontAt: 'headerAt',
    goOn: 'onHeartbeatTick',
    goOnWithLeaving: 'resumeRemoval',
    hasLearned: 'hasDiscovered',
    holderOf: 'describeLockHolder',
    holdsToLeader: 'heardLeaderRecently',
    inUse: 'inUseError',
    isAsked: 'sentTimeoutNow',
    keepLeaving: 'filterDeparting',
    lastLineOf: 'encodeFooter',
    leadsSince: 'electedAt',
    learnFrom: 'discoverServers',
    learnedAt: 'discoveredAt',
    lineTo: 'createLink',
    linesOf: 'snapshotLines',
    logFile: 'segmentPath',
    logNumbers: 'segmentNumbers',
    makeRoom: 'evictOverLimit',
    mayRepeat: 'isSafeToRetry',
    mustBeAbsent: 'assertAbsent',
    mustBeOf: 'assertOwner',
    mustRun: 'assertMachine',
    newLearning: 'newCatchUp',
    nextTimeAt: 'nextTimestampAt',
    noteAcknowledged: 'onAck',
    noteAnswer: 'noteAccepted',
    noteLearned: 'advanceCatchUp',
    noteLeaving: 'trackDeparting',
    noteLost: 'traceLostRpc',
    numbersAfter: 'segmentsAfter',
    objectionTo: 'checkIdentity',
    onAnswer: 'sendResponse',
    onParcel: 'onMessage',
    onRefusal: 'onRejection',
    onTheirWay: 'inFlight',
    orderedByText: 'createOrderedMap',
    pairsIn: 'iteratePairs',
    pidFileOf: 'pidFilePath',
    pieceFor: 'chunkFor',
    pieceStart: 'bufferStart',
    piecesOf: 'joinIntoChunks',
    printOf: 'fingerprint',
    promisedMs: 'stickinessMs',
    readPair: 'decodePair',
    receivedSaid: 'lastAckSent',
    recordOf: 'toEntryRecord',
    refusalOf: 'readRejection',
    removeOld: 'removeObsolete',
    replyWithout: 'classifyRequestError',
    requestIn: 'decodeRequest',
    sendPiece: 'sendChunk',
    sendPieces: 'sendChunks',
    sendingTo: 'outgoingTo',
    shakeHands: 'performHandshake',
    startElectionSoon: 'startCampaignSoon',
    syncFolderOf: 'syncParentDirectory',
    syncSome: 'syncBatch',
    takeMoreSoon: 'continueSnapshotSoon',
    takeReply: 'deliverReply',
    takeRequest: 'deliverRequest',
    tellTime: 'advanceTime',
    toAnswer: 'toResponse',
    turnAway: 'reportRejection',
    withCommands: 'restoreNullCommands',
    writePair: 'encodePair',
  }),
)

const WORD_PATTERN = /[\w$]+/g

/**
 * The renames that `code` still needs: it has the old name and not the new one. Unless
 * `todaysCode` has the new one, the old one means something else there.
 */
export function pendingRenames(code: string, todaysCode: string): IdentifierMap {
  const [words, current] = [wordsIn(code), wordsIn(todaysCode)]
  return new Map(
    [...RENAMED_IDENTIFIERS].filter(
      ([from, to]) => words.has(bareName(from)) && !words.has(to) && current.has(to),
    ),
  )
}

/** An old name from the table, without its class or dot. */
export function bareName(from: string): string {
  return from.replace(/.*\./, '')
}

export function replaceIdentifiers(code: string, renames: IdentifierMap): string {
  if (renames.size === 0) return code
  return code.replaceAll(WORD_PATTERN, (word) => renames.get(word) ?? word)
}

export function wordsIn(code: string): Set<string> {
  return new Set(code.match(WORD_PATTERN))
}
