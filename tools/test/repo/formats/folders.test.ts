// @module-tag real-time
/**
 * Which parts can open which data directories. The samples date from December 22, 2026.
 */

import fs, { cpSync, readFileSync, rmSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { pino } from 'pino'
import { expect, test, vi } from 'vitest'
import { createDataDirectory } from '../../../../server/src/folder.ts'
import { ROOT } from '../../../src/base/cli/root.ts'
import { listFolder } from '../../../src/base/parts/files.ts'
import { freePorts } from '../../../src/live/processes/ports.ts'
import { runHere } from '../../support/run-here.ts'
import { startPartServer } from '../../support/start-part.ts'
import { tempFolder } from '../../support/temp-folder.ts'

const SAMPLES_DIR = join(import.meta.dirname, 'folders')

/** For each writer, the parts that can open its directory. The others must reject it. */
const COMPATIBLE_PARTS: Record<string, readonly string[]> = {
  part4: ['part4'],
  part5: ['part5', 'part6', 'part7'],
  part6: ['part6', 'part7'],
  part7: ['part7'],
}
const combinations = Object.keys(COMPATIBLE_PARTS).flatMap((writer) =>
  Object.keys(COMPATIBLE_PARTS).map((part) => [writer, part] as const),
)

const copySample = (writer: string) => {
  const folder = tempFolder()
  cpSync(join(SAMPLES_DIR, writer), folder, { recursive: true })
  rmSync(join(folder, 'list.txt'))
  return folder
}

async function startPart(part: string, folder: string, joinAddresses: string[] = []) {
  const [raft, http] = await freePorts(2)
  const id = joinAddresses.length
  const self = { id, raft: `127.0.0.1:${raft}`, http: `127.0.0.1:${http}` }
  const server = await startPartServer(part, {
    id,
    own: self,
    folder,
    join: joinAddresses,
    members: joinAddresses.length === 0 ? [self] : [],
    logger: pino({ level: 'silent' }),
    timeoutMs: 5_000,
    allowOrigins: [],
    maxConnections: 10,
    insecure: false,
    lease: false,
  })
  return { server, address: self.http }
}

const readContents = (folder: string) =>
  listFolder(folder).map((name) => [name, readFileSync(join(folder, name), 'latin1')])

test.each(combinations)(
  'given a directory from %s, %s loads all of it or changes nothing',
  { tags: 'slow' },
  async (writer, part) => {
    const folder = copySample(writer)
    const before = readContents(folder)
    if (!COMPATIBLE_PARTS[writer]?.includes(part)) {
      const partNumber = writer.slice('part'.length)
      await expect(startPart(part, folder)).rejects.toThrow(
        `was written by part ${partNumber}, `,
      )
      expect(readContents(folder)).toEqual(before)
      return
    }
    // The second start checks that the part can also read what it wrote.
    for (let incarnation = 1; incarnation <= 2; incarnation += 1) {
      const { server, address } = await startPart(part, folder)
      const list = await vi.waitFor(
        async () => {
          const response = await fetch(`http://${address}/kv`)
          expect(response.status).toBe(200)
          return response.text()
        },
        { timeout: 20_000 },
      )
      await server.stop()
      const pairs = list
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line))
      const lines = pairs.map(({ key, value }) => `${key}\t${value}\n`)
      expect(lines.join('')).toBe(
        readFileSync(join(SAMPLES_DIR, writer, 'list.txt'), 'utf8'),
      )
    }
  },
)

test('a part 6 snapshot can bootstrap a server that joins part 7', {
  tags: 'slow',
}, async () => {
  const first = await startPart('part7', copySample('part6'))
  const second = await startPart('part7', tempFolder(), [first.address])
  await second.server.join()
  const response = await fetch(`http://${second.address}/kv/list?consistency=stale`)
  expect(await response.text()).toBe('a,b')
  await second.server.stop()
  await first.server.stop()
})

test('a backup from part 6 or 7 restores to a new cluster', {
  tags: 'slow',
}, async () => {
  for (const writer of ['part6', 'part7']) {
    const file = join(SAMPLES_DIR, writer, 'raft.log.snapshot-18')
    const folder = join(tempFolder(), 'data')
    const args = ['restore', file, '--id', '0', '--data', folder]
    const { exitCode, stdout } = await runHere('server/bin/part7.ts', ...args)
    expect({ exitCode, stdout }).toEqual({
      exitCode: 0,
      stdout: expect.stringContaining('at entry 18'),
    })
  }
})

test('earlier parts reject a directory that part 7 has just created', {
  tags: 'slow',
}, async () => {
  const folder = tempFolder()
  const { server } = await startPart('part7', folder)
  await server.stop()
  const before = readContents(folder)
  for (const part of ['part4', 'part5', 'part6']) {
    await expect(startPart(part, folder)).rejects.toThrow('was written by part 7, ')
  }
  expect(readContents(folder)).toEqual(before)
})

test.each(Object.keys(COMPATIBLE_PARTS))(
  '%s fsyncs the parents of a new data directory',
  async (part) => {
    const { platform } = await import(join(ROOT, part, 'src/api.ts'))
    const { openSync, fsyncSync } = fs
    const pathsByFd = new Map()
    const synced = new Set()
    Object.assign(fs, {
      openSync: (file: string, flags: string) => {
        const fd = openSync(file, flags)
        pathsByFd.set(fd, file)
        return fd
      },
      fsyncSync: (fd: number) => synced.add(pathsByFd.get(fd)),
    })
    syncBuiltinESMExports()
    const parent = tempFolder()
    try {
      createDataDirectory(platform, join(parent, 'data/0'))
    } finally {
      Object.assign(fs, { openSync, fsyncSync })
      syncBuiltinESMExports()
    }
    expect(synced).toEqual(new Set([parent, join(parent, 'data')]))
    expect(listFolder(join(parent, 'data'))).toEqual(['0'])
    // An impossible path fails immediately.
    expect(() => createDataDirectory(platform, '/dev/null/data')).toThrow(/ENOTDIR/)
  },
)
