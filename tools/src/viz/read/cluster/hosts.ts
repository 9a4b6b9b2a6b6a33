/** Uses the hosts that wrappers name to identify and name servers. */
import type { ServerLog } from './format-reader.ts'
import { groupBy } from './group-by.ts'
import { serverIds } from './track.ts'

/** A host identifies a server only if no other server ran there. */
export function identifyByHost(logs: readonly ServerLog[]): void {
  const tracksOf = ({ segments }: ServerLog) => segments.flatMap(({ tracks }) => tracks)
  const named = new Set(
    logs
      .flatMap(tracksOf)
      .flatMap(({ server, serverName }) => (serverName ? server : [])),
  )
  const hosted = logs.filter(
    ({ host, segments }) =>
      host && !/^localhost\b/.test(host) && segments[0]?.test === undefined,
  )
  for (const own of groupBy(
    hosted,
    ({ host, format }) => `${format.name} ${host}`,
  ).values()) {
    const [{ host, segments }] = own.sort((a, b) => a.order.start - b.order.start) as [
      ServerLog,
    ]
    const tracks = own.flatMap(tracksOf)
    const [server = host ?? '', another] = serverIds(tracks)
    const areConcurrent = own.some(
      ({ order }, i) => order.start < (own[i - 1]?.order.end ?? 0),
    )
    if (another !== undefined || areConcurrent) continue
    const isOpaque = !segments[0]?.isGeneric && !/^\d{1,6}$/.test(server)
    for (const track of tracks) {
      track.server = server
      if (isOpaque && !named.has(server)) track.serverName = host
    }
  }
}
