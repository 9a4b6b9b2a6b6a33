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
  private last: TestLogLine | null = null
  private count = 0
  private lost = 0

  constructor(output: FilterOutput) {
    this.output = output
  }

  add(line: TestLogLine): void {
    if (this.isRoutine(line)) {
      if (line.event === 'send' && line.rpc?.kind === 'request') this.count += 1
      if (line.event === 'drop') this.lost += 1
      this.last = line
      return
    }
    const cause = isEffect(line, this.last) ? this.last : null
    this.flush()
    if (cause) this.output.line(cause)
    this.output.line(line)
  }

  private flush(): void {
    if (this.count > 0) this.output.heartbeats(this.count, this.lost)
    this.count = 0
    this.lost = 0
    this.last = null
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
  before: TestLogLine | null,
): boolean {
  if (before?.event !== 'receive' || before.server !== server) return false
  if (rpc) return rpc.id === before.rpc?.id
  return event !== 'timer' && event !== 'submit'
}
