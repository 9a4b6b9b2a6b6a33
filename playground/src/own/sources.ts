import type { SourceFiles } from './protocol.ts'

/** Every file that a part needs to run in the simulator, loaded on demand. */
const SOURCE_LOADERS = import.meta.glob(
  [
    '../../../part+([0-9])/src/**/{raft,storage,kv,service,reads,sessions,session-*,client,client-session,hedger}.ts',
    '../../../part+([0-9])/src/**/{storage-*,snapshots,snapshot-file,refusals,ordered-map,changes,configuration,handover}.ts',
    '../../../part+([0-9])/test/lab.ts',
    '../../../part+([0-9])/test/support/{client,executions,recorder,specifications}.ts',
  ],
  { query: '?raw', import: 'default' },
) as Record<string, () => Promise<string>>

/** A part's source files, keyed by repository path. */
export async function loadSources(part: number): Promise<SourceFiles> {
  const loaders = Object.entries(SOURCE_LOADERS).filter(([path]) =>
    path.includes(`/part${part}/`),
  )
  const rows = loaders.map(async ([path, load]) => {
    return [path.replaceAll('../', ''), await load()] as const
  })
  return Object.fromEntries(await Promise.all(rows))
}
