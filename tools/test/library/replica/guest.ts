/** Uses both libraries, and must then end by itself, in silence. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import * as grpc from '@grpc/grpc-js'
import { counter } from '../../../../examples/counter.ts'

const all = JSON.parse(process.argv[2] as string) as {
  id: number
  cluster: string
  data: string
}[]
const [first = assert.fail()] = all
const listened: string[] = []
process.on('newListener', (event) => listened.push(String(event)))
const { startReplica } = await import('../../../src/library/replica/index.ts')
const { simulate } = await import('../../../src/library/simulate/index.ts')

const replicas = await Promise.all(all.map((options) => startReplica(counter, options)))
await Promise.all(
  replicas.flatMap(({ submit }) => Array.from({ length: 50 }, () => submit(1))),
)
// Its Raft port is free, but its HTTP port is taken.
const cluster = first.cluster.replace(/:\d+/, `:${process.argv[3]}`)
await assert.rejects(
  startReplica(counter, { id: 0, cluster, data: `${first.data}b` }),
  /HTTP port/,
)
await assert.rejects(
  startReplica(counter, { ...first, data: `${first.data}b` }),
  /Raft port/,
)
await Promise.all(replicas.map(({ stop }) => stop()))
// Importing the library has left gRPC's logging to the program.
const logged: unknown[] = []
grpc.setLogger({ error: (line) => logged.push(line) })
grpc.experimental.log(grpc.logVerbosity.ERROR, 'ours')
assert.deepEqual(logged, ['ours'])
await assert.rejects(
  simulate(counter, { command: () => 1, invariant: () => false, outDir: first.data }),
  /\.html/,
)
// It has left `fetch` alone too. On undici 7's dispatcher, Node 20's rejects this.
const echo = createServer((request, response) => request.pipe(response))
await once(echo.listen(0, '127.0.0.1'), 'listening')
const response = await fetch(
  `http://127.0.0.1:${(echo.address() as AddressInfo).port}`,
  {
    ...{ method: 'POST', body: 'ping' },
    headers: { 'Content-Length': '4' },
  },
)
assert.equal(await response.text(), 'ping')
echo.close()
assert.deepEqual(listened, [])
