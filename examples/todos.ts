/** Three replicas of a to-do list. Adds the items that you pass, and prints each copy. */
import { type Machine, startReplica } from 'raft-tutorial/replica'

const todos: Machine<{ items: string[] }, string, number> = {
  name: 'todos',
  initial: { items: [] },
  apply: (state, item) => state.items.push(item),
}

const cluster = '0=127.0.0.1:7110/8110,1=127.0.0.1:7111/8111,2=127.0.0.1:7112/8112'
const start = (id: number) =>
  startReplica(todos, { id, cluster, data: `data/todos-${id}` })
const replicas = await Promise.all([start(0), start(1), start(2)])

for (const item of process.argv.slice(2)) {
  await replicas[0].submit(item)
  // A backup makes server 1 take a snapshot.
  await (await fetch('http://127.0.0.1:8111/snapshot')).text()
}
const lists = await Promise.all(
  replicas.map((each) => each.read(({ items }) => items).catch((error) => error.name)),
)
console.log(...lists)
await Promise.all(replicas.map((each) => each.stop()))
