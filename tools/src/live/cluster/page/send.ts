/** The command may or may not have received the request. */
export class NoResponseError extends Error {}

/** POSTs to the cluster command. @throws Error with a message fit to show the user. */
export async function postJson(path: string, body: object = {}): Promise<unknown> {
  const response = await fetch(path, {
    method: 'POST',
    body: JSON.stringify(body),
  }).catch(() => null)
  if (!response) throw new NoResponseError('npm run cluster is not responding')
  const result = (await response.json().catch(() => ({}))) as { error?: string }
  if (response.ok) return result
  throw new Error(result.error ?? `HTTP status ${response.status}`)
}
