/**
 * Which parts can open which data directories. The samples date from December 22, 2026.
 */
import fs, { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pino } from 'pino'
import { afterAll, expect, test, vi } from 'vitest'
import { ROOT } from '../../src/cli/root.ts'
import { freePorts } from '../../src/processes/ports.ts'
import { runHere } from '../run-here.ts'

const SAMPLES = join(import.meta.dirname, 'folders')
const copies = mkdtempSync(join(tmpdir(), 'raft-formats-'))
afterAll(() => rmSync(copies, { recursive: true }))

/** For each writer, the parts that can open its directory. The others must reject it. */
const GO_ON: Record<string, readonly string[]> = {
  part4: ['part4'],
  part5: ['part5', 'part6', 'part7'],
  part6: ['part6', 'part7'],
  part7: ['part7'],
}
const cells = Object.keys(GO_ON).flatMap((writer) =>
  Object.keys(GO_ON).map((part) => [writer, part] as const),
)

const copyOf = (writer: string) => {
  const folder = mkdtempSync(join(copies, `${writer}-`))
  cpSync(join(SAMPLES, writer), folder, { recursive: true })
  rmSync(join(folder, 'list.txt'))
  return folder
}

async function start(part: string, folder: string, joins: string[] = []) {
  const { startServer } = await import(join(ROOT, part, 'src/operation/serve.ts'))
  const [raft, http] = await freePorts(2)
  const id = joins.length
  const own = { id, raft: `127.0.0.1:${raft}`, http: `127.0.0.1:${http}` }
  const server = await startServer({
    ...{ id, own, folder, join: joins, members: joins.length === 0 ? [own] : [] },
    logger: pino({ level: 'silent' }),
    ...{ timeoutMs: 5_000, allowOrigins: [], maxConnections: 10, insecure: false },
    lease: false,
  })
  return { server, address: own.http }
}

const contentOf = (folder: string) =>
  readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), 'latin1')])

test.each(cells)(
  'given a directory from %s, %s loads all of it or changes nothing',
  async (writer, part) => {
    const folder = copyOf(writer)
    const before = contentOf(folder)
    if (!GO_ON[writer]?.includes(part)) {
      const number = writer.slice('part'.length)
      await expect(start(part, folder)).rejects.toThrow(
        `was written by part ${number}, `,
      )
      expect(contentOf(folder)).toEqual(before)
      return
    }
    // The second start checks that the part can also read what it wrote.
    for (let life = 1; life <= 2; life += 1) {
      const { server, address } = await start(part, folder)
      const list = await vi.waitFor(
        async () => {
          const answer = await fetch(`http://${address}/kv`)
          expect(answer.status).toBe(200)
          return answer.text()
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
        readFileSync(join(SAMPLES, writer, 'list.txt'), 'utf8'),
      )
    }
  },
)

test('a part 6 snapshot can bootstrap a server that joins part 7', async () => {
  const first = await start('part7', copyOf('part6'))
  const second = await start('part7', mkdtempSync(join(copies, 'new-')), [first.address])
  await second.server.join()
  const answer = await fetch(`http://${second.address}/kv/list?consistency=stale`)
  expect(await answer.text()).toBe('a,b')
  await second.server.stop()
  await first.server.stop()
})

test('a backup from part 6 or 7 restores to a new cluster', async () => {
  for (const writer of ['part6', 'part7']) {
    const file = join(SAMPLES, writer, 'raft.log.snapshot-18')
    const folder = join(mkdtempSync(join(copies, 'new-')), 'data')
    const args = ['restore', file, '--id', '0', '--data', folder]
    const { exitCode, stdout } = await runHere('part7/src/operation/main.ts', ...args)
    expect({ exitCode, stdout }).toEqual({
      exitCode: 0,
      stdout: expect.stringContaining('at entry 18'),
    })
  }
})

test('earlier parts reject a directory that part 7 has just created', async () => {
  const folder = mkdtempSync(join(copies, 'new-'))
  const { server } = await start('part7', folder)
  await server.stop()
  const before = contentOf(folder)
  for (const part of ['part4', 'part5', 'part6']) {
    await expect(start(part, folder)).rejects.toThrow('was written by part 7, ')
  }
  expect(contentOf(folder)).toEqual(before)
})

test.each(Object.keys(GO_ON))(
  '%s fsyncs the parents of a new data directory',
  async (part) => {
    const { makeFolder } = await import(join(ROOT, part, 'src/operation/folder.ts'))
    const { openSync, fsyncSync } = fs
    const names = new Map()
    const synced = new Set()
    Object.assign(fs, {
      openSync: (file: string, flags: string) => {
        const fd = openSync(file, flags)
        names.set(fd, file)
        return fd
      },
      fsyncSync: (fd: number) => synced.add(names.get(fd)),
    })
    syncBuiltinESMExports()
    const above = mkdtempSync(join(copies, 'above-'))
    try {
      makeFolder(join(above, 'data/0'))
    } finally {
      Object.assign(fs, { openSync, fsyncSync })
      syncBuiltinESMExports()
    }
    expect(synced).toEqual(new Set([above, join(above, 'data')]))
    expect(readdirSync(join(above, 'data'))).toEqual(['0'])
    // An impossible path fails immediately.
    expect(() => makeFolder('/dev/null/data')).toThrow(/ENOTDIR/)
  },
)
