/** Parses cluster members from the command line. */
import { UsageError } from '../errors.ts'

/** A server and its addresses, as host:port. */
export interface Member {
  readonly id: number
  readonly raft: string
  readonly http: string
}

const MEMBER_PATTERN = /^(\d{1,9})=(\[[\da-fA-F:.]+\]|[\w.-]+):(\d{1,5})\/(\d{1,5})$/

/**
 * Parses `0=127.0.0.1:7000/8000,1=…`: ID, host, Raft port and HTTP port.
 *
 * @throws UsageError
 */
export function parseMembers(text: string): Member[] {
  const members = text.split(',').map((part) => {
    const [, id, host = '', raftPort, httpPort] = MEMBER_PATTERN.exec(part.trim()) ?? []
    const ports = [Number(raftPort), Number(httpPort)]
    if (id === undefined || !ports.every((port) => port >= 1 && port <= 65_535)) {
      throw new UsageError(
        `${part} is not a valid server; expected ID=HOST:RAFTPORT/HTTPPORT, ` +
          'such as 0=127.0.0.1:7000/8000',
      )
    }
    return { id: Number(id), raft: `${host}:${ports[0]}`, http: `${host}:${ports[1]}` }
  })
  const addresses = members.flatMap(({ raft, http }) => [raft, http])
  const duplicate =
    findDuplicate(members.map(({ id }) => id)) ?? findDuplicate(addresses)
  if (duplicate !== undefined)
    throw new UsageError(`the cluster lists ${duplicate} twice`)
  return members
}

function findDuplicate<T>(items: readonly T[]): T | undefined {
  return items.find((item, i) => items.indexOf(item) < i)
}

export function hostOf(address: string): string {
  return address.replace(/:\d+$/, '')
}

/** Whether all traffic stays on this machine, where nobody can eavesdrop. */
export function areAllLoopback(members: readonly Member[]): boolean {
  return members.every(({ raft }) => isLoopback(hostOf(raft)))
}

/** Whether the name always resolves to this machine. */
export function isLoopback(host: string): boolean {
  return /^(localhost|.+\.localhost|127(\.\d{1,3}){3}|\[::1\])$/i.test(host)
}
