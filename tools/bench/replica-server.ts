/** One server of the replica benchmark. Its callers run in the same process. */
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { getEachMessage, sendMessage } from 'execa'
import { type Replica, startReplica } from '../src/library/replica/index.ts'

/** Ends at whichever limit it has. */
export interface Load {
  readonly callers: number
  readonly ms?: number
  readonly commands?: number
}

const counter = {
  name: 'counter',
  initial: { count: 0 },
  apply: (state: { count: number }, { add }: { add: number }) => (state.count += add),
}

let replica: Replica
const messages = getEachMessage()
await sendMessage('ready')
for await (const message of messages) {
  const { start, load } = message as {
    start?: Parameters<typeof startReplica>[1]
    load?: Load
  }
  if (start) replica = await startReplica(counter, start)
  await sendMessage(load ? await commandsPerSecond(load) : heapBytes())
}

async function commandsPerSecond({
  callers,
  ms = Infinity,
  commands = Infinity,
}: Load): Promise<number> {
  const startedAt = performance.now()
  let sent = 0
  const call = async () => {
    while (sent < commands && performance.now() < startedAt + ms) {
      sent += 1
      await replica.submit({ add: 1 })
    }
  }
  await Promise.all(Array.from({ length: callers }, call))
  return (1000 * sent) / (performance.now() - startedAt)
}

function heapBytes(): number {
  setFlagsFromString('--expose-gc')
  runInNewContext('gc')()
  return process.memoryUsage().heapUsed
}
