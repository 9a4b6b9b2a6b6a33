import { join } from 'node:path'
import { freePorts } from '../../../src/live/processes/ports.ts'
import { tempFolder } from '../../support/temp-folder.ts'

/** Addresses and directories for a cluster, and for one more server. */
export async function planCluster(size: number) {
  const directory = tempFolder()
  const ports = await freePorts(2 * size + 2)
  const list = (ids: number[]) =>
    ids.map((id) => `${id}=127.0.0.1:${ports[2 * id]}/${ports[2 * id + 1]}`).join()
  const ids = Array.from({ length: size }, (_, id) => id)
  return {
    directory,
    ids,
    http: (id: number) => `127.0.0.1:${ports[2 * id + 1]}`,
    options: (id: number, members = ids) => ({
      id,
      cluster: list(members),
      data: join(directory, `${id}`),
    }),
  }
}
