/** Parsers for command-line option values. */
import { InvalidArgumentError } from 'commander'
import { parseMembers } from '../members.ts'

/** Three servers on this machine: the default cluster. */
export const LOCAL_CLUSTER =
  '0=127.0.0.1:7000/8000,1=127.0.0.1:7001/8001,2=127.0.0.1:7002/8002'

export const LOCAL_SERVERS: readonly string[] = parseMembers(LOCAL_CLUSTER).map(
  ({ http }) => http,
)

/** Leaves enough slack for one heartbeat to arrive late (§5.6). */
export const MIN_ELECTION_TIMEOUT_MS = 100

export function parseWholeNumber(text: string): number {
  if (/^\d{1,15}$/.test(text)) return Number(text)
  throw new InvalidArgumentError('It must be a whole number.')
}

/** The first address replaces the default, and later ones are appended. */
export function collectAddresses(
  text: string,
  previous: readonly string[],
): readonly string[] {
  const [, address] = /^(?:https?:\/\/)?([^/]+:\d+)\/?$/.exec(text) ?? []
  if (!address || !URL.canParse(`http://${address}`)) {
    throw new InvalidArgumentError('It must be HOST:PORT, such as 127.0.0.1:8000.')
  }
  return previous === LOCAL_SERVERS ? [address] : [...previous, address]
}

export function collectValues(
  text: string,
  previous: readonly string[],
): readonly string[] {
  return [...previous, text]
}

/**
 * Returns an origin as browsers send it. `null` isn't accepted, because any site can
 * produce it with a sandboxed frame.
 */
export function parseOrigin(text: string): string {
  if (/^[\w+.-]+:\/\/[^/?#@*,\\]+\/?$/.test(text) && URL.canParse(text)) {
    const { protocol, host } = new URL(text)
    return `${protocol}//${host}`
  }
  throw new InvalidArgumentError(
    'It must be SCHEME://HOST[:PORT], such as http://localhost:5173.',
  )
}

export function parseSeconds(text: string): number {
  const value = Number(text)
  if (text !== '' && value > 0 && value <= 86_400) return value
  throw new InvalidArgumentError('It must be a number of seconds, up to a day.')
}

export function parseTimeoutRange(text: string): readonly [number, number] {
  const [, min, max] = /^(\d{1,6})-(\d{1,6})$/.exec(text) ?? []
  if (!min || !max || Number(min) > Number(max)) {
    throw new InvalidArgumentError('It must be a range in ms, such as 150-300.')
  }
  if (Number(min) >= MIN_ELECTION_TIMEOUT_MS) return [Number(min), Number(max)]
  throw new InvalidArgumentError(
    `It must start at ${MIN_ELECTION_TIMEOUT_MS} or more, since heartbeats are 50 ms apart.`,
  )
}
