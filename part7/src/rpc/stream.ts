/**
 * One end of a stream between two servers. It delivers whole messages in order.
 *
 * Long messages are split into chunks, and flow control keeps only about 50 ms' worth of
 * data in flight. That avoids head-of-line blocking: however slow the link is, a
 * heartbeat or other urgent message can slip in between two chunks. With TCP alone, it
 * would wait behind megabytes of buffered data.
 */
import type { Clock } from '../messages.ts'

/** A chunk of a message, as defined in raft.proto. */
export interface StreamChunk {
  readonly id: string
  readonly method: string
  readonly bytes: Uint8Array
  readonly isLast: boolean
  readonly received: number
  readonly refusal: string
}

/** A whole message in serialized form. */
export interface EncodedMessage {
  readonly id: string
  readonly method: string
  readonly bytes: Uint8Array
  readonly refusal?: string
}

/** The part of a gRPC bidirectional stream that we use. */
interface Duplex {
  write(chunk: StreamChunk): boolean
  on(event: 'data', listener: (chunk: StreamChunk) => void): unknown
}

/**
 * The window limits unacknowledged bytes, and starts at the minimum. The maximum is
 * HTTP/2's own flow control window. Anything beyond it would queue inside HTTP/2, where
 * urgent messages cannot overtake it.
 */
const MIN_WINDOW = 32 * 1024
const MAX_WINDOW = 64 * 1024
/** The window grows while the round-trip time is below this. */
const GROW_BELOW_MS = 25
/** The window shrinks when the round-trip time is above this. */
const SHRINK_ABOVE_MS = 50
/** Each chunk is acknowledged separately. */
const CHUNKS_PER_WINDOW = 2
/** Acknowledgments for fewer bytes than this piggyback on the next message. */
const ACK_THRESHOLD_BYTES = MIN_WINDOW / CHUNKS_PER_WINDOW

export class MessageStream {
  private readonly duplex: Duplex
  private readonly clock: Clock
  private readonly onMessage: (message: EncodedMessage) => void

  /** Messages not yet fully sent. `offset` bytes of the first one have gone out. */
  private queue: EncodedMessage[] = []
  private offset = 0
  private windowBytes = MIN_WINDOW
  /** Bytes sent and acknowledged since the stream began. */
  private sentBytes = 0
  private ackedBytes = 0
  /**
   * For each unacknowledged chunk: its end offset in the stream, and when it was sent.
   */
  private inFlight: { readonly end: number; readonly sentAtMs: number }[] = []

  /** The chunks of partially received messages, by ID. */
  private readonly partialMessages = new Map<string, Uint8Array[]>()
  private received = 0
  private lastAckSent = 0

  constructor(
    duplex: Duplex,
    clock: Clock,
    onMessage: (message: EncodedMessage) => void,
  ) {
    this.duplex = duplex
    this.clock = clock
    this.onMessage = onMessage
    duplex.on('data', (chunk) => this.receive(chunk))
  }

  /** The messages that have not been sent in full, oldest first. */
  get queued(): readonly EncodedMessage[] {
    return this.queue
  }

  /** The message at the head of the queue, if any. */
  get first(): EncodedMessage | null {
    return this.queue[0] ?? null
  }

  /** Queues a message behind any others. */
  send(message: EncodedMessage): void {
    this.queue.push(message)
    this.sendChunks()
  }

  /**
   * Sends a short message ahead of the queue, or drops it if the link is stalled. A long
   * one waits its turn, since it would hold up heartbeats itself.
   */
  sendAhead(message: EncodedMessage): void {
    const { id, method, bytes, refusal = '' } = message
    if (bytes.length > MIN_WINDOW) this.send(message)
    else if (this.sentBytes - this.ackedBytes <= 2 * MAX_WINDOW)
      this.write({ id, method, bytes, isLast: true, received: this.received, refusal })
  }

  private sendChunks(): void {
    for (;;) {
      const [message] = this.queue
      if (!message || this.sentBytes - this.ackedBytes >= this.windowBytes) return
      const { id, method, refusal = '' } = message
      const end = this.offset + Math.ceil(this.windowBytes / CHUNKS_PER_WINDOW)
      const isLast = end >= message.bytes.length
      const bytes = message.bytes.subarray(this.offset, end)
      this.offset = isLast ? 0 : end
      if (isLast) this.queue.shift()
      this.write({ id, method, bytes, isLast, received: this.received, refusal })
    }
  }

  private write(chunk: StreamChunk): void {
    this.sentBytes += chunk.bytes.length
    this.lastAckSent = chunk.received
    if (chunk.bytes.length > 0) {
      this.inFlight.push({ end: this.sentBytes, sentAtMs: this.clock.now() })
    }
    this.duplex.write(chunk)
  }

  private receive({ id, method, bytes, isLast, received, refusal }: StreamChunk): void {
    this.onAck(received)
    if (id === '') return
    this.received += bytes.length
    const earlierChunks = this.partialMessages.get(id)
    if (isLast) {
      this.partialMessages.delete(id)
      const assembled = earlierChunks ? Buffer.concat([...earlierChunks, bytes]) : bytes
      this.onMessage({ id, method, bytes: assembled, refusal })
    } else if (earlierChunks) {
      earlierChunks.push(bytes)
    } else {
      this.partialMessages.set(id, [bytes])
    }
    if (this.received - this.lastAckSent >= ACK_THRESHOLD_BYTES) this.acknowledge()
  }

  /** Sends a bare acknowledgment, without waiting for a message to piggyback on. */
  private acknowledge(): void {
    const emptyChunk = { id: '', method: '', bytes: new Uint8Array(), isLast: true }
    this.write({ ...emptyChunk, received: this.received, refusal: '' })
  }

  /** Adapts the window to the link, based on each chunk's round-trip time. */
  private onAck(ackOffset: number): void {
    while (this.inFlight[0] && this.inFlight[0].end <= ackOffset) {
      const { end, sentAtMs } = this.inFlight[0]
      const size = end - this.ackedBytes
      const roundTripMs = this.clock.now() - sentAtMs
      if (roundTripMs < GROW_BELOW_MS) this.windowBytes += size
      if (roundTripMs > SHRINK_ABOVE_MS) this.windowBytes -= size / 2
      this.windowBytes = Math.min(Math.max(this.windowBytes, MIN_WINDOW), MAX_WINDOW)
      this.ackedBytes = end
      this.inFlight.shift()
    }
    if (this.queue.length > 0) this.sendChunks()
  }
}
