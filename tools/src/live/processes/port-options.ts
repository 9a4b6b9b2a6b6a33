/** The options that choose a cluster's ports: server N listens on the base port plus N. */
import { InvalidArgumentError } from 'commander'
import { UsageError } from '../../base/cli/exit.ts'
import { parseInteger } from '../../base/cli/numbers.ts'
import type { Member } from './members.ts'
import { areFree } from './ports.ts'

export interface PortOptions {
  readonly raftPort?: number
  readonly httpPort?: number
  readonly pagePort?: number
}

export const MAX_PORT = 65_535
const PORT_FLAGS = { raftPort: '--raft-port', httpPort: '--http-port' } as const
const PORT_KINDS = ['raftPort', 'httpPort'] as const

export function parsePort(text: string): number {
  const port = parseInteger(text, 1)
  if (port !== null && port <= MAX_PORT) return port
  throw new InvalidArgumentError(`It must be a port from 1 to ${MAX_PORT}.`)
}

export async function isAvailable(port: number): Promise<boolean> {
  return port <= MAX_PORT && areFree([port])
}

/** @throws UsageError unless the servers, and the page, can have the requested ports. */
export async function checkPorts(
  requested: PortOptions,
  servers: number,
): Promise<void> {
  const owners = new Map<number, string>()
  const claim = async (port: number, flag: string): Promise<void> => {
    const owner = owners.get(port)
    if (owner) throw new UsageError(`${owner} and ${flag} overlap at port ${port}`)
    owners.set(port, flag)
    if (await isAvailable(port)) return
    const problem = port > MAX_PORT ? 'out of range' : 'already in use, or restricted'
    throw new UsageError(`port ${port} is ${problem}; choose another with ${flag}`)
  }
  for (const kind of PORT_KINDS) {
    const base = requested[kind]
    if (base === undefined) continue
    for (let id = 0; id < servers; id += 1) await claim(base + id, PORT_FLAGS[kind])
  }
  if (requested.pagePort) await claim(requested.pagePort, '--page-port')
}

/** A saved cluster's addresses are in its log and can't change. @throws UsageError */
export async function checkSavedPorts(
  members: readonly Member[],
  requested: PortOptions,
  folder: string,
): Promise<void> {
  const clusterLabel = `the cluster in ${folder}`
  const alternative = 'or start a new cluster with another --data'
  for (const kind of PORT_KINDS) {
    const ports = members.map((member) => member[kind])
    if (requested[kind] !== undefined && requested[kind] !== ports[0]) {
      throw new UsageError(
        `${clusterLabel} uses ports ${ports.join(', ')}; omit ${PORT_FLAGS[kind]}, ${alternative}`,
      )
    }
    for (const port of ports) {
      if (await isAvailable(port)) continue
      throw new UsageError(
        `${clusterLabel} needs port ${port}, which is already in use; stop that program, ${alternative}`,
      )
    }
  }
}
