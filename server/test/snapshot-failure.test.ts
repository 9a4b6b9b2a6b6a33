// @module-tag slow
// @module-tag real-time
/** A requested snapshot fails because the disk rejects the write. */

import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { request } from 'undici'
import { expect, onTestFinished, test } from 'vitest'
import { describeParts } from './support/parts.ts'
import { ProcessCluster } from './support/process-cluster.ts'

describeParts(
  ['part7'],
  (part) => {
    test('a server that cannot write a requested snapshot reports the error and exits', async () => {
      const cluster = await ProcessCluster.start(1, [], part)
      onTestFinished(() => cluster.remove())
      const url = (path: string) => `http://${cluster.address(0)}${path}`
      const put = await request(url('/kv/x'), { method: 'PUT', body: '1' })
      expect(put.statusCode).toBe(200)
      // A snapshot starts a new log file, under this name.
      mkdirSync(join(cluster.dataDir(0), 'raft.log.1.new'))

      const { statusCode, body } = await request(url('/snapshot'), { method: 'POST' })
      expect(statusCode).toBe(500)
      expect(await body.json()).toEqual({
        error: expect.stringContaining('cannot write'),
      })
      const { code, errors } = await cluster.program(0).ended
      expect(code).toBe(1)
      expect(errors).toMatch(/cannot write .*raft\.log: EISDIR/)
      expect(errors).not.toContain('    at ')
    })
  },
  ['part6', 'part7'],
)
