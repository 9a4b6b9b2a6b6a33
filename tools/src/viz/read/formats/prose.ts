/** Guesses events from free text. They are drawn, but never checked. */
import {
  announcedRole,
  classify,
  extractWords,
  inferRpc,
  MAX_MESSAGE_LENGTH,
} from './event-words.ts'
import { type DraftRecord, toCount } from './values.ts'

export const PROSE_NOTE =
  'roles and terms guessed from free text are drawn but not checked'

const TERM_PATTERN = /\b(?:T|(?:current_?)?term)[ :=]{0,2}(\d+)\b/i
const ARROW_PATTERN = /^(->|<-) ?\[?[a-z]{0,6} ?(\d+)/i
const LEADING_TAGS = /^(?:[[(][^\])]*[\])]|T\d+|term[ =:]\d+|[\s:,])+/i

export function guessEvent(msg: string): DraftRecord {
  const head = msg.slice(0, MAX_MESSAGE_LENGTH)
  const values = { msg: head.replace(LEADING_TAGS, '') }
  const [, arrow, peer] = ARROW_PATTERN.exec(values.msg) ?? []
  let event = classify(values)
  if (arrow && event !== 'drop') event = arrow === '->' ? 'send' : 'receive'
  return {
    event,
    msg,
    isProse: true,
    role: announcedRole(values),
    term:
      event === 'role' || event === 'vote'
        ? toCount(TERM_PATTERN.exec(head)?.[1])
        : undefined,
    rpc: inferRpc(event, extractWords(values), peer),
  }
}
