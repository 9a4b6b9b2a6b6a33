/**
 * Measures the latency floor: the least time a Raft round could take on this machine.
 */
import { once } from 'node:events'
import { closeSync, fdatasyncSync, openSync, rmSync, writeSync } from 'node:fs'
import { type AddressInfo, connect, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startChild } from './children.ts'
import { median } from './statistics.ts'

/** The bytes that one round writes on each server and sends to each follower. */
export interface RoundSize {
  readonly written: number
  readonly sent: number
}

/** All values are medians. */
export interface LatencyFloor {
  readonly syncMs: number
  readonly roundTripMs: number
  /** The leader syncs, then the follower gets the message and syncs. */
  readonly roundMs: number
}

export type FloorGauge = Awaited<ReturnType<typeof openFloorGauge>>

/** Measures fsync in the temp directory, and round trips to a child process. */
export async function openFloorGauge() {
  const echo = await startChild('echo.ts')
  const { port, address } = echo.hello as AddressInfo
  const socket = connect(port, address)
  socket.setNoDelay()
  await once(socket, 'connect')
  return {
    async measure({ written, sent }: RoundSize, rounds: number): Promise<LatencyFloor> {
      const syncMs = median(timeSyncs(written, rounds))
      const roundTripMs = median(await timeRoundTrips(socket, sent, rounds))
      return { syncMs, roundTripMs, roundMs: 2 * syncMs + roundTripMs }
    },
    async close(): Promise<void> {
      socket.destroy()
      await echo.end()
    },
  }
}

function timeSyncs(size: number, rounds: number): number[] {
  const file = join(tmpdir(), 'floor')
  const bytes = Buffer.alloc(size, 'x')
  const fd = openSync(file, 'a')
  const times = Array.from({ length: rounds }, () => {
    const startedAt = performance.now()
    for (let at = 0; at < bytes.length; ) at += writeSync(fd, bytes, at)
    fdatasyncSync(fd)
    return performance.now() - startedAt
  })
  closeSync(fd)
  rmSync(file)
  return times
}

async function timeRoundTrips(
  socket: Socket,
  size: number,
  rounds: number,
): Promise<number[]> {
  const message = Buffer.alloc(4 + size)
  message.writeUInt32BE(size)
  const times: number[] = []
  while (times.length < rounds) {
    const startedAt = performance.now()
    socket.write(message)
    await once(socket, 'data')
    times.push(performance.now() - startedAt)
  }
  return times
}
