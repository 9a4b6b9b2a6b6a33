/**
 * Runs tasks one at a time. Rewinding replays the whole run, so other input has to wait.
 * Slider seeks are coalesced, and only the latest one runs.
 */
export class TaskQueue {
  private tail: Promise<void> = Promise.resolve()
  private pendingCount = 0
  private seekTarget: number | null = null

  get isBusy(): boolean {
    return this.pendingCount > 0
  }

  add(work: () => void | Promise<void>): Promise<void> {
    this.pendingCount += 1
    this.tail = this.tail
      .catch(() => {})
      .then(work)
      .finally(() => {
        this.pendingCount -= 1
      })
    return this.tail
  }

  slide(time: number, seek: (time: number) => Promise<void>): void {
    const isSeekQueued = this.seekTarget !== null
    this.seekTarget = time
    if (isSeekQueued) return
    void this.add(async () => {
      const seekTarget = this.seekTarget ?? time
      this.seekTarget = null
      await seek(seekTarget)
    })
  }
}
