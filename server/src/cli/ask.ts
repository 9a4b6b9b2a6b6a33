/** Helpers that CLI commands use to send requests and parse the responses. */

import {
  classifyRequestError,
  HttpTransport,
  parseErrorBody,
  realClock,
} from '../http/transport.ts'
import type { AppliedChange } from '../node/applied.ts'
import type { Client, Part } from '../part.ts'
import { escapeInline, printError } from '../print.ts'
import { readSecrets, type TlsFiles } from '../tls.ts'

/** Options shared by every command that talks to a server. */
export interface ClientCommandOptions extends TlsFiles {
  readonly server: readonly string[]
  readonly timeout: number
  readonly json: boolean
}

export async function withClient<T>(
  part: Part,
  { server, timeout, ...files }: ClientCommandOptions,
  work: (client: Client) => Promise<T>,
): Promise<T> {
  const transport = new HttpTransport(readSecrets(files))
  const client = new part.client.KeyValueClient({
    servers: server,
    transport,
    clock: realClock,
    random: Math.random,
    timeoutMs: timeout * 1000,
    onRedirect: createRedirectReporter(),
  })
  try {
    return await work(client)
  } finally {
    await transport.close()
  }
}

/** Reports each leader once, however many requests are redirected. */
export function createRedirectReporter(): (from: string, to: string) => void {
  let lastLeader = ''
  return (from, to) => {
    if (to !== lastLeader) printError(`${from} is not the leader; redirected to ${to}`)
    lastLeader = to
  }
}

/** Sends a request to the first `--server` only, without redirects or retries. */
export async function requestFromServer(
  { client: { NotDone, UnknownOutcome } }: Part,
  { server: [server = ''], timeout, ...files }: ClientCommandOptions,
  method: 'GET' | 'POST',
  path: string,
): Promise<string> {
  const transport = new HttpTransport(readSecrets(files))
  const signal = AbortSignal.timeout(timeout * 1000)
  try {
    const response = await transport.request(server, { method, path }, signal)
    const text = await response.body.text()
    if (response.statusCode === 200) return text
    const reason = parseErrorBody(text).error ?? text
    throw new NotDone(`${server} responded with ${response.statusCode}: ${reason}`)
  } catch (error) {
    if (error instanceof NotDone) throw error
    const { outcome, reason } = classifyRequestError(error as Error, server, signal)
    throw outcome === 'unknown' ? new UnknownOutcome(reason) : new NotDone(reason)
  } finally {
    await transport.close()
  }
}

/** @throws NotDone if the response isn't a JSON object. */
export function parseResponse<T extends object>(
  { client: { NotDone } }: Part,
  text: string,
  { server: [server] }: ClientCommandOptions,
): T {
  const isObject = text.startsWith('{')
  try {
    if (isObject) return JSON.parse(text)
  } catch {}
  throw new NotDone(`unexpected response from ${server}; is it a server of this part?`)
}

/** The changes that one server has applied, optionally filtered by key. */
export async function fetchAppliedChanges(
  part: Part,
  options: ClientCommandOptions,
  key: string | undefined,
): Promise<AppliedChange[]> {
  const text = await requestFromServer(part, options, 'GET', '/applied')
  const lines = text.split('\n').filter((line) => line !== '')
  const changes = lines.map((line) => parseResponse<AppliedChange>(part, line, options))
  return changes.filter((change) => key === undefined || hasKey(change, key))
}

/** An added operation may have several, each in a field named `key`. */
function hasKey(value: unknown, key: string): boolean {
  if (typeof value !== 'object' || value === null) return false
  if ('key' in value && value.key === key) return true
  return Object.values(value).some((each) => hasKey(each, key))
}

export function formatChange(change: AppliedChange): string {
  const {
    index,
    term,
    session,
    elapsed,
    op,
    key,
    value,
    if: condition,
    ...added
  } = change
  const words = [
    index,
    op,
    key,
    JSON.stringify(value),
    condition && `if ${JSON.stringify(condition)}`,
    Object.keys(added).length > 0 ? JSON.stringify(added) : undefined,
  ]
  return escapeInline(words.filter((word) => word !== undefined).join(' '))
}
