// @module-tag slow
// @module-tag real-time
/** `npm run cluster`: access control, input validation and cleanup. */
import { existsSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { execa } from 'execa'
import { request } from 'undici'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { SavedRun } from '../../../src/live/cluster/page-data.ts'
import { runHere } from '../../support/run-here.ts'
import { tempFolder } from '../../support/temp-folder.ts'
import { isProcessRunning, startClusterCommand } from './command.ts'

/** Long enough for processes to start and exit on a busy machine. */
const LONG_WAIT = { timeout: 60_000 }
vi.setConfig({ testTimeout: 240_000 })

async function save(page: string): Promise<SavedRun> {
  return (
    await request(`${page}save`, { method: 'POST' })
  ).body.json() as Promise<SavedRun>
}

test("accepts only valid requests, from the page's origin and with its token", async () => {
  const { ready } = await startClusterCommand('--servers', '1')
  const { page } = ready
  await expectInvalidRequestsRejected(page)
  const { origin, port } = new URL(page)
  const postStatus = async (address: string, headers: Record<string, string> = {}) => {
    const body = JSON.stringify({ act: 'kill', server: 0 })
    const options = { method: 'POST', headers, body } as const
    return (await request(`${address}act`, options)).statusCode
  }
  expect(await postStatus(`${origin}/`)).toBe(404)
  expect(await postStatus(`${origin}/${'a'.repeat(32)}/`)).toBe(404)
  expect(await postStatus(page, { origin: 'http://localhost:3000' })).toBe(403)
  expect(await postStatus(page, { origin: 'null' })).toBe(403)
  expect(await postStatus(page, { host: `evil.example:${port}` })).toBe(403)
  // None of those requests killed the server, but this one does.
  expect(ready.servers.every(({ pid }) => isProcessRunning(pid))).toBe(true)
  expect(await postStatus(page, { origin })).toBe(200)
  await expect
    .poll(() => ready.servers.some(({ pid }) => isProcessRunning(pid)), LONG_WAIT)
    .toBe(false)
})

async function expectInvalidRequestsRejected(page: string): Promise<void> {
  const send = async (path: string, body: string) => {
    const response = await request(page + path, { method: 'POST', body })
    return [response.statusCode, await response.body.json()]
  }
  const unknownAction = [400, { error: 'unknown action' }]
  expect(await send('act', 'no JSON')).toEqual(unknownAction)
  expect(await send('act', '{"act":"kill","server":-1}')).toEqual(unknownAction)
  expect(await send('act', '{"act":"kill","server":9}')).toEqual([
    409,
    { error: 'unknown server' },
  ])
  expect(await send('ask', '{"op":"drop"}')).toEqual([
    400,
    { error: 'invalid operation' },
  ])
  const noKey = { op: 'put', key: '', value: '', server: null }
  expect(await send('ask', JSON.stringify(noKey))).toMatchObject([
    200,
    { outcome: 'not done' },
  ])
}

test('Ctrl-C exits with 0, and removes the data but no file that it named', async () => {
  const { command, events, ready } = await startClusterCommand('--servers', '2')
  // There is nothing to save until the first event arrives.
  await expect.poll(() => save(ready.page), LONG_WAIT).toHaveProperty('folder')
  const saves = await Promise.all([save(ready.page), save(ready.page)])
  expect(saves[0].path).not.toBe(saves[1].path)
  const [crashing, running] = ready.servers.map(({ pid }) => pid) as [number, number]
  const { stdout } = await execa('ps', ['-ww', '-o', 'args=', '-p', String(running)])
  const dataDir = /--data (.*server-1)/.exec(stdout)?.[1] as string
  expect(existsSync(dataDir)).toBe(true)
  process.kill(crashing, 'SIGKILL')
  const { log } = await vi.waitUntil(
    () => events.find(({ event }) => event === 'death'),
    LONG_WAIT,
  )
  onTestFinished(() => rmSync(log as string))
  command.kill('SIGINT')
  expect((await command).exitCode).toBe(0)
  expect(existsSync(dirname(dataDir))).toBe(false)
  const kept = [
    log as string,
    ...saves.map(({ path, timeline }) => join(path, timeline)),
  ]
  expect(kept.filter((file) => !existsSync(file))).toEqual([])
  await expect.poll(() => isProcessRunning(running), LONG_WAIT).toBe(false)
})

test('kill -9 ends even a paused server, but --data keeps the store and saved runs', async () => {
  const folder = tempFolder()
  const args = ['--servers', '2', '--part', 'part4', '--data', folder]
  const { command, ready } = await startClusterCommand(...args)
  expect(ready.part).toBe('part4')
  expect(ready.servers).toHaveLength(2)
  const keyUrl = (address = '') => `http://${address}/kv/color`
  const putOptions = { method: 'PUT', body: 'blue' } as const
  const put = async () => {
    const requests = ready.servers.map(({ address }) =>
      request(keyUrl(address), putOptions),
    )
    return (await Promise.allSettled(requests)).some(
      (response) => response.status === 'fulfilled' && response.value.statusCode === 200,
    )
  }
  await expect.poll(put, LONG_WAIT).toBe(true)
  expect(await save(ready.page)).toMatchObject({ folder: 'saved-1' })
  const pause = {
    method: 'POST',
    body: JSON.stringify({ act: 'stop', server: 1 }),
  } as const
  expect((await request(`${ready.page}act`, pause)).statusCode).toBe(200)
  command.kill('SIGKILL')
  await command
  await expect
    .poll(() => ready.servers.some(({ pid }) => isProcessRunning(pid)), LONG_WAIT)
    .toBe(false)

  const restarted = await startClusterCommand(...args)
  const operation = { op: 'get', key: 'color', server: null }
  const get = async () => {
    const options = { method: 'POST', body: JSON.stringify(operation) } as const
    const { body } = await request(`${restarted.ready.page}ask`, options)
    return ((await body.json()) as { text: string }).text
  }
  await expect.poll(get, LONG_WAIT).toContain('"blue"')
  expect(await save(restarted.ready.page)).toMatchObject({ folder: 'saved-2' })
})

test('membership changes survive a restart with the same --data', async () => {
  const folder = tempFolder()
  const { command, ready, events } = await startClusterCommand(
    '--servers=2',
    '--data',
    folder,
  )
  const act = async (body: object) => {
    const options = { method: 'POST', body: JSON.stringify(body) } as const
    return (await request(`${ready.page}act`, options)).statusCode
  }
  const membersEvent = (members: readonly number[]) =>
    expect.objectContaining({ event: 'members', members })
  expect(await act({ act: 'add' })).toBe(200)
  expect(events).toContainEqual(expect.objectContaining({ event: 'added', server: 2 }))
  await expect.poll(() => events, LONG_WAIT).toContainEqual(membersEvent([0, 1, 2]))
  await expect.poll(() => act({ act: 'remove', server: 0 }), LONG_WAIT).toBe(200)
  const exitMessage = 'server 0 was removed and has exited (exit code 0)'
  const exitEvent = expect.objectContaining({ text: exitMessage })
  await expect.poll(() => events, LONG_WAIT).toContainEqual(exitEvent)
  expect(isProcessRunning(ready.servers[0]?.pid as number)).toBe(false)
  expect(await act({ act: 'remove', server: 0 })).toBe(409)
  command.kill('SIGKILL')
  await command

  const restarted = await startClusterCommand('--data', folder)
  await expect
    .poll(() => restarted.events, LONG_WAIT)
    .toContainEqual(membersEvent([1, 2]))
  expect(restarted.ready.servers.map(({ id }) => id)).toEqual([1, 2])
})

test('--chaos injects faults until Ctrl-C', async () => {
  const { command, events, ready } = await startClusterCommand('--chaos')
  const faultCount = () => events.filter(({ event }) => event === 'fault').length
  await expect.poll(faultCount, LONG_WAIT).toBeGreaterThan(2)
  expect(events).toContainEqual(expect.objectContaining({ event: 'chaos', isOn: true }))
  // A fixed name could be a user's key, or one that an earlier run left behind.
  const storedKeys = async () => {
    const reads = ready.servers.map(async ({ address }) => {
      const signal = AbortSignal.timeout(1000)
      return (await fetch(`http://${address}/kv?consistency=stale`, { signal })).text()
    })
    const text = await Promise.any(reads).catch(() => '')
    return text.match(/(?<="key":")[^"]+/g) ?? []
  }
  const keys = await vi.waitUntil(async () => {
    const keys = await storedKeys()
    return keys.length > 0 && keys
  }, LONG_WAIT)
  for (const key of keys) expect(key).toMatch(/^chaos-[0-9a-f]{8}-/)
  command.kill('SIGINT')
  expect((await command).exitCode).toBe(0)
  await expect
    .poll(() => ready.servers.some(({ pid }) => isProcessRunning(pid)), LONG_WAIT)
    .toBe(false)
})

test.each([
  [['--part', 'part3'], 'part3 has no service to run; these parts have one: part4'],
  [['--servers', '10'], 'at most 9 servers are supported'],
])('%j fails with a one-line error', async (args, message) => {
  const { exitCode, stderr } = await runHere('tools/src/live/cluster/cli.ts', ...args)
  expect(exitCode).toBe(2)
  expect(stderr).toContain(message)
  expect(stderr.trimEnd().split('\n')).toHaveLength(1)
})
