/**
 * Writes the page's URL hash. WebKit throws after 100 history updates in 10 seconds, or
 * in 30 on older versions, and the site's own navigation counts too. So a token bucket
 * lets occasional writes through at once, and slows down a drag or a held key.
 */
const BURST = 30
const REFILL_MS = 500

/** When the bucket will be full again. */
let fullAt = 0
let timer = 0
/** The URL that a jump started from, while that jump waits for its history entry. */
let jumpedFrom = ''

/**
 * Never throws. A write that has to wait is superseded by the next one.
 *
 * @param hash starts with `#`.
 * @param isJump whether the browser's Back should return to the current URL.
 */
export function writeUrl(hash: string, isJump?: boolean, onWritten?: () => void): void {
  const { href } = location
  const isNewEntry = isJump || jumpedFrom === href
  jumpedFrom = ''
  clearTimeout(timer)
  if (hash === location.hash && !isNewEntry) return
  const now = performance.now()
  if (fullAt < now + BURST * REFILL_MS && writeUrlNow(hash, isNewEntry)) {
    fullAt = Math.max(fullAt, now) + REFILL_MS
    onWritten?.()
    return
  }
  if (isNewEntry) jumpedFrom = href
  timer = window.setTimeout(() => {
    jumpedFrom = ''
    // The user may have followed a link or gone back in the meantime.
    if (location.href === href) writeUrl(hash, isNewEntry, onWritten)
  }, REFILL_MS)
}

/** For a write that can't wait. @returns false if the browser refused. */
export function writeUrlNow(hash: string, isNewEntry?: boolean): boolean {
  try {
    history[isNewEntry ? 'pushState' : 'replaceState'](history.state, '', hash)
    return true
  } catch {
    return false
  }
}
