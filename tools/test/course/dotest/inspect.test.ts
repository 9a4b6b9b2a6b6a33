// @module-tag slow
// @module-tag real-time
/** dotest.sh --inspect-brk, driven through the inspector protocol as a debugger would. */

import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { SourceMap } from 'node:module'
import { type AddressInfo, createServer } from 'node:net'
import { join, relative } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { execa } from 'execa'
import { WebSocket } from 'undici'
import { expect, onTestFinished, test, vi } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { makeExercise } from '../../../src/course/exercise/make.ts'
import { quote } from '../../support/quote.ts'
import { tempExercisesFolder } from '../../support/temp-folder.ts'

interface Message {
  id?: number
  method?: string
  error?: object
  result?: { result?: { value?: unknown }; breakpointId?: string }
  params?: {
    url?: string
    sourceMapURL?: string
    hitBreakpoints?: string[]
    callFrames?: { callFrameId: string; functionName: string }[]
  }
}

function dotest(...args: string[]) {
  const { PATH = '', HOME = '' } = process.env
  const options = { cwd: ROOT, env: { PATH, HOME, CI: '1' }, extendEnv: false }
  const child = execa(join(ROOT, 'dotest.sh'), args, { ...options, reject: false })
  onTestFinished(() => void child.kill())
  return child
}

/** Starts a test, attaches to the address that it prints, and waits for the first pause. */
async function attachDebugger(part: string, name: string) {
  const child = dotest(part, name, '--inspect-brk=0', '--seed', '65')
  const address = await new Promise<string>((resolve, reject) => {
    let output = ''
    child.stderr.on('data', (chunk) => {
      output += chunk
      const [, url] =
        /Debugger listening on (ws:\/\/127\.0\.0\.1:\S+)\n/.exec(output) ?? []
      if (url && output.includes('Waiting for a debugger')) resolve(url)
    })
    child.then(({ stdout }) => reject(new Error(stdout + output)))
  })
  const socket = new WebSocket(address)
  const inbox: Message[] = []
  socket.addEventListener('message', ({ data }) => inbox.push(JSON.parse(data)))
  await once(socket, 'open')
  const waitForMessage = (matches: (message: Message) => boolean) =>
    vi.waitUntil(
      () => {
        const index = inbox.findIndex(matches)
        return index !== -1 && inbox.splice(index, 1)[0]
      },
      { timeout: 60_000, interval: 5 },
    )
  let lastId = 0
  const send = async (method: string, params = {}) => {
    const id = ++lastId
    socket.send(JSON.stringify({ id, method, params }))
    const { result, error } = await waitForMessage((message) => message.id === id)
    expect(error).toBeUndefined()
    return result
  }
  const waitForPause = () => waitForMessage(({ method }) => method === 'Debugger.paused')
  await send('Debugger.enable')
  await send('Runtime.runIfWaitingForDebugger')
  await waitForPause()
  return { child, socket, waitForMessage, send, waitForPause }
}

/** Runs to the first line of a file that contains a text. Returns an evaluator. */
async function runTo(
  client: Awaited<ReturnType<typeof attachDebugger>>,
  file: string,
  text: string,
) {
  const url = pathToFileURL(join(ROOT, file)).href
  const lines = readFileSync(join(ROOT, file), 'utf8').split('\n')
  const line = lines.findIndex((candidate) => candidate.includes(text))
  const script = await client.waitForMessage(({ params }) => params?.url === url)
  const [, base64 = ''] = script.params?.sourceMapURL?.split(',') ?? []
  const payload = JSON.parse(Buffer.from(base64, 'base64').toString())
  // Debuggers find the file on disk by this URL. Chrome shows the embedded source.
  expect(new URL(payload.sources[0], url).href).toBe(url)
  expect(payload.sourcesContent).toEqual([lines.join('\n')])
  const map = new SourceMap(payload)
  const lineNumber = (payload.mappings as string)
    .split(';')
    .findIndex((_, generated) => {
      const entry = map.findEntry(generated, Number.MAX_SAFE_INTEGER)
      return 'originalLine' in entry && entry.originalLine === line
    })
  const breakpoint = await client.send('Debugger.setBreakpointByUrl', {
    url,
    lineNumber,
  })
  await client.send('Debugger.resume')
  const { params } = await client.waitForPause()
  expect(params?.hitBreakpoints).toEqual([breakpoint?.breakpointId])
  await client.send('Debugger.removeBreakpoint', breakpoint)
  const callFrameId = params?.callFrames?.[0]?.callFrameId
  return async (expression: string) => {
    const params = { callFrameId, expression, returnByValue: true }
    return (await client.send('Debugger.evaluateOnCallFrame', params))?.result?.value
  }
}

async function expectToPass(client: Awaited<ReturnType<typeof attachDebugger>>) {
  await client.send('Debugger.resume')
  const { stdout, exitCode } = await client.child
  expect(stdout).toMatch(/^PASS /m)
  expect(exitCode).toBe(0)
}

test('a breakpoint in a part is hit, and the test still passes', async () => {
  const client = await attachDebugger('part1', 'comes back')
  const evaluate = await runTo(
    client,
    'part1/src/raft.ts',
    quote('part1', 'this.currentTerm += 1'),
  )
  expect(await evaluate('[this.role, this.currentTerm]')).toEqual(['Candidate', 0])
  await expectToPass(client)
})

const SHORT_TIMEOUT_TEST = `import { expect, test } from 'vitest'
import { silentLogger, VirtualClock } from 'tools/simulator'
import { ConsensusModule } from '../src/raft.ts'

const index = 1
test('an impatient test', { timeout: 1 }, () => {
  const add = (index: number) => {
    return { index, sum: index + 1 }
  }
  expect(add(index + 1)).toEqual({ index: 2, sum: 3 })
  const clock = new VirtualClock()
  const peers = [{ id: 1, requestVote() {}, appendEntries() {} }]
  const options = { id: 0, peers, clock, random: () => 0, logger: silentLogger }
  const server = new ConsensusModule(options)
  server.start()
  clock.advance(150)
  expect(server.currentTerm).toBe(1)
})
`

function newExercise(): string {
  const folder = join(tempExercisesFolder('debug test '), 'part1')
  makeExercise({ root: ROOT, part: 'part1', folder, stage: 2, force: false })
  return relative(ROOT, folder)
}

test('an exercise has breakpoints, source names and no timeouts', async () => {
  const exercise = newExercise()
  const file = `${exercise}/test/impatient.test.ts`
  writeFileSync(join(ROOT, file), SHORT_TIMEOUT_TEST)
  const client = await attachDebugger(exercise, 'an impatient test')
  const evaluateInTest = await runTo(client, file, 'return { index')
  expect(await evaluateInTest('index')).toBe(2)
  await sleep(10)
  const evaluateInRaft = await runTo(
    client,
    `${exercise}/src/raft.ts`,
    quote('part1', 'this.currentTerm += 1'),
  )
  expect(await evaluateInRaft('[this.role, this.currentTerm]')).toEqual(['Candidate', 0])
  await expectToPass(client)
})

test('stopping dotest.sh during a pause ends the test process', async () => {
  const client = await attachDebugger('part1', 'comes back')
  const disconnected = once(client.socket, 'close')
  client.child.kill()
  await disconnected
  expect((await client.child).exitCode).toBe(143)
})

test('a busy port is an error that says what to do', async () => {
  const server = createServer().listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const { stderr, exitCode } = await dotest(
    'part1',
    'comes back',
    `--inspect-brk=${port}`,
  )
  expect(stderr).toMatch(/^error: .* already in use; .* 0 for any free port$/)
  expect(exitCode).toBe(2)
})

test('a pattern that matches several tests is an error that lists them', async () => {
  const { stderr, exitCode } = await dotest('part1', 'leader', '--inspect-brk=0')
  expect(stderr).toMatch(/^error: --inspect-brk debugs one test; .*\n {2}.*leader/)
  expect(exitCode).toBe(2)
})
