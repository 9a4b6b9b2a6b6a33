// @module-tag real-time
/** Requests without a RequestHeader, as earlier releases send them in a rolling upgrade. */
import { once } from 'node:events'
import * as grpc from '@grpc/grpc-js'
import { realClock, silentLogger } from 'tools/simulator'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { ClusterIdentity } from '../../src/cluster-identity.ts'
import { encodeMessage, TransportService } from '../../src/rpc-codec.ts'
import { Server } from '../../src/server.ts'
import { MemoryStorage } from '../../src/storage.ts'
import { type EncodedMessage, MessageStream } from '../../src/stream.ts'
import { createMembers, noOpStateMachine } from '../support/single-server.ts'

/** Sends a heartbeat to an empty member, on a stream that names this cluster. */
async function sendHeartbeat(identity: Partial<ClusterIdentity>, cluster?: string) {
  const server = new Server({
    id: 0,
    members: createMembers(2),
    raftAddressOf: () => '127.0.0.1:1',
    identity: { cluster: null, join() {}, ...identity },
    clock: realClock,
    random: Math.random,
    logger: silentLogger,
    storage: new MemoryStorage(),
    apply: () => {},
    stateMachine: noOpStateMachine,
  })
  onTestFinished(() => server.stop())
  const credentials = grpc.credentials.createInsecure()
  const client = new TransportService(await server.listen(), credentials)
  onTestFinished(() => client.close())
  server.start()
  const headers = { 'rpc-from': '1', 'rpc-to': '0', ...(cluster && { cluster }) }
  const duplex = client.Open?.(grpc.Metadata.fromHttp2Headers(headers))
  const ended = once(duplex, 'status').catch(() => {})
  const args = { term: 1, leaderId: 1, entries: [] }
  const rpc = {
    id: '1',
    method: 'AppendEntries',
    kind: 'request',
    from: 1,
    to: 0,
  } as const
  const { refusal } = await new Promise<EncodedMessage>((resolve) =>
    new MessageStream(duplex, realClock, resolve).send(encodeMessage({ ...rpc, args })),
  )
  return { refusal, ended }
}

test("an empty server doesn't pass for a member of an earlier release's cluster", async () => {
  const onDataLoss = vi.fn()
  const { refusal } = await sendHeartbeat({ onDataLoss }, 'old')
  expect(refusal).toContain('server 0 has lost its data')
  expect(onDataLoss).toHaveBeenCalledWith('old', 1, undefined)
})

test('an empty server follows such a cluster once it has asked to join', async () => {
  const join = vi.fn()
  expect(await sendHeartbeat({ awaited: 'old', join }, 'old')).toMatchObject({
    refusal: '',
  })
  expect(join).toHaveBeenCalledWith('old')
})

test('a stream without a cluster ID is rejected, and closed so that it gets one', async () => {
  const { refusal, ended } = await sendHeartbeat({ cluster: 'ours' })
  expect(refusal).toBe('server 0 belongs to cluster ours, but server 1 to none')
  expect(await ended).toMatchObject([{ code: grpc.status.OK }])
})
