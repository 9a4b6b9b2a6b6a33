/** The part of the DOM's `Storage` that our pages use. */
export interface WebStorage {
  getItem(key: string): string | null
  setItem(key: string, value: string): void
  removeItem(key: string): void
}

/**
 * Null if the browser blocks site data, in which case even reading the global throws.
 * Inline scripts embed this function's source, so it must refer to nothing outside it.
 */
export function tryStorage(name: 'localStorage' | 'sessionStorage'): WebStorage | null {
  try {
    return Reflect.get(globalThis, name)
  } catch {
    return null
  }
}
