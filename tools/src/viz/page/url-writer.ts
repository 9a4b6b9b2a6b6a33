/**
 * Writes the page's URL hash. WebKit throws after 100 history updates in 10 seconds, or
 * in 30 on older versions, and the site's own navigation counts too. So a token bucket
 * lets occasional writes through at once, and slows down a drag or a held key.
 */
const BURST = 20
const REFILL_MS = 500

export class UrlWriter {
  private readonly onWritten: () => void
  private tokens = BURST
  private refilledAt = performance.now()
  /** A write that is waiting, and the URL that it was meant to follow. */
  private pending: { timer: number; isNewEntry: boolean; href: string } | null = null

  constructor(onWritten = () => {}) {
    this.onWritten = onWritten
  }

  /**
   * Never throws. A write that has to wait is superseded by the next one.
   *
   * @param hash starts with `#`.
   * @param isJump whether the browser's Back should return to the current URL.
   */
  write(hash: string, isJump = false): void {
    const { href } = location
    const isNewEntry = isJump || (this.pending?.href === href && this.pending.isNewEntry)
    clearTimeout(this.pending?.timer)
    this.pending = null
    if (hash === location.hash && !isNewEntry) return
    if (this.takeToken() && updateHistory(hash, isNewEntry)) {
      this.onWritten()
      return
    }
    const timer = window.setTimeout(() => {
      // The user may have followed a link or gone back in the meantime.
      if (location.href === href) this.write(hash)
      else this.pending = null
    }, REFILL_MS)
    this.pending = { timer, isNewEntry, href }
  }

  private takeToken(): boolean {
    const now = performance.now()
    this.tokens = Math.min(BURST, this.tokens + (now - this.refilledAt) / REFILL_MS)
    this.refilledAt = now
    if (this.tokens < 1) return false
    this.tokens -= 1
    return true
  }
}

/** @returns false if the browser refused. */
function updateHistory(hash: string, isNewEntry: boolean): boolean {
  try {
    if (isNewEntry) history.pushState(null, '', hash)
    else history.replaceState(history.state, '', hash)
    return true
  } catch {
    return false
  }
}
