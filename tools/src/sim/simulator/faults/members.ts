/**
 * Membership changes and leadership transfers, scheduled like faults so they overlap.
 */
import type { Part } from '../part.ts'
import type { FaultKind, ServerTarget } from './fault.ts'

/** No servers are added beyond this cluster size. */
const MAX_SERVERS = 9

const OPERATOR_REQUEST = {
  drawn: 'apart',
  appliesTo: (part: Part) => part.members !== undefined,
  endsByItself: true,
  end() {},
} as const

interface JoiningServer {
  /**
   * An existing server, possibly a former member with its old disk. Omit for a new one.
   */
  readonly server?: number
}

export const addServer: FaultKind<JoiningServer> = {
  ...OPERATOR_REQUEST,
  chance: 0.4,
  fields: { server: 'server?' },
  draw: (sampler) => (sampler.random() < 0.25 ? { server: sampler.server(0.4) } : {}),
  canBegin: (simulation) => simulation.ids.length < MAX_SERVERS,
  begin(simulation, { server: existingId }) {
    const server = existingId ?? simulation.found()
    const text = `the operator asks to add server ${server}`
    simulation.fault({ kind: 'add-server', peer: server, over: true }, text)
    if (existingId === undefined) {
      simulation.boot(server)
      simulation.run(server)
    }
    simulation.operator.requestChange({ add: server })
  },
  sentence: ({ server }, serverName) =>
    server === undefined
      ? 'the operator asks to add a new server'
      : `the operator asks to add ${serverName(server)}`,
}

export const removeServer: FaultKind<ServerTarget> = {
  ...OPERATOR_REQUEST,
  chance: 0.4,
  fields: { server: 'server' },
  draw: (sampler) => ({ server: sampler.server(0.4) }),
  begin(simulation, { server }) {
    const text = `the operator asks to remove server ${server}`
    simulation.fault({ kind: 'remove-server', peer: server, over: true }, text)
    simulation.operator.requestChange({ remove: server })
  },
  sentence: ({ server }, serverName) =>
    `the operator asks to remove ${serverName(server)}`,
}

export const transfer: FaultKind<ServerTarget> = {
  ...OPERATOR_REQUEST,
  chance: 0.3,
  fields: { server: 'server' },
  draw: (sampler) => ({ server: sampler.server(0) }),
  begin(simulation, { server }) {
    const text = `the operator asks to transfer leadership to server ${server}`
    simulation.fault({ kind: 'transfer', peer: server, over: true }, text)
    simulation.operator.transferLeadership(server)
  },
  sentence: ({ server }, serverName) =>
    `the operator asks to transfer leadership to ${serverName(server)}`,
}
