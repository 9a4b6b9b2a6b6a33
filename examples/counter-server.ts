/** One server of the counter. Type an amount, and it prints the new count. */
import { createInterface } from 'node:readline'
import { startReplica } from 'raft-tutorial/replica'
import { counter } from './counter.ts'

const LOCAL_CLUSTER = '0=127.0.0.1:7100/8100,1=127.0.0.1:7101/8101,2=127.0.0.1:7102/8102'

async function serve(
  id = '0',
  cluster = LOCAL_CLUSTER,
  data = `data/counter-${id}`,
): Promise<void> {
  const replica = await startReplica(counter, { id: Number(id), cluster, data })
  replica.stopped.then(() => process.exit(), fail)
  if (process.stdin.isTTY) console.log(`server ${id} is listening; type an amount`)
  for await (const line of createInterface({ input: process.stdin })) {
    console.log(await replica.submit(Number(line)).catch(String))
  }
  await replica.stop()
}

function fail(error: Error): never {
  console.error(`error: ${error.message}`)
  process.exit(1)
}

await serve(...process.argv.slice(2)).catch(fail)
