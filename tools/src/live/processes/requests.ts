import { Agent } from 'undici'
import type { ServerStatus } from './server-state.ts'

/** A paused server never responds, so every request needs a timeout. */
const TIMEOUT_MS = 1_000

const agent = new Agent({ connect: { timeout: TIMEOUT_MS } })

/** Null if the server doesn't respond. */
export async function fetchStatus(address: string): Promise<ServerStatus | null> {
  const text = await fetchText(address, 'GET', '/status')
  return text === null ? null : (JSON.parse(text) as ServerStatus)
}

/** @returns the response body, or null unless the status is 200. */
export async function fetchText(
  address: string,
  method: 'GET' | 'POST',
  path: string,
): Promise<string | null> {
  const response = await sendRequest(address, { method, path }, TIMEOUT_MS)
  return response?.statusCode === 200 ? response.text : null
}

export interface AdminRequest {
  readonly method: 'GET' | 'POST' | 'DELETE'
  readonly path: string
  readonly body?: object
}

/** Null if the server doesn't respond. */
export async function sendRequest(
  address: string,
  { method, path, body: requestBody }: AdminRequest,
  timeoutMs: number,
): Promise<{ readonly statusCode: number; readonly text: string } | null> {
  try {
    const { statusCode, body } = await agent.request({
      origin: `http://${address}`,
      path,
      method,
      ...(requestBody && { body: JSON.stringify(requestBody) }),
      signal: AbortSignal.timeout(timeoutMs),
    })
    return { statusCode, text: await body.text() }
  } catch {
    return null
  }
}
