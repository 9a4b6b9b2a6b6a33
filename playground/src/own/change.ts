/** Creates and applies diffs, and encodes them for links. */
import { applyPatch, createTwoFilesPatch } from 'diff'
import { pendingRenames, replaceIdentifiers } from 'tools/parts/renamed-identifiers'
import {
  pendingWords,
  RAFT_WORDS,
  replaceWords,
  type WordRenames,
} from 'tools/parts/renamed-words'
import { LinkError } from '../sim/link.ts'
import { applyIgnoringComments } from './code-patch.ts'

/** In characters. Every source file in the parts is less than half this long. */
const MAX_FILE_LENGTH = 200_000
/** Enough context to locate a hunk. */
const CONTEXT_LINES = 2

/** A unified diff in the gallery's format. Empty if nothing changed. */
export function createDiff(file: string, before: string, after: string): string {
  if (before === after) return ''
  const patch = createTwoFilesPatch(file, file, before, after, '', '', {
    context: CONTEXT_LINES,
  })
  return patch.slice(patch.indexOf('---'))
}

/** Compresses a diff and encodes it as base64url. */
export async function pack(difference: string): Promise<string> {
  const stream = new Blob([difference])
    .stream()
    .pipeThrough(new CompressionStream('deflate-raw'))
  const bytes = new Uint8Array(await new Response(stream).arrayBuffer())
  const binary = Array.from(bytes, (byte) => String.fromCharCode(byte)).join('')
  return btoa(binary).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '')
}

/** @throws LinkError if the input is corrupt or too long. */
export async function unpack(packed: string): Promise<string> {
  try {
    const binary = atob(packed.replaceAll('-', '+').replaceAll('_', '/'))
    const bytes = Uint8Array.from(binary, (char) => char.charCodeAt(0))
    const stream = new Blob([bytes])
      .stream()
      .pipeThrough(new DecompressionStream('deflate-raw'))
    return await readLimitedText(stream)
  } catch (error) {
    if (error instanceof LinkError) throw error
    throw new LinkError('its code change cannot be read')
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

/** @throws ChangeConflict if the diff doesn't apply. */
export function withDifference(before: string, difference: string): string {
  const after =
    difference === ''
      ? before
      : tryApplyDiff(before, difference) || tryApplyDiff(asReleased(before), difference)
  if (after !== false && after.length <= MAX_FILE_LENGTH) return after
  throw new ChangeConflict(difference)
}

/**
 * Links from release 9b35583c and earlier expect part 7's `becomeFollower` to clear
 * `leaderId` a few lines later. That makes no difference to a run.
 */
function asReleased(source: string): string {
  return source.replace(
    /^( +)if \(wasLeader\) (this.leaderId = null\n)(.*?if \(!wasLeader\) return\n)/ms,
    '$3$1$2',
  )
}

function tryApplyDiff(before: string, difference: string): string | false {
  // A word is outdated only if this part has its successor.
  const wordRenames = pendingWords(difference, RAFT_WORDS).filter(([, to]) =>
    before.includes(to),
  )
  const apply = (renames: WordRenames) => {
    const diff = replaceWords(
      replaceIdentifiers(difference, pendingRenames(difference, before)),
      renames,
    )
    return applyPatch(before, diff) || applyIgnoringComments(before, diff)
  }
  try {
    // Reversing the list selects the other new name of a word that has two.
    return apply(wordRenames) || apply(wordRenames.toReversed())
  } catch {
    return false
  }
}

/** Enforces the size limit while streaming, to guard against decompression bombs. */
async function readLimitedText(stream: ReadableStream<Uint8Array>): Promise<string> {
  const decoder = new TextDecoder()
  const reader = stream.getReader()
  let text = ''
  for (;;) {
    const { done, value } = await reader.read()
    if (done) return text + decoder.decode()
    text += decoder.decode(value, { stream: true })
    if (text.length <= MAX_FILE_LENGTH) continue
    await reader.cancel()
    throw new LinkError('its code change is too long')
  }
}
