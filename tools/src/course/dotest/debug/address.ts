import { InvalidArgumentError } from 'commander'

/** Where the inspector listens. Port 0 stands for any free port. */
export interface InspectorAddress {
  readonly host: string
  readonly port: number
}

const INSPECT_FLAG = '--inspect-brk'
const DEFAULT_ADDRESS: InspectorAddress = { host: '127.0.0.1', port: 9229 }
const MAX_PORT = 65_535

/** `port`, `host:port` or `[ipv6]:port`. */
const ADDRESS_PATTERN = /^(?:([\w.-]+):|\[([\da-f:.]+)\]:)?(\d+)$/i

export function parseAddress(text: string): InspectorAddress {
  const [, name, ipv6, port] = ADDRESS_PATTERN.exec(text) ?? []
  if (port === undefined || Number(port) > MAX_PORT) {
    throw new InvalidArgumentError(
      `It must be [host:]port with a port from 0 to ${MAX_PORT}, such as 127.0.0.1:9229.`,
    )
  }
  return { host: name ?? ipv6 ?? DEFAULT_ADDRESS.host, port: Number(port) }
}

/** Gives a bare flag its default, or Commander would take a test name as its value. */
export function withDefaultAddress(argv: readonly string[]): string[] {
  return argv.map((word, i) =>
    word === INSPECT_FLAG && !ADDRESS_PATTERN.test(argv[i + 1] ?? '')
      ? `${INSPECT_FLAG}=${DEFAULT_ADDRESS.port}`
      : word,
  )
}
