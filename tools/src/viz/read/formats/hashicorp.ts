/** The logs of hashicorp/raft (Consul, Nomad, Vault and others), as text or hclog JSON. */
import type { Fields } from '../ndjson.ts'
import type { LogFormat, LogRecord, StreamParser } from './format.ts'
import { parseTimestamp } from './timestamp.ts'

type Facts = { -readonly [Key in keyof LogRecord]?: LogRecord[Key] }

interface Rule {
  readonly pattern: RegExp
  readonly facts: Facts
  /**
   * Whether the line's term is the server's own, or one that it enters only after winning
   * a pre-vote. Other lines may show a peer's term or a stale one, which is ignored.
   */
  readonly term?: 'own' | 'proposed'
}

/** A time, a level, and the logger's names. */
const HEADER =
  /^\s*(?:\[[\w-]+\] )?(?:(\d[\d/:.TZ+-]+(?: [\d:.]+)?) )?\[(?:TRACE|DEBUG|INFO|WARN|ERR|ERROR)\] +(?:[\w.-]+: )*/
const SIGNATURE =
  /Node at \S+ \[(?:Follower|Candidate|Leader)\]|\] +(?:agent\.server|nomad|storage)\.raft: |\] +raft: [Ii]nitial configuration|"@module": ?"(?:[\w.]+\.raft|nomad|agent)[".]|"@message": ?"(?:entering \w+ state|initial configuration)"|election won: (?:term=\d+ )?tally=/
const BANNER = /^(?:==> )?(?:Starting (?:Consul|Nomad) agent|Vault server configuration)/
const TERM = /(?: term=| in term | same term: )(\d{1,15})\b/
/** Wording that had disappeared by the time v1.7 introduced pre-votes. */
const LEGACY_WORDING = /\] entering |[ -]leader=/
/** A wildcard address is the same on every server. */
const OWN_ADDRESS =
  /(?:Node at|Advertise Addrs: \S+ \S+ RPC:) (?!\[::\]|0\.0\.0\.0|:)([^\s;]+)/
const PEER_ADDRESS =
  /(?: ID:|\{Voter | from=)(\S+) (?:Address:|address=)?([^\s}=]+)(?:\}|$)/g

/** The first match wins. Most patterns cover both structured and older, plain messages. */
const RULES: readonly Rule[] = [
  { pattern: /^initial configuration/i, facts: { event: 'start' } },
  {
    pattern: /^(?:Node at \S+ \S+ )?entering follower state/i,
    facts: { event: 'role', role: 'Follower' },
  },
  {
    pattern: /^(?:Node at \S+ \S+ )?entering candidate state/i,
    facts: { event: 'role', role: 'Candidate' },
    term: 'proposed',
  },
  {
    pattern: /^(?:Node at \S+ \S+ )?entering leader state/i,
    facts: { event: 'role', role: 'Leader' },
  },
  { pattern: /^election won/i, facts: { event: 'role', role: 'Leader' }, term: 'own' },
  {
    pattern: /^(?:pre-vote successful|voting for self|asking for vote)/,
    facts: { role: 'Candidate' },
    term: 'own',
  },
  {
    pattern: /^vote granted/i,
    facts: { event: 'vote', role: 'Candidate' },
    term: 'own',
  },
  { pattern: /^duplicate requestVote for same term/i, facts: {}, term: 'own' },
  {
    pattern: /^heartbeat timeout (?:from \S+ )?reached, starting election/i,
    facts: { event: 'timer', electionCause: 'heartbeat timeout' },
  },
  {
    pattern: /^election timeout reached/i,
    facts: { event: 'timer', electionCause: 'election timeout' },
  },
  {
    pattern: /^failed to contact quorum/i,
    facts: { electionCause: 'leader lost its quorum' },
  },
  {
    pattern: /^starting leadership transfer/,
    facts: { electionCause: 'leadership transfer' },
  },
  { pattern: /^removed ourself/i, facts: { electionCause: 'leader was removed' } },
  {
    pattern:
      /^(?:pre-vot|rejecting (?:pre-)?vote|duplicate requestVote|failed to (?:contact|make requestVote)|peer (?:\{.*\} )?has newer term|newer term|lost leadership|updating configuration|installed remote snapshot|clearing log suffix)/i,
    facts: {},
  },
]

/** Writes a JSON line as the text logger would, so that one table serves both. */
function toText(fields: Fields): string {
  let details = ''
  for (const [key, value] of Object.entries(fields)) {
    if (key.startsWith('@')) continue
    const shown = typeof value === 'object' ? (value as Fields | null)?.Address : value
    if (shown !== undefined && typeof shown !== 'object') details += ` ${key}=${shown}`
  }
  return `${fields['@message']}${details && ':'}${details}`
}

/** Servers are identified by address. JSON logs may never show it. */
class HashicorpParser implements StreamParser {
  readonly #addressesById = new Map<string, string>()
  /** By address: the term of the election that the server is running or has won. */
  readonly #electionTerms = new Map<string, number>()
  #address = ''
  #bannerName: string | undefined
  #expectsStart = false
  #expectsAddress = true
  #expectsOwnJoin = false
  #mayPreVote = true
  #hasLeaderWithoutTerm = false
  #hasJustWon = false
  /** Several servers write to this stream, so a line without an address could be anyone's. */
  #isShared = false

  parse(text: string, fields: Fields | null): LogRecord {
    const header = fields === null ? HEADER.exec(text) : null
    const msg =
      typeof fields?.['@message'] === 'string'
        ? toText(fields)
        : text.slice(header?.[0].length)
    const facts: Facts = { event: 'other', msg }
    Object.assign(facts, parseTimestamp(header?.[1] ?? fields?.['@timestamp']))
    const rule = RULES.find(({ pattern }) => pattern.test(msg))
    this.#readAddresses(msg, facts)
    if (rule === undefined) this.#readAgentLine(msg, text, facts)
    else if (this.#isShared && facts.server === undefined) facts.event = 'note'
    else {
      Object.assign(facts, { event: 'note' }, rule.facts)
      this.#readStart(facts)
      this.#readTerm(msg, rule, facts)
    }
    return facts as LogRecord
  }

  notes(): string[] {
    if (!this.#hasLeaderWithoutTerm) return []
    return [
      "a leader's term is inferred from earlier lines, and may be too low if some are missing",
    ]
  }

  #readAddresses(msg: string, facts: Facts): void {
    if (/Voter |^asking for vote/.test(msg)) {
      for (const [, id = '', address = ''] of msg.matchAll(PEER_ADDRESS)) {
        this.#addressesById.set(id, address)
      }
    }
    const shown = OWN_ADDRESS.exec(msg)?.[1]
    if (shown === undefined) return
    // During initialization, Vault shows its ID in place of its address.
    const address = this.#addressesById.get(shown) ?? shown
    if (address !== this.#address && !this.#expectsAddress) this.#isShared = true
    this.#expectsAddress = false
    this.#address = address
    facts.server = address
  }

  #readAgentLine(msg: string, text: string, facts: Facts): void {
    if (BANNER.test(msg)) {
      this.#expectsStart = true
      this.#expectsAddress = true
    }
    this.#bannerName =
      /(?:Node name: '|LocalID:\\?")([^'"\\]+)/.exec(msg)?.[1] ?? this.#bannerName
    if (!this.#expectsOwnJoin || !/join|adding/i.test(msg)) return
    // The first member that joins an agent's gossip pool is the agent itself.
    this.#expectsOwnJoin = false
    const name = /EventMemberJoin: (\S+)/.exec(msg)?.[1]
    if (name === undefined || this.#bannerName !== undefined) return
    const hasRegionSuffix = /[ "]nomad[:"]|serf\.wan/.test(text)
    facts.serverName = hasRegionSuffix ? name.replace(/\.[^.]+$/, '') : name
  }

  #readStart(facts: Facts): void {
    if (facts.event === 'start') this.#expectsAddress = true
    if (facts.role !== undefined && this.#bannerName) facts.serverName = this.#bannerName
    if (facts.role !== undefined && this.#expectsStart) facts.event = 'start'
    if (facts.event !== 'start') return
    this.#expectsStart = false
    this.#expectsOwnJoin = true
    this.#mayPreVote = true
  }

  #readTerm(msg: string, rule: Rule, facts: Facts): void {
    if (
      facts.role === 'Follower' ||
      facts.event === 'start' ||
      facts.event === 'timer'
    ) {
      this.#electionTerms.delete(this.#address)
    }
    if (facts.event !== 'note' && facts.role !== 'Leader' && LEGACY_WORDING.test(msg)) {
      this.#mayPreVote = false
    }
    const stated = rule.term && TERM.exec(msg)?.[1]
    if (facts.role === 'Leader' && !stated && !this.#hasJustWon)
      this.#hasLeaderWithoutTerm = true
    if (facts.role !== undefined) this.#hasJustWon = facts.role === 'Leader' && !!stated
    const inferred =
      facts.role === 'Leader' ? this.#electionTerms.get(this.#address) : undefined
    const term = stated ? Number(stated) : inferred
    if (term === undefined) return
    facts.term = term
    if (facts.role !== undefined) this.#electionTerms.set(this.#address, term)
    if (!stated || this.#isShared || (rule.term === 'proposed' && this.#mayPreVote)) {
      facts.isTermInferred = true
    } else if (facts.role === 'Candidate' && this.#address !== '') {
      facts.votedFor = this.#address
      const voter = this.#addressesById.get(/ from[= ](\S+)/.exec(msg)?.[1] ?? '')
      if (facts.event === 'vote' && voter !== undefined) facts.voteFrom = voter
    }
  }
}

export const hashicorp: LogFormat = {
  name: 'hashicorp/raft',
  recognizes: (text) => SIGNATURE.test(text) || BANNER.test(text),
  createParser: () => new HashicorpParser(),
}
