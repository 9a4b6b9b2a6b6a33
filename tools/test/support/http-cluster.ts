import { join } from 'node:path'
import { pino } from 'pino'
import { onTestFinished, vi } from 'vitest'
import { freePorts } from '../../src/live/processes/ports.ts'
import { startPartServer } from './start-part.ts'
import { tempFolder } from './temp-folder.ts'

/** Runs a cluster for one test. @returns the leader's address and a follower's. */
export async function startHttpCluster(
  part: string,
  size: number,
  options: object = {},
) {
  const folder = tempFolder()
  const ports = await freePorts(2 * size)
  const members = Array.from({ length: size }, (_, id) => ({
    id,
    raft: `127.0.0.1:${ports[2 * id]}`,
    http: `127.0.0.1:${ports[2 * id + 1]}`,
  }))
  for (const { id } of members) {
    const server = await startPartServer(part, {
      id,
      members,
      join: [],
      folder: join(folder, `${id}`),
      timeoutMs: 5_000,
      allowOrigins: [],
      maxConnections: 10,
      insecure: false,
      lease: false,
      logger: pino({ level: 'silent' }),
      ...options,
    })
    onTestFinished(() => server.stop())
  }
  return vi.waitFor(
    async () => {
      const statuses = await Promise.all(
        members.map(async ({ http }) => {
          const response = await fetch(`http://${http}/status`)
          const { role, leader } = (await response.json()) as Record<string, unknown>
          return { http, role, leader }
        }),
      )
      const leader = statuses.find(({ role }) => role === 'Leader')
      if (!leader || statuses.some((status) => status.leader === null))
        throw new Error('no leader yet')
      return {
        leader: leader.http,
        follower: statuses.find((status) => status !== leader)?.http,
      }
    },
    { timeout: 60_000 },
  )
}
