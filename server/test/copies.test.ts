// @module-tag slow
// @module-tag real-time
/** The server runs an edited copy of a part, as it does an exercise, and never ours instead. */
import { spawnSync } from 'node:child_process'
import {
  cpSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { START_SCRIPT } from 'tools/testing'
import { expect, onTestFinished, test } from 'vitest'
import { describeParts } from './support/parts.ts'
import { CliProcess, ProcessCluster, STABLE_LEADER } from './support/process-cluster.ts'

const ROOT = join(import.meta.dirname, '../..')

/** Adds a write, `double`, and a read, `count`. Only kv.ts changes. */
function copyWithOperations(part: string): string {
  const parent = mkdtempSync(join(tmpdir(), 'raft copy '))
  onTestFinished(() => rmSync(parent, { recursive: true }))
  const copy = join(parent, part)
  for (const name of ['src', 'raft.proto', 'package.json'])
    cpSync(join(ROOT, part, name), join(copy, name), { recursive: true })
  symlinkSync(join(ROOT, part, 'node_modules'), join(copy, 'node_modules'), 'junction')
  const file = join(copy, 'src/kv.ts')
  const additions = [
    [/^export const ADDED.*/m, "double: { key: 'string' }, count: { key: 'string' },"],
    [/^export function isRead.*/m, "if (operation.op === 'count') return true"],
    [
      /^ +switch \(operation\.op\) \{/m,
      `case 'count': return { kind: 'counted', keys: this.size }
       case 'double': return this.apply({ ...operation, op: 'append', value: before?.value ?? '' }, index)`,
    ],
  ] as const
  for (const [after, code] of additions) {
    const text = readFileSync(file, 'utf8')
    expect(text).toMatch(after)
    writeFileSync(file, text.replace(after, `$&\n${code}`))
  }
  return copy
}

async function startCopy(copy: string, size: number) {
  const origin = ['--allow-origin', 'http://page.example']
  const cluster = await ProcessCluster.start(size, [...STABLE_LEADER, ...origin], copy)
  onTestFinished(() => cluster.remove())
  const follower = cluster.address(((await cluster.leader()) + 1) % size)
  const post = async (path: string, body: object | string, init: RequestInit = {}) => {
    const text = typeof body === 'string' ? body : JSON.stringify(body)
    const response = await fetch(`http://${follower}${path}`, {
      method: 'POST',
      body: text,
      ...init,
    })
    return (await response.json()) as Record<string, unknown>
  }
  return { cluster, follower, post }
}

const COUNT = { op: 'count', key: 'x' }
const DOUBLE = { op: 'double', key: 'x' }

describeParts(['part4', 'part7'], (part, has) => {
  test('added operations work on a real cluster, through a follower', async () => {
    const copy = copyWithOperations(part)
    const { cluster, follower, post } = await startCopy(copy, 3)
    await post('/kv/x', 'a')
    const { client = 1 } = await post('/sessions', '')
    const numbered = { headers: { 'Idempotency-Key': `${client}:1` } }
    expect(await post('/operations', DOUBLE, numbered)).toMatchObject({ previous: 'a' })
    const retry = await post('/operations', DOUBLE, numbered)
    expect(retry).toMatchObject({ previous: has.sessions ? 'a' : 'aa' })

    const fromPage = {
      headers: { Origin: 'http://page.example' },
      redirect: 'error',
    } as const
    const counted = { kind: 'counted', keys: 1 }
    expect(await post('/operations', COUNT, fromPage)).toEqual(counted)
    await cluster.converged()
    const local = `/operations?consistency=${has.readIndex ? 'follower' : 'stale'}`
    expect(await post(local, COUNT, { redirect: 'error' })).toEqual(counted)

    const print = new CliProcess(
      ['print', 'x', '--server', follower],
      undefined,
      '',
      copy,
    )
    const { output } = await print.ended
    expect(output).toMatch(/^\d+ append x "a"\n\d+ double x\n\d+ double x\n$/)
  })

  test('the copy runs even if its cache cannot be written', async () => {
    const copy = copyWithOperations(part)
    // Permissions wouldn't stop root.
    writeFileSync(join(copy, 'dist'), '')
    const { post } = await startCopy(copy, 1)
    expect(await post('/operations', COUNT)).toEqual({ kind: 'counted', keys: 0 })

    const env = { ...process.env, TMPDIR: join(copy, 'dist') }
    const args = [START_SCRIPT, copy, '--help']
    expect(spawnSync(process.execPath, args, { env, encoding: 'utf8' })).toMatchObject({
      status: 1,
      stdout: '',
      stderr: expect.stringMatching(/^error: cannot write to .*\n$/),
    })
  })

  test('without the launcher, an entry point runs the part that it is named for', () => {
    const args = ['--import', 'tsx', `server/bin/${part}.ts`, '--help']
    const { stdout } = spawnSync(process.execPath, args, { cwd: ROOT, encoding: 'utf8' })
    expect(stdout).toContain(` ${part} serve`)
    expect(stdout.includes('add-server')).toBe(has.membership)
  })
})
