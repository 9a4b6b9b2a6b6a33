/** Downloads a backup: a snapshot file, which restore.ts can start a cluster from. */
import { randomBytes } from 'node:crypto'
import { createWriteStream, existsSync, renameSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { pipeline } from 'node:stream/promises'
import { NotDone } from '../../../../part7/src/client.ts'
import { syncParentDirectory } from '../../../../part7/src/storage/snapshot-file.ts'
import { UsageError } from '../../errors.ts'
import type { HttpTransport } from '../../http/transport.ts'
import { parseJson } from '../http/admin.ts'
import { openBackup } from './restore.ts'

/**
 * Writes a backup that contains every write acknowledged before the request.
 *
 * @param server the server to download from, as host:port.
 * @param onResponse called when the server has written its snapshot and starts to send.
 * @returns the index of the last entry in the backup.
 * @throws NotDone @throws UsageError if the file already exists.
 */
export async function backUp(
  file: string,
  server: string,
  transport: HttpTransport,
  signal: AbortSignal,
  stallTimeoutMs?: number,
  onResponse?: () => void,
): Promise<number> {
  if (existsSync(file))
    throw new UsageError(`${file} already exists; choose another name`)
  const tempFile = `${file}.${randomBytes(4).toString('hex')}.new`
  try {
    const request = { method: 'GET', path: '/snapshot', stallTimeoutMs } as const
    const { statusCode, body } = await transport.request(server, request, signal)
    onResponse?.()
    if (statusCode !== 200) {
      const text = await body.text()
      const reason = parseJson(text)?.error ?? text
      throw new NotDone(`${server} responded with ${statusCode}: ${reason}`)
    }
    await pipeline(body, createWriteStream(tempFile, { mode: 0o600, flush: true }))
    const backup = openBackup(tempFile)
    backup.close()
    renameSync(tempFile, file)
    syncParentDirectory(file)
    return backup.last.index
  } catch (error) {
    await rm(tempFile, { force: true })
    if (error instanceof NotDone) throw error
    throw new NotDone(`backup from ${server} failed: ${(error as Error).message}`)
  }
}
