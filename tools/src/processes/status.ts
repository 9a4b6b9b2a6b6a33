import { Agent } from 'undici'
import type { Status } from './server.ts'

/** A paused server never responds, so every request needs a timeout. */
const TIMEOUT_MS = 1_000

const agent = new Agent({ connect: { timeout: TIMEOUT_MS } })

/** Null if the server doesn't respond. */
export async function statusOf(address: string): Promise<Status | null> {
  const text = await ask(address, 'GET', '/status')
  return text === null ? null : (JSON.parse(text) as Status)
}

/** @returns the response body, or null unless the status is 200. */
export async function ask(
  address: string,
  method: 'GET' | 'POST',
  path: string,
): Promise<string | null> {
  const answer = await answerOf(address, { method, path }, TIMEOUT_MS)
  return answer?.statusCode === 200 ? answer.text : null
}

export interface Question {
  readonly method: 'GET' | 'POST' | 'DELETE'
  readonly path: string
  readonly body?: object
}

/** Null if the server doesn't respond. */
export async function answerOf(
  address: string,
  { method, path, body: asked }: Question,
  timeoutMs: number,
): Promise<{ readonly statusCode: number; readonly text: string } | null> {
  try {
    const { statusCode, body } = await agent.request({
      origin: `http://${address}`,
      path,
      method,
      ...(asked && { body: JSON.stringify(asked) }),
      signal: AbortSignal.timeout(timeoutMs),
    })
    return { statusCode, text: await body.text() }
  } catch {
    return null
  }
}
