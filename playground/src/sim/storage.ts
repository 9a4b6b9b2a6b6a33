/** Null if the browser blocks it. */
export function tryStorage(name: 'localStorage' | 'sessionStorage'): Storage | null {
  try {
    return globalThis[name]
  } catch {
    return null
  }
}
