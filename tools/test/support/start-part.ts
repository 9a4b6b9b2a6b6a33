import { join } from 'node:path'
import { ROOT } from '../../src/base/cli/root.ts'

/** Starts a part's server in this process. */
export async function startPartServer(part: string, options: object) {
  const api = await import(join(ROOT, part, 'src/api.ts'))
  const load = (file: string) => import(join(ROOT, 'server/src', file))
  return api.HAS.membership
    ? (await load('part7/node/serve.ts')).startServer(options)
    : (await load('fixed/serve.ts')).startServer(api, options)
}
