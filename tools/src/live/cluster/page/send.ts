/** The request may or may not take effect. */
export class UnknownOutcomeError extends Error {}

/** POSTs to the cluster command. @throws Error with a message fit to show the user. */
export async function postJson(path: string, body: object = {}): Promise<unknown> {
  const response = await fetch(path, {
    method: 'POST',
    body: JSON.stringify(body),
  }).catch(() => null)
  if (!response) throw new UnknownOutcomeError('npm run cluster is not responding')
  const result = (await response.json().catch(() => ({}))) as { error?: string }
  if (response.ok) return result
  if (response.status === 504) throw new UnknownOutcomeError(result.error)
  throw new Error(result.error ?? `HTTP status ${response.status}`)
}
