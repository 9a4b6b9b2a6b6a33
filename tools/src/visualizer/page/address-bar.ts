/** Keeps the view in the URL hash, so that links and the browser's Back work. */
import { writeUrl } from '../../base/web/url-writer.ts'

/** Debounce delay for writing the view to the URL hash. */
const HASH_DELAY_MS = 150

/** Writes nothing until `watch` has read the hash. */
export class AddressBar {
  private readonly hashOfView: () => string
  /** The hash last written or shown, used to detect outside changes. */
  private knownHash: string | null = null
  private timer = 0

  constructor(hashOfView: () => string) {
    this.hashOfView = hashOfView
  }

  /** Reports the hash now, and whenever something else changes it. */
  watch(restore: (hash: string, isOpening: boolean) => void): void {
    const read = () => {
      if (location.hash === this.knownHash) return
      const isOpening = this.knownHash === null
      this.knownHash = location.hash
      restore(location.hash, isOpening)
    }
    read()
    window.addEventListener('hashchange', read)
  }

  saveSoon(): void {
    clearTimeout(this.timer)
    this.timer = window.setTimeout(() => this.save(), HASH_DELAY_MS)
  }

  /** Makes a move. If it's a jump, the browser's Back returns from it. */
  navigate(isJump: boolean, move: () => void): void {
    if (isJump) this.save()
    move()
    if (isJump) this.save(true)
  }

  private save(isNewEntry = false): void {
    // A hashchange event is pending. Don't overwrite the new hash before it's handled.
    if (location.hash !== this.knownHash) return
    writeUrl(this.hashOfView(), isNewEntry, () => {
      this.knownHash = location.hash
    })
  }
}
