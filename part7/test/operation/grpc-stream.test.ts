// @module-tag real-time
/** Our gRPC on plain HTTP/2. grpc-js plays the peer, as it does in earlier releases. */
import { once } from 'node:events'
import type { Http2Stream } from 'node:http2'
import { PassThrough } from 'node:stream'
import { promisify } from 'node:util'
import * as grpc from '@grpc/grpc-js'
import fc from 'fast-check'
import { seeded } from 'tools/harness'
import { expect, onTestFinished, test, vi } from 'vitest'
import { call, GrpcServer, GrpcStream } from '../../src/grpc-stream.ts'
import { TransportService } from '../../src/rpc-codec.ts'
import type { Piece } from '../../src/stream.ts'

function pieceOf(bytes: Uint8Array): Piece {
  const fields = { id: '1', method: 'M', isLast: true, received: 7, refusal: '' }
  return { ...fields, bytes: Buffer.from(bytes) }
}

/** The long one spans several HTTP/2 frames. */
const PIECES = [pieceOf(Buffer.from('short')), pieceOf(Buffer.alloc(40_000, 'long'))]

/** A stream without a socket: tests emit its input, and read what it wrote. */
function detachedStream() {
  const stream = new PassThrough().on('error', () => {})
  const written: Buffer[] = []
  stream.write = (bytes) => written.push(bytes) > 0
  const duplex = new GrpcStream().attach(stream as unknown as Http2Stream)
  const received: Piece[] = []
  duplex.on('data', (piece) => received.push(piece))
  return { stream, duplex, written, received }
}

test('messages arrive whole, however their bytes are split', () => {
  const pieces = fc.array(fc.uint8Array({ minLength: 1, maxLength: 300 }).map(pieceOf))
  const sizes = fc.array(fc.integer({ min: 1, max: 400 }), { minLength: 1 })
  const property = fc.property(pieces, sizes, (sent, chunkSizes) => {
    const { stream, duplex, written, received } = detachedStream()
    for (const piece of sent) duplex.write(piece)
    const bytes = Buffer.concat(written)
    for (let at = 0, i = 0; at < bytes.length; i += 1) {
      const size = chunkSizes[i % chunkSizes.length] as number
      stream.emit('data', bytes.subarray(at, at + size))
      at += size
    }
    expect(JSON.stringify(received.map(({ bytes }) => bytes))).toBe(
      JSON.stringify(sent.map(({ bytes }) => bytes)),
    )
  })
  fc.assert(property, seeded(100))
})

test.each([
  ['is too long', [0, 0, 0x40, 0, 1]],
  ['is compressed', [1, 0, 0, 0, 0]],
  ['cannot be decoded', [0, 0, 0, 0, 2, 0x0a, 0xff]],
])('a message that %s ends the stream', (_, bytes) => {
  const { stream, duplex, written, received } = detachedStream()
  duplex.write(PIECES[0] as Piece)
  stream.emit('data', Buffer.concat([...written, Buffer.from(bytes), ...written]))
  expect(stream.destroyed).toBe(true)
  expect(received).toEqual(PIECES.slice(0, 1))
})

test('we can call a grpc-js server, and learn why it ends the call', async () => {
  const server = new grpc.Server()
  onTestFinished(() => server.forceShutdown())
  const calls: grpc.ServerDuplexStream<Piece, Piece>[] = []
  server.addService(TransportService.service, {
    Open(duplex: (typeof calls)[0]) {
      calls.push(duplex.on('data', (piece) => duplex.write(piece)))
    },
  })
  const bind = promisify(server.bindAsync.bind(server))
  const port = await bind('127.0.0.1:0', grpc.ServerCredentials.createInsecure())
  const onEnd = vi.fn()
  const headers = { 'rpc-from': 3 }
  const { duplex } = call({ address: `127.0.0.1:${port}`, headers, onEnd })
  const received: Piece[] = []
  duplex.on('data', (piece) => received.push(piece))
  for (const piece of PIECES) duplex.write(piece)
  await expect.poll(() => received.length, { timeout: 5_000 }).toBe(2)
  expect(JSON.stringify(received)).toContain(JSON.stringify(PIECES[1]?.bytes))
  expect(calls[0]?.metadata.get('rpc-from')).toEqual(['3'])
  calls[0]?.emit('error', { code: grpc.status.PERMISSION_DENIED, details: 'not you' })
  await expect.poll(() => onEnd.mock.calls, { timeout: 5_000 }).toEqual([['not you']])
})

test('a grpc-js client can call us, and learns why we hang up', async () => {
  const server = new GrpcServer(({ duplex, hangUp }) => {
    duplex.on('data', (piece) => {
      duplex.write(piece)
      if (piece.bytes.length > 5) hangUp('that’s enough')
    })
  })
  onTestFinished(() => server.close())
  const address = await server.listen('127.0.0.1:0')
  const client = new TransportService(address, grpc.credentials.createInsecure())
  onTestFinished(() => client.close())
  const duplex = client.Open?.()
  const lengths: number[] = []
  duplex.on('data', ({ bytes }: Piece) => lengths.push(bytes.length))
  for (const piece of PIECES) duplex.write(piece)
  const [{ code, details }] = await once(duplex, 'error')
  expect([code, details]).toEqual([grpc.status.PERMISSION_DENIED, 'that’s enough'])
  expect(lengths).toEqual([5, 40_000])
})

test.each([
  ['127.0.0.1:1', 'ECONNREFUSED'],
  ['127.0.0.1:99999', 'Port should be'],
])('a call to %s ends with the reason', async (address, reason) => {
  const ended = new Promise((onEnd) => call({ address, headers: {}, onEnd }))
  expect(await ended).toContain(reason)
})
