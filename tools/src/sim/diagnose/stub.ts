/**
 * The prefix of a stub's error message. Stubs are saved in exercise folders and
 * playground links, so this is a stored format, and must not be reworded.
 */
export const STUB_PREFIX = 'not yet: '

const STUB_MESSAGE = new RegExp(`^${STUB_PREFIX}(\\S+) \\((.*)\\)$`)

/** @returns the stub that threw an error with this message, or null if none did. */
export function parseStubError(
  message: string,
): { method: string; sections: string } | null {
  const [, method, sections = ''] = STUB_MESSAGE.exec(message) ?? []
  return method ? { method, sections } : null
}
