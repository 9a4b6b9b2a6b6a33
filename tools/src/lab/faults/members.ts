/**
 * Membership changes and leadership transfers, scheduled like faults so they overlap.
 */
import type { Part } from '../part.ts'
import type { FaultKind } from './fault.ts'

/** No servers are added beyond this cluster size. */
const MOST_SERVERS = 9

const appliesTo = (part: Part) => part.members !== undefined

interface Joining {
  /**
   * An existing server, possibly a former member with its old disk. Omit for a new one.
   */
  readonly server?: number
}

export const addServer: FaultKind<Joining> = {
  drawn: 'apart',
  appliesTo,
  chance: 0.4,
  fields: { server: 'server?' },
  draw: (dice) => (dice.random() < 0.25 ? { server: dice.server(0.4) } : {}),
  canBegin: (world) => world.ids.length < MOST_SERVERS,
  begin(world, { server: known }) {
    const server = known ?? world.found()
    const text = `the operator asks to add server ${server}`
    world.fault({ kind: 'add-server', peer: server, over: true }, text)
    if (known === undefined) {
      world.boot(server)
      world.run(server)
    }
    world.operator.ask({ add: server })
  },
  endsByItself: true,
  end() {},
  sentence: ({ server }, who) =>
    server === undefined
      ? 'the operator asks to add a new server'
      : `the operator asks to add ${who(server)}`,
}

interface AtServer {
  readonly server: number
}

export const removeServer: FaultKind<AtServer> = {
  drawn: 'apart',
  appliesTo,
  chance: 0.4,
  fields: { server: 'server' },
  draw: (dice) => ({ server: dice.server(0.4) }),
  begin(world, { server }) {
    const text = `the operator asks to remove server ${server}`
    world.fault({ kind: 'remove-server', peer: server, over: true }, text)
    world.operator.ask({ remove: server })
  },
  endsByItself: true,
  end() {},
  sentence: ({ server }, who) => `the operator asks to remove ${who(server)}`,
}

export const transfer: FaultKind<AtServer> = {
  drawn: 'apart',
  appliesTo,
  chance: 0.3,
  fields: { server: 'server' },
  draw: (dice) => ({ server: dice.server(0) }),
  begin(world, { server }) {
    const text = `the operator asks to transfer leadership to server ${server}`
    world.fault({ kind: 'transfer', peer: server, over: true }, text)
    world.operator.handOver(server)
  },
  endsByItself: true,
  end() {},
  sentence: ({ server }, who) =>
    `the operator asks to transfer leadership to ${who(server)}`,
}
