import type { TestLogLine } from '../testlog/event.ts'
import { isHeartbeat, rpcFamily } from '../testlog/rpc.ts'

export interface FilterOutput {
  line(line: TestLogLine): void
  /** Reports how many heartbeats were hidden, and how many messages were lost. */
  heartbeats(count: number, lost: number): void
}

/**
 * Hides heartbeats that change nothing, along with their replies, since they make up
 * most of the log. If a heartbeat does have an effect, its arrival is shown first.
 */
export class HeartbeatFilter {
  private readonly output: FilterOutput
  /** A reply doesn't include its request, so we match them by ID. */
  private readonly heartbeatIds = new Set<string>()
  private lastHidden: TestLogLine | null = null
  private hiddenCount = 0
  private lostCount = 0

  constructor(output: FilterOutput) {
    this.output = output
  }

  add(line: TestLogLine): void {
    if (this.isRoutine(line)) {
      if (line.event === 'send' && line.rpc?.kind === 'request') this.hiddenCount += 1
      if (line.event === 'drop') this.lostCount += 1
      this.lastHidden = line
      return
    }
    const cause = isEffect(line, this.lastHidden) ? this.lastHidden : null
    this.flush()
    if (cause) this.output.line(cause)
    this.output.line(line)
  }

  private flush(): void {
    if (this.hiddenCount > 0) this.output.heartbeats(this.hiddenCount, this.lostCount)
    this.hiddenCount = 0
    this.lostCount = 0
    this.lastHidden = null
  }

  private isRoutine({ rpc }: TestLogLine): boolean {
    if (!rpc || rpcFamily(rpc.method) !== 'append') return false
    if (rpc.kind === 'reply')
      return this.heartbeatIds.has(rpc.id) && rpc.args.success === true
    if (isHeartbeat(rpc)) this.heartbeatIds.add(rpc.id)
    return this.heartbeatIds.has(rpc.id)
  }
}

/**
 * A server's events right after it receives a message count as that message's effects.
 */
function isEffect(
  { server, event, rpc }: TestLogLine,
  previous: TestLogLine | null,
): boolean {
  if (previous?.event !== 'receive' || previous.server !== server) return false
  if (rpc) return rpc.id === previous.rpc?.id
  return event !== 'timer' && event !== 'submit'
}
