/** Converts cluster members between the command line's format and Raft's. */
import { UsageError } from './errors.ts'

/** A server and its addresses, as host:port. */
export interface Member {
  readonly id: number
  readonly raft: string
  readonly http: string
}

/** A server as a configuration lists it. */
interface RaftMember {
  readonly id: number
  readonly address: string
}

const MEMBER_PATTERN = /^(\d{1,9})=(\[[\da-fA-F:.]+\]|[\w.-]+):(\d{1,5})\/(\d{1,5})$/

/**
 * Parses `0=127.0.0.1:7000/8000,1=…`: ID, host, Raft port and HTTP port.
 *
 * @throws UsageError
 */
export function parseMembers(text: string): Member[] {
  const members = text.split(',').map((part) => parseMemberSpec(part.trim()))
  assertNoDuplicates(members)
  return members
}

/** Parses `0=127.0.0.1:7000/8000`. @throws UsageError */
export function parseMember(text: string): Member {
  const member = parseMemberSpec(text)
  assertNoDuplicates([member])
  return member
}

/**
 * Parses `{ "id": 3, "addresses": "127.0.0.1:7003/8003" }`; the addresses can also be
 * `{ "raft": "127.0.0.1:7003", "http": "127.0.0.1:8003" }`.
 *
 * @throws UsageError
 */
export function parseMemberJson(body: object): Member {
  const { id, addresses } = body as { id?: unknown; addresses?: unknown }
  const formatHint = 'expected { "id": 3, "addresses": "127.0.0.1:7003/8003" }'
  if (typeof id !== 'number') throw new UsageError(`${formatHint}; id must be a number`)
  if (typeof addresses === 'string') return parseMember(`${id}=${addresses}`)
  const { raft, http } = (addresses ?? {}) as { raft?: unknown; http?: unknown }
  if (typeof raft !== 'string' || typeof http !== 'string') {
    throw new UsageError(`${formatHint}; addresses may also be { "raft": …, "http": … }`)
  }
  if (hostOf(raft) !== hostOf(http)) {
    throw new UsageError(
      `both addresses must have one host, not ${hostOf(raft)} and ${hostOf(http)}`,
    )
  }
  return parseMember(`${id}=${raft}/${http.slice(hostOf(http).length + 1)}`)
}

/** In the format of `--cluster`: `0=127.0.0.1:7000/8000`. */
export function formatMember({ id, raft, http }: Member): string {
  return `${id}=${raft}/${http.slice(http.lastIndexOf(':') + 1)}`
}

/** A configuration stores the address as HOST:RAFT_PORT/HTTP_PORT. */
export function toRaftMember(member: Member): RaftMember {
  const text = formatMember(member)
  return { id: member.id, address: text.slice(text.indexOf('=') + 1) }
}

export function fromRaftMember({ id, address }: RaftMember): Member {
  const [raft = '', port] = address.split('/')
  return { id, raft, http: `${hostOf(raft)}:${port}` }
}

function parseMemberSpec(text: string): Member {
  const [, id, host = '', raftPort, httpPort] = MEMBER_PATTERN.exec(text) ?? []
  const ports = [Number(raftPort), Number(httpPort)]
  if (id === undefined || !ports.every((port) => port >= 1 && port <= 65_535)) {
    throw new UsageError(
      `${text} is not a valid server; expected ID=HOST:RAFTPORT/HTTPPORT, ` +
        'such as 0=127.0.0.1:7000/8000',
    )
  }
  return { id: Number(id), raft: `${host}:${ports[0]}`, http: `${host}:${ports[1]}` }
}

function assertNoDuplicates(members: readonly Member[]): void {
  const addresses = members.flatMap(({ raft, http }) => [raft, http])
  const duplicate =
    findDuplicate(members.map(({ id }) => id)) ?? findDuplicate(addresses)
  if (duplicate !== undefined)
    throw new UsageError(`the cluster lists ${duplicate} twice`)
}

function findDuplicate<T>(items: readonly T[]): T | undefined {
  return items.find((item, i) => items.indexOf(item) < i)
}

export function hostOf(address: string): string {
  return address.replace(/:\d+$/, '')
}

export function portOf(address: string): number {
  return Number(address.slice(address.lastIndexOf(':') + 1))
}

/** Whether all traffic stays on this machine, where nobody can eavesdrop. */
export function areAllLoopback(members: readonly Member[]): boolean {
  return members.every(({ raft }) => isLoopback(hostOf(raft)))
}

/** Whether the name always resolves to this machine. */
export function isLoopback(host: string): boolean {
  return /^(localhost|.+\.localhost|127(\.\d{1,3}){3}|\[::1\])$/i.test(host)
}
