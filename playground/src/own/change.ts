/** Changes to a file as diffs, and as links carry them. */
import { applyPatch, createTwoFilesPatch } from 'diff'
import { pendingRenames, replaceIdentifiers } from 'tools/parts/renamed-identifiers'
import { LinkError } from '../sim/link.ts'
import { applyIgnoringComments } from './code-patch.ts'

/** The longest text, in characters. Every file of a part is less than half as long. */
const MOST_CHARACTERS = 200_000
/** Lines around a change: enough to find its place again. */
const CONTEXT = 2

/** A diff like those in the gallery. Empty when there is no difference. */
export function differenceOf(file: string, before: string, after: string): string {
  if (before === after) return ''
  const patch = createTwoFilesPatch(file, file, before, after, '', '', {
    context: CONTEXT,
  })
  return patch.slice(patch.indexOf('---'))
}

/** The difference for a link: compressed, in characters that need no escaping. */
export async function pack(difference: string): Promise<string> {
  const stream = new Blob([difference])
    .stream()
    .pipeThrough(new CompressionStream('deflate-raw'))
  const bytes = new Uint8Array(await new Response(stream).arrayBuffer())
  const binary = Array.from(bytes, (byte) => String.fromCharCode(byte)).join('')
  return btoa(binary).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '')
}

/** @throws LinkError when it cannot be read or is too long. */
export async function unpack(packed: string): Promise<string> {
  try {
    const binary = atob(packed.replaceAll('-', '+').replaceAll('_', '/'))
    const bytes = Uint8Array.from(binary, (letter) => letter.charCodeAt(0))
    const stream = new Blob([bytes])
      .stream()
      .pipeThrough(new DecompressionStream('deflate-raw'))
    return await textOf(stream)
  } catch (error) {
    if (error instanceof LinkError) throw error
    throw new LinkError('the change to the code that it carries cannot be read')
  }
}

/** A readable change that does not apply to this version of the code. */
export class ChangeConflict extends LinkError {
  readonly difference: string

  constructor(difference: string) {
    super('its change does not apply to this version of the code')
    this.difference = difference
  }
}

/** @throws ChangeConflict when the change does not fit the text. */
export function withDifference(before: string, difference: string): string {
  const after = difference === '' ? before : applied(before, difference)
  if (after !== false && after.length <= MOST_CHARACTERS) return after
  throw new ChangeConflict(difference)
}

function applied(before: string, difference: string): string | false {
  try {
    const upgraded = replaceIdentifiers(difference, pendingRenames(difference))
    return applyPatch(before, upgraded) || applyIgnoringComments(before, upgraded)
  } catch {
    return false
  }
}

/** A short compressed text can be very long once it is decompressed. */
async function textOf(stream: ReadableStream<Uint8Array>): Promise<string> {
  const decoder = new TextDecoder()
  const reader = stream.getReader()
  let text = ''
  for (;;) {
    const { done, value } = await reader.read()
    if (done) return text + decoder.decode()
    text += decoder.decode(value, { stream: true })
    if (text.length <= MOST_CHARACTERS) continue
    await reader.cancel()
    throw new LinkError('the change to the code that it carries is too long')
  }
}
