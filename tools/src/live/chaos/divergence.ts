/** Compares the servers of a cluster whose clients have stopped. */
import { isDeepStrictEqual } from 'node:util'
import type { Cluster } from '../processes/cluster.ts'

export interface Divergence {
  readonly problem: string
  /** Set if the problem is a safety violation, which a slow machine can't cause. */
  readonly invariant?: 'Equal States' | undefined
}

/** @returns null if every running server is a member and has the same data. */
export async function findDivergence(cluster: Cluster): Promise<Divergence | null> {
  const { ids } = cluster
  const stores = await Promise.all(
    ids.map(async (id) => {
      const applied = (await cluster.status(id))?.lastApplied
      const data = applied === undefined ? null : await cluster.admin.dumpStore(id)
      return { id, applied, data }
    }),
  )
  const responses = stores.filter(({ data }) => data !== null)
  let problem: string | undefined
  for (const a of responses) {
    for (const b of responses.filter(({ data }) => data !== a.data)) {
      const servers = `servers ${a.id} and ${b.id}`
      if (a.applied === b.applied) {
        problem = `${servers} have different data after entry ${a.applied}`
        return { problem, invariant: 'Equal States' }
      }
      problem ??= `${servers} have applied up to entries ${a.applied} and ${b.applied}`
    }
  }
  const members = await cluster.admin.members()
  if (members === null) return { problem: 'there is no leader' }
  if (!isDeepStrictEqual(new Set(members), new Set(ids))) {
    return {
      problem: `the members are ${members.join(', ')}, but servers ${ids.join(', ')} are running`,
    }
  }
  const silent = stores.find(({ data }) => data === null)
  if (silent) return { problem: `server ${silent.id} is not responding` }
  return problem ? { problem } : null
}
