/** Rate-limits warnings that remote peers can trigger, so they can't flood the log. */
import type { Logger } from 'pino'

/** Each distinct warning is logged once per window. */
const WINDOW_MS = 60_000
const MAX_WARNINGS_PER_WINDOW = 100

export class RateLimitedWarnings {
  private readonly logger: Logger
  private readonly logged = new Set<string>()
  private windowEndsAt = 0

  constructor(logger: Logger) {
    this.logger = logger
  }

  warn(message: string): void {
    const now = performance.now()
    if (now > this.windowEndsAt) {
      this.logged.clear()
      this.windowEndsAt = now + WINDOW_MS
    }
    if (this.logged.has(message) || this.logged.size === MAX_WARNINGS_PER_WINDOW) return
    this.logged.add(message)
    this.logger.warn(message)
  }
}
