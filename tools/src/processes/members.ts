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
export function addressOf({ host, httpPort }: Member): string {
  return `${host}:${httpPort}`
}

export interface End {
  readonly host: string
  readonly port: number
}

/** The value for `--cluster`. */
export function listOf(members: readonly Member[]): string {
  return members.map((member) => `${member.id}=${placeOf(member)}`).join(',')
}

/** The value for `--address`. */
export function placeOf({ host, raftPort, httpPort }: Member): string {
  return `${host}:${raftPort}/${httpPort}`
}
