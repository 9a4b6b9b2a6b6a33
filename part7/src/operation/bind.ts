/** Explains why a server can't listen, and which option changes its address. */
import { StartError } from './errors.ts'

const ADVICE =
  'with --cluster ID=HOST:RAFT_PORT/HTTP_PORT,… (the same list on every server)'

/** Waits until a port is open. @throws StartError */
export async function waitUntilListening(
  kind: 'Raft' | 'HTTP',
  address: string,
  listening: Promise<unknown>,
  moreAdvice = '',
): Promise<void> {
  try {
    await listening
  } catch (error) {
    const { message } = error as Error
    const port = `the ${kind} port ${address.slice(address.lastIndexOf(':') + 1)}`
    const problem = explain(message, port)
    throw new StartError(
      problem
        ? `cannot listen at ${address}: ${problem} ${ADVICE}${moreAdvice}`
        : message,
    )
  }
}

/** Matches on the message, because gRPC drops the error's `code`. */
function explain(message: string, port: string): string | null {
  if (message.includes('EADDRINUSE')) {
    const hint = port.endsWith(' 7000') ? ' (on macOS, often by AirPlay Receiver)' : ''
    return `${port} is already in use${hint}. Stop that program, or choose another port`
  }
  if (message.includes('EACCES')) return `permission denied for ${port}. Choose another`
  if (message.includes('EADDRNOTAVAIL')) {
    return 'this machine does not have that address. Choose another host'
  }
  return null
}
