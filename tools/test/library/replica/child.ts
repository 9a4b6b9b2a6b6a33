/** A counter that increments as often as it's asked to, and reports each result. */
import { counter } from '../../../../examples/counter.ts'
import { startReplica } from '../../../src/library/replica/index.ts'

const replica = await startReplica(counter, JSON.parse(process.argv[2] as string))
process.on('message', (times: number) => {
  for (let i = 0; i < times; i += 1)
    replica.submit(1).then((count) => process.send?.(count))
})
process.send?.('listening')
