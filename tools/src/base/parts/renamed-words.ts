/**
 * Ordinary words that the parts once used as identifiers. Unlike the names in
 * renamed-identifiers.ts, they also occur in comments and in unrelated files, so each
 * list applies to the code of one file only.
 */

/** An old name may have two new ones. Upgraded code gets the first. */
export type WordRenames = readonly (readonly [from: string, to: string])[]

export const RAFT_WORDS: WordRenames = [
  ['unanswered', 'inFlight'],
  ['asked', 'voteRequest'],
  ['piece', 'chunk'],
  ['held', 'skip'],
  ['known', 'oldMatchIndex'],
  ['known', 'byPeer'],
  ['isKnown', 'isUnchanged'],
  ['isOld', 'isStale'],
  ['isNews', 'hasNewEntries'],
  ['isEnd', 'isComplete'],
  ['isHeld', 'hasLastEntry'],
  ['does', 'verb'],
  ['opening', 'noOp'],
  ['mustAsk', 'needsRound'],
]

/** One list per file. It starts with a private member, which identifies the file. */
export const RENAMED_WORDS: readonly WordRenames[] = [
  RAFT_WORDS,
  [['damage', 'corruptionError']],
  [
    ['taken', 'proposalQueue'],
    ['taken', 'proposal'],
    ['takenLength', 'queuedLength'],
  ],
  [
    ['goOn', 'moveToBack'],
    ['ask', 'sendTo'],
    ['Ask', 'SendTo'],
  ],
  [
    ['places', 'lruNodes'],
    ['keep', 'save'],
  ],
  [['answered', 'latestReplies']],
  [
    ['taking', 'inProgress'],
    ['arriving', 'incoming'],
    ['sending', 'outgoing'],
    ['pieces', 'remainingChunks'],
    ['takenLength', 'intervalLength'],
    ['note', 'setLatest'],
  ],
  [
    ['leaving', 'departingServers'],
    ['learning', 'catchUp'],
    ['never', 'impossible'],
    ['joins', 'isInProgress'],
  ],
]

/** Matches comments and one-word strings too, to skip them. A line may be from a diff. */
const TOKEN_PATTERN =
  /^[-+]?[ \t]*\*(?: .*|$)|\/\*.*?(?:\*\/|$)|(?<!\S)\/\/.*|'\w+'|[\w$]+/gm

/** The renames whose old name the code has. A new name that is in use would collide. */
export function pendingWords(code: string, renames: WordRenames): WordRenames {
  const words = new Set(code.match(TOKEN_PATTERN))
  return renames.filter(([from, to]) => words.has(from) && !words.has(to))
}

export function replaceWords(code: string, renames: WordRenames): string {
  if (renames.length === 0) return code
  const newNames = new Map(renames.toReversed())
  return code.replaceAll(TOKEN_PATTERN, (token) => newNames.get(token) ?? token)
}
