/** Generates the logs of a three-member etcd cluster that elects one leader after another. */
const IDS = ['8e9e05c52164694d', '91bc3c398fb3c146', 'fd422379fda50e48']
const START_TIME = Date.UTC(2025, 5, 1, 12)

export interface EtcdLine {
  readonly member: number
  readonly time: number
  readonly msg: string
}

/** The lines of one election, in causal order. */
export function election(term: number, winner: number): EtcdLine[] {
  const leader = IDS[winner]
  const voters = [0, 1, 2].filter((member) => member !== winner)
  const logPosition = `logterm: ${term - 1}, index: ${term * 7}`
  const lines: EtcdLine[] = []
  const add = (member: number, text: string, prefix = '') => {
    const time = START_TIME + term * 1700 + lines.length * 3
    lines.push({ member, time, msg: `${prefix}${IDS[member]} ${text} at term ${term}` })
  }
  add(winner, 'became candidate')
  for (const voter of voters)
    add(winner, `[${logPosition}] sent MsgVote request to ${IDS[voter]}`)
  for (const voter of voters) {
    add(voter, 'became follower')
    add(voter, `[${logPosition}, vote: 0] cast MsgVote for ${leader} [${logPosition}]`)
    add(winner, `received MsgVoteResp from ${IDS[voter]}`)
  }
  add(winner, 'became leader')
  for (const member of [winner, ...voters])
    add(member, `elected leader ${leader}`, 'raft.node: ')
  return lines
}

export function asText({ time, msg }: EtcdLine): string {
  const date = new Date(time)
    .toISOString()
    .slice(0, 19)
    .replaceAll('-', '/')
    .replace('T', ' ')
  return `raft${date} INFO: ${msg}\n`
}

export function asZap(
  { time, msg }: EtcdLine,
  fields: object = { caller: 'raft/raft.go:765' },
): string {
  return `${JSON.stringify({ level: 'info', ts: new Date(time), ...fields, msg })}\n`
}

const LINES_PER_TERM = 40

/** One member's share of `total` lines. A third of them are about elections. */
export function* memberLog(member: number, total: number): Generator<string> {
  for (let term = 1; term <= total / LINES_PER_TERM; term += 1) {
    const lines = election(term, term % 3)
    const memberLines = lines
      .filter((line) => line.member === member)
      .map((line) => asZap(line))
    for (let i = lines.length + member; i < LINES_PER_TERM; i += 3) {
      const line = {
        member,
        time: START_TIME + term * 1700 + i * 30,
        msg: 'apply request took too long',
      }
      const request = `key:"/registry/leases/${term * i}"`
      memberLines.push(
        asZap(line, {
          caller: 'etcdserver/util.go:163',
          took: `${100 + i}.${term}ms`,
          request,
        }),
      )
    }
    yield memberLines.join('')
  }
}
