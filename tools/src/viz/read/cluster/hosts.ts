/** Uses the hosts that wrappers name to identify and name servers. */
import type { ServerLog } from './format-reader.ts'
import { groupBy } from './group-by.ts'
import { serverIds } from './track.ts'

/** A host identifies a server only if no other server ran there. */
export function identifyByHost(logs: readonly ServerLog[]): void {
  const tracksOf = ({ segments }: ServerLog) => segments.flatMap(({ tracks }) => tracks)
  const namedServers = new Set(
    logs
      .flatMap(tracksOf)
      .flatMap(({ server, serverName }) => (serverName ? server : [])),
  )
  const logsWithHost = logs.filter(
    ({ host, segments }) =>
      host && !/^localhost\b/.test(host) && segments[0]?.test === undefined,
  )
  for (const hostLogs of groupBy(
    logsWithHost,
    ({ host, format }) => `${format.name} ${host}`,
  ).values()) {
    const [{ host, segments }] = hostLogs.sort(
      (a, b) => a.order.start - b.order.start,
    ) as [ServerLog]
    const tracks = hostLogs.flatMap(tracksOf)
    const [server = host ?? '', secondServer] = serverIds(tracks)
    const areConcurrent = hostLogs.some(
      ({ order }, i) => order.start < (hostLogs[i - 1]?.order.end ?? 0),
    )
    if (secondServer !== undefined || areConcurrent) continue
    const isOpaqueId = !segments[0]?.isGeneric && !/^\d{1,6}$/.test(server)
    for (const track of tracks) {
      track.server = server
      if (isOpaqueId && !namedServers.has(server)) track.serverName = host
    }
  }
}
