// @module-tag slow
// @module-tag real-time
/** A requested snapshot fails because the disk rejects the write. */
import { rmSync } from 'node:fs'
import { request } from 'undici'
import { expect, onTestFinished, test } from 'vitest'
import { ProcessCluster } from '../support/process-cluster.ts'

/** Generous enough for a busy machine. */
const TIMEOUT_MS = 120_000

test(
  'a server that cannot write a requested snapshot reports the error and exits',
  async () => {
    const cluster = await ProcessCluster.start(1)
    onTestFinished(() => cluster.remove())
    const url = (path: string) => `http://${cluster.address(0)}${path}`
    const put = await request(url('/kv/x'), { method: 'PUT', body: '1' })
    expect(put.statusCode).toBe(200)
    rmSync(cluster.dataDir(0), { recursive: true })

    const { statusCode, body } = await request(url('/snapshot'), { method: 'POST' })
    expect(statusCode).toBe(500)
    expect(await body.json()).toEqual({ error: expect.stringContaining('cannot write') })
    const { code, errors } = await cluster.program(0).ended
    expect(code).toBe(1)
    expect(errors).toMatch(/cannot write .*raft\.log: ENOENT/)
    expect(errors).not.toContain('    at ')
  },
  TIMEOUT_MS,
)
