/** Servers without a namespace listen here, out of reach of other machines. */
export const LOOPBACK = '127.0.0.1'

/** A server's ID, host and ports. */
export interface Member {
  readonly id: number
  readonly host: string
  readonly raftPort: number
  readonly httpPort: number
}

/** Formatted as host:port. */
export function httpAddress({ host, httpPort }: Member): string {
  return `${host}:${httpPort}`
}

export interface Endpoint {
  readonly host: string
  readonly port: number
}

/** The value for `--cluster`. */
export function formatClusterFlag(members: readonly Member[]): string {
  return members.map((member) => `${member.id}=${formatAddressFlag(member)}`).join(',')
}

/** The value for `--address`. */
export function formatAddressFlag({ host, raftPort, httpPort }: Member): string {
  return `${host}:${raftPort}/${httpPort}`
}
