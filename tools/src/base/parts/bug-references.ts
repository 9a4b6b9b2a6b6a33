/**
 * Links to real systems that had a gallery bug. Browsers load this, so avoid Node APIs.
 */

/** The repositories of the issues that the gallery names, as in `etcd, issue 741`. */
const REPOSITORIES: Readonly<Record<string, string>> = {
  etcd: 'etcd-io/etcd',
  Consul: 'hashicorp/consul',
  'eliben/raft': 'eliben/raft',
  openraft: 'databendlabs/openraft',
  TiKV: 'tikv/tikv',
  LogCabin: 'logcabin/logcabin',
  Cockroach: 'cockroachdb/cockroach',
  'sofa-jraft': 'sofastack/sofa-jraft',
  Atomix: 'atomix/atomix',
  Camunda: 'camunda/camunda',
  NuRaft: 'eBay/NuRaft',
  'hashicorp/raft': 'hashicorp/raft',
  Copycat: 'atomix/copycat',
  rafter: 'andrewjstone/rafter',
  'canonical/raft': 'canonical/raft',
  RedisRaft: 'RedisLabs/redisraft',
  cowsql: 'cowsql/raft',
}

/** Sources that are named without an issue. */
const OTHER_SOURCES: Readonly<Record<string, string>> = {
  'Students’ Guide to Raft': 'https://thesquareplanet.com/blog/students-guide-to-raft/',
  'PostgreSQL in 2018': 'https://wiki.postgresql.org/wiki/Fsync_Errors',
  Coyote: 'https://github.com/microsoft/coyote',
  liferaft: 'https://github.com/unshiftio/liferaft',
  RedisRaft: 'https://github.com/RedisLabs/redisraft',
  'eliben/raft, parts 1 and 2': 'https://github.com/eliben/raft',
  'the Go original': 'https://github.com/eliben/raft',
}

/** The URLs of the sources that a bug's `seen` field mentions. */
export function bugReferenceUrls(seen: string): string[] {
  const issues = Object.entries(REPOSITORIES).flatMap(([system, repository]) => {
    const matches = [
      ...seen.matchAll(new RegExp(`${system}, (?:after )?issue (\\d+)`, 'g')),
    ]
    return matches.map(([, issue]) => `https://github.com/${repository}/issues/${issue}`)
  })
  const otherSources = Object.entries(OTHER_SOURCES).filter(([phrase]) =>
    seen.includes(phrase),
  )
  return [...new Set([...issues, ...otherSources.map(([, url]) => url)])]
}
