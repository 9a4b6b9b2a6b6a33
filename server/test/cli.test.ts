// @module-tag slow
// @module-tag real-time
/** The CLI's output and exit codes. */

import { mkdirSync, readFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { request } from 'undici'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { FileStorage } from '../../part7/src/storage.ts'
import { startFakeServer } from './support/fake-server.ts'
import { describeParts } from './support/parts.ts'
import {
  CliProcess,
  eventually,
  ProcessCluster,
  runPart,
  STABLE_LEADER,
} from './support/process-cluster.ts'

const LONG_TIMEOUT = ['--timeout', '30']

/** Controls whether in-process commands believe they're printing to a terminal. */
function setTerminal(isTTY: boolean): void {
  for (const stream of [process.stdout, process.stderr]) {
    const wasTTY = stream.isTTY
    stream.isTTY = isTTY
    onTestFinished(() => {
      stream.isTTY = wasTTY
    })
  }
}

describeParts(['part7'], (part, has) => {
  const run = (...args: readonly string[]) => runPart(part, args)
  const spawn = (args: readonly string[], fileLimitKiB?: number, redirects = '') =>
    new CliProcess(args, fileLimitKiB, redirects, part)
  let cluster: ProcessCluster

  beforeAll(async () => {
    cluster = await ProcessCluster.start(3, [...STABLE_LEADER, '--print'], part)
  })

  afterAll(() => cluster.remove())

  /** Runs a command against the current leader. */
  async function runOnLeader(...args: readonly string[]) {
    return run(...args, ...(await cluster.leaderOptions()))
  }

  async function followerAddress(): Promise<string> {
    const leader = await cluster.leader()
    return cluster.address((leader + 1) % 3)
  }

  test('put, get, append and delete exit with 0 and print their results', async () => {
    expect(await runOnLeader('put', 'x', 'a')).toMatchObject({
      code: 0,
      output: expect.stringMatching(/^version \d+, previous: nothing\n$/),
      errors: '',
    })
    const append = await runOnLeader('append', 'x', 'b', '--json')
    expect(append.code).toBe(0)
    const { version, ...rest } = JSON.parse(append.output)
    expect(rest).toEqual({ key: 'x', held: true, previous: 'a' })
    expect(await runOnLeader('get', 'x')).toMatchObject({ code: 0, output: 'ab\n' })
    expect(await runOnLeader('get', 'x', '--raw')).toMatchObject({
      code: 0,
      output: 'ab',
    })
    const get = await runOnLeader('get', 'x', '--json')
    expect(JSON.parse(get.output)).toEqual({ key: 'x', value: 'ab', version })
    expect(await runOnLeader('delete', 'x')).toMatchObject({
      code: 0,
      output: expect.stringContaining('previous: "ab"'),
    })
  })

  test('a missing key or a failed condition exits with 1 (not done)', async () => {
    const absent = 'not done: key not found: none\n'
    expect(await runOnLeader('get', 'none')).toMatchObject({ code: 1, errors: absent })
    expect(await runOnLeader('delete', 'none')).toMatchObject({
      code: 1,
      errors: absent,
    })
    const put = await runOnLeader('put', 'none', 'v', '--if-version', '3')
    expect(put).toMatchObject({
      code: 1,
      output: '',
      errors: 'not done: condition failed: the key does not exist\n',
    })
    expect((await runOnLeader('put', 'cond', 'v', '--if-absent')).code).toBe(0)
    const secondPut = await runOnLeader('put', 'cond', 'v', '--if-absent', '--json')
    expect(secondPut.code).toBe(1)
    expect(JSON.parse(secondPut.output)).toMatchObject({ held: false })
  })

  test('an unreachable server or a rejected request exits with 1 (not done)', async () => {
    const unreachable = await run(
      'put',
      'x',
      'v',
      '--server',
      '127.0.0.1:1',
      '--timeout',
      '1',
    )
    expect(unreachable.code).toBe(1)
    expect(unreachable.errors).toBe(
      'not done: 127.0.0.1:1 cannot be reached (ECONNREFUSED)\n',
    )
    const block = await run('block', '--server', '127.0.0.1:1')
    expect(block).toMatchObject({ code: 1, errors: unreachable.errors })
    const rejected = await run('put', 'x', 'v', '--server', await startFakeServer(413))
    expect(rejected).toMatchObject({ code: 1, errors: 'not done: some reason\n' })
    for (const [body, reason] of [
      ['{"error":"some reason"}', 'some reason'],
      ['plain text', 'plain text'],
      ['null', 'null'],
    ]) {
      const server = await startFakeServer(409, body)
      const errors = `not done: ${server} responded with 409: ${reason}\n`
      expect(await run('block', '--server', server)).toMatchObject({ code: 1, errors })
    }
    const foreignServer = await startFakeServer(200, '<!doctype html>')
    const status = await run('status', '--server', foreignServer)
    const message = `unexpected response from ${foreignServer}; is it a server of this part?`
    expect(status).toMatchObject({ code: 1, errors: `not done: ${message}\n` })
  })

  test('a dropped connection or a 504 exits with 3 (unknown)', async () => {
    const address = await startFakeServer(null)
    const shortTimeout = ['--timeout', '1']
    const dropped = await run('put', 'x', 'v', '--server', address, ...shortTimeout)
    expect(dropped.code).toBe(3)
    // The last attempt may still be in flight at the timeout.
    expect(dropped.errors).toMatch(
      /^unknown: .* (dropped the connection .*|did not respond in time)\n$/,
    )
    const server504Args = ['--server', await startFakeServer(504)]
    const unknown = await run('append', 'x', 'v', ...server504Args, ...shortTimeout)
    expect(unknown.code).toBe(3)
    expect(unknown.errors).toMatch(
      /^unknown: (some reason|.* did not respond in time)\n$/,
    )
    const blocked = await run('block', '--server', address)
    expect(blocked.code).toBe(3)
    expect(blocked.errors).toMatch(/^unknown: .* dropped the connection/)
    // A read is retried until the timeout.
    const get = await run('get', 'x', '--server', address, '--timeout', '1')
    expect(get.code).toBe(3)
  })

  test('invalid usage exits with 2 and a one-line explanation', async () => {
    const membershipCases = [
      [['serve', '--id', '3', '--address', '10.0.0.1:1/2'], '--insecure'],
      [['serve', '--id', '3', '--address', '127.0.0.1:1'], 'is not a valid server'],
      [['add-server', '127.0.0.1:1/2'], 'is not a valid server'],
      [['remove-server', 'x'], 'invalid server ID: x'],
      [['transfer', '--to', 'x'], 'a whole number'],
    ] as const
    const cases = [
      [['put'], "missing required argument 'key'"],
      [['put', 'x', 'v', '--if-version', '1', '--if-absent'], 'not both'],
      [['put', 'x', 'v', '--version', '3'], "unknown option '--version'"],
      [['get', 'x', '--timeout', '0'], 'a number of seconds'],
      [['get', 'x', '--server', 'here'], 'It must be HOST:PORT'],
      [['get', 'x', '--server', '127.0.0.1:99999'], 'It must be HOST:PORT'],
      [['serve', '--id', '0', '--cluster', '0=10.0.0.1:1/2'], '--insecure'],
      [['serve', '--id', '1', '--cluster', '0=127.0.0.1:1/2'], 'has no server 1'],
      [['serve', '--id', '0', '--election-timeout', '20-40'], 'It must start at 100'],
      [['serve', '--id', '0', '--allow-origin', 'null'], 'It must be SCHEME://HOST'],
    ] as const
    for (const [args, message] of [
      ...cases,
      ...(has.membership ? membershipCases : []),
    ]) {
      const { code, output, errors } = await run(...args)
      expect(errors).toContain(message)
      expect(errors.trimEnd().split('\n')).toHaveLength(1)
      expect({ code, output }).toEqual({ code: 2, output: '' })
    }
  })

  test('a follower redirects the CLI, which reports the leader', async () => {
    const server = await followerAddress()
    const leader = cluster.address(await cluster.leader())
    // The address may be a URL, and may come before the arguments.
    const put = await run(
      'put',
      '--server',
      `http://${server}/`,
      'way',
      'v',
      ...LONG_TIMEOUT,
    )
    expect(put).toMatchObject({
      code: 0,
      errors: `${server} is not the leader; redirected to ${leader}\n`,
    })
  })

  test('with several --server addresses, one of them may be down', async () => {
    const servers = ['--server', '127.0.0.1:1', '--server', cluster.address(0)]
    expect(await run('put', 'way', 'w', ...servers, ...LONG_TIMEOUT)).toMatchObject({
      code: 0,
    })
  })

  test('a value that is omitted is read from stdin', async () => {
    const server = cluster.address(await cluster.leader())
    const put = spawn(['put', 'fed', '--server', server, '--timeout', '30'])
    put.writeStdin('line 1\nline 2\n')
    expect((await put.ended).code).toBe(0)
    expect((await runOnLeader('get', 'fed')).output).toBe('line 1\nline 2\n\n')
    // A byte order mark is ordinary text.
    const bomAppend = spawn(['append', 'fed', '--server', server, '--timeout', '30'])
    bomAppend.writeStdin('\ufeffline 3')
    expect((await bomAppend.ended).code).toBe(0)
    expect((await runOnLeader('get', 'fed')).output).toBe(
      'line 1\nline 2\n\ufeffline 3\n',
    )
    const invalidPut = spawn(['put', 'fed', '--server', server])
    invalidPut.writeStdin(Buffer.from([0xff, 0xfe]))
    expect(await invalidPut.ended).toMatchObject({
      code: 2,
      errors: 'error: the value on stdin is not valid UTF-8\n',
    })
  })

  test('list prints pairs in key order', async () => {
    await runOnLeader('put', 'list/b', '2')
    await runOnLeader('put', 'list/a', '1')
    expect((await runOnLeader('list', 'list/')).output).toBe('list/a\t1\nlist/b\t2\n')
    expect((await runOnLeader('list', 'list/', '--limit', '1')).output).toBe(
      'list/a\t1\n',
    )
    const json = (await runOnLeader('list', 'list/a', '--json')).output
    expect(JSON.parse(json)).toMatchObject({ key: 'list/a', value: '1' })
  })

  test('a full disk fails a read, but not a write that took effect', async () => {
    const file = `${cluster.dataDir(0)}.out`
    const serverArgs = ['--server', await followerAddress(), ...LONG_TIMEOUT]
    const runWith = (redirects: string, ...args: readonly string[]) =>
      spawn([...args, ...serverArgs], 1, redirects).ended
    const value = 'x'.repeat(2_000)
    await runOnLeader('put', 'full', value)
    // The file takes the first KiB without an error, and is full from then on.
    expect(await runWith(`>'${file}'`, 'get', 'full', '--raw')).toMatchObject({
      code: 1,
      errors: expect.stringMatching(/^error: the output is incomplete \(EFBIG.*\n$/m),
    })
    expect(readFileSync(file, 'utf8')).toBe(value.slice(0, 1_024))
    const exits = await Promise.all([
      runWith(`>>'${file}'`, 'append', 'full', 'y'),
      // The redirect to the leader is reported on stderr.
      runWith(`>>'${file}' 2>&1`, 'append', 'full', 'y'),
      runWith(`>>'${file}'`, 'put', 'full', 'z', '--if-absent', '--json'),
      runWith('> >(true)', 'get', 'full'),
    ])
    expect(exits).toMatchObject([
      { code: 0, errors: expect.stringContaining('done: the operation took effect') },
      { code: 0 },
      { code: 1, errors: expect.stringContaining('not done: condition failed') },
      { code: 0, errors: expect.not.stringContaining('error') },
    ])
    expect((await runOnLeader('get', 'full', '--raw')).output).toBe(`${value}yy`)
  })

  test('control characters are escaped in a terminal and preserved in a pipe', async () => {
    const key = 'wild/\u001b[2J\n9'
    const value = '\u009b2J\t\n\u007f'
    await runOnLeader('put', key, value)
    const collectOutputs = async () => ({
      put: (await runOnLeader('put', key, value)).output,
      get: (await runOnLeader('get', key)).output,
      raw: (await runOnLeader('get', key, '--raw')).output,
      json: (await runOnLeader('get', key, '--json')).output,
      list: (await runOnLeader('list', key)).output,
      print: (await runOnLeader('print', key)).output,
      absent: (await runOnLeader('get', `${key}9`)).errors,
    })
    setTerminal(false)
    expect(await collectOutputs()).toEqual({
      put: expect.stringContaining('previous: "\u009b2J\\t\\n\u007f"\n'),
      get: `${value}\n`,
      raw: value,
      json: expect.stringContaining('"value":"\u009b2J\\t\\n\u007f"'),
      list: `${key}\t${value}\n`,
      print: expect.stringContaining(` put ${key} "\u009b2J\\t\\n\u007f"\n`),
      absent: `not done: key not found: ${key}9\n`,
    })
    setTerminal(true)
    const escapedKey = 'wild/␛[2J␊9'
    expect(await collectOutputs()).toEqual({
      put: expect.stringContaining('previous: "\\u009b2J\\t\\n\\u007f"\n'),
      // The value is the only output, so its newlines can stay.
      get: '\\u009b2J\t\n\\u007f\n',
      raw: value,
      json: expect.stringContaining('"value":"\\u009b2J\\t\\n\\u007f"'),
      list: `${escapedKey}\t\\u009b2J␉␊\\u007f\n`,
      print: expect.stringContaining(` put ${escapedKey} "\\u009b2J\\t\\n\\u007f"\n`),
      absent: `not done: key not found: ${escapedKey}9\n`,
    })
  })

  test('every server counts and prints the same appends in the same order', async () => {
    for (const [i, server] of cluster.addresses.entries()) {
      await run('append', 'toy', `${i}`, '--server', server, '--timeout', '30')
    }
    await cluster.converged()
    const expected = /^\d+ append toy "0"\n\d+ append toy "1"\n\d+ append toy "2"\n$/
    const outputs = new Set<string>()
    for (const [id, server] of cluster.addresses.entries()) {
      const count = await run('count', 'toy', '--server', server)
      expect(count.output).toBe('3\n')
      const print = await run('print', 'toy', '--server', server)
      expect(print.output).toMatch(expected)
      outputs.add(print.output)
      // `serve --print` writes the same lines to the server's stdout.
      const serverOutput = cluster.program(id).stdout
      const lines = serverOutput.split('\n').filter((line) => line.includes(' toy '))
      expect(`${lines.join('\n')}\n`).toBe(print.output)
    }
    expect(outputs.size).toBe(1)
    const total = await run('count', '--json', '--server', cluster.address(0))
    expect(JSON.parse(total.output).count).toBeGreaterThanOrEqual(3)
  })

  test('status shows the state of a server and its peers', async () => {
    await runOnLeader('put', 'x', 'v')
    const leader = await cluster.leader()
    const { output } = await runOnLeader('status', '--json')
    const status = JSON.parse(output)
    expect(status).toMatchObject({ id: leader, role: 'Leader', leader, blocked: false })
    expect(status.log).toEqual({ first: 1, last: status.commitIndex })
    expect(status.members).toEqual(cluster.members)
    expect(status.peers).toHaveLength(2)
    for (const peer of status.peers) {
      expect(peer.nextIndex).toBe(peer.matchIndex + 1)
      expect(peer.heardMsAgo).toBeLessThan(10_000)
    }
  })

  if (has.snapshots) {
    test('snapshot takes a snapshot, which the server loads when it restarts', async () => {
      const server = await followerAddress()
      const id = cluster.addresses.indexOf(server)
      const body = 'x'.repeat(250_000)
      const leader = cluster.address(await cluster.leader())
      for (let i = 0; i < 6; i += 1) {
        await request(`http://${leader}/kv/long`, { method: 'PUT', body })
      }
      await cluster.converged()
      const { code, output } = await run('snapshot', '--server', server)
      expect(code).toBe(0)
      expect(output).toMatch(/ has a snapshot up to entry \d+\n$/)
      const last = Number(output.split(' ').at(-1))
      const repeated = await run('snapshot', '--server', server, '--json')
      expect(JSON.parse(repeated.output)).toEqual({ lastIncludedIndex: last })
      const snapshotStatus = await cluster.status(id)
      expect(snapshotStatus).toMatchObject({ snapshotIndex: last, log: { first: last } })

      await cluster.program(id).kill()
      cluster.launch(id)
      const restarted = await eventually('the server did not start', () =>
        cluster.status(id),
      )
      expect(restarted).toMatchObject({ snapshotIndex: last, log: { first: last + 1 } })
      expect(restarted.lastApplied).toBeGreaterThanOrEqual(last)
      const get = await run('get', 'long', '--stale', '--server', server)
      expect(get.output).toBe(`${body}\n`)
    })
  }

  test('block isolates a server in both directions, and unblock reconnects it', async () => {
    const server = await followerAddress()
    const id = cluster.addresses.indexOf(server)
    expect((await run('block', '--server', server)).code).toBe(0)
    await runOnLeader('put', 'x', 'while it is away')
    expect(await cluster.status(id)).toMatchObject({ blocked: true })
    const staleRead = await run('get', 'x', '--stale', '--server', server)
    expect(staleRead.output).not.toBe('while it is away\n')
    expect((await run('unblock', '--server', server)).code).toBe(0)
    await eventually('the server did not catch up', async () => {
      const { output } = await run('get', 'x', '--stale', '--server', server)
      return output === 'while it is away\n' || null
    })
  })

  if (has.sessions) {
    test('a data directory from part 4 is rejected with an explanation', async () => {
      const directory = join(cluster.dataDir(0), 'of part 4')
      mkdirSync(directory)
      const storage = new FileStorage(join(directory, 'raft.log'))
      storage.load()
      const command = '{"op":"put","key":"x","value":"1"}'
      storage.saveEntries(1, [{ term: 1, command }])
      storage.sync()
      storage.close()
      const serveArgs = ['serve', '--id', '0', '--cluster', '0=127.0.0.1:1/2']
      const { code, errors } = await run(...serveArgs, '--data', directory)
      expect(code).toBe(1)
      expect(errors).toMatch(/^error: .* was written by part 4, .* --data\n$/)
    })
  }

  if (has.snapshots) {
    test("a log that follows a snapshot isn't mistaken for part 4's", async () => {
      const directory = join(cluster.dataDir(0), 'after a snapshot')
      mkdirSync(directory)
      const storage = new FileStorage(join(directory, 'raft.log'))
      storage.load()
      storage.saveTermAndVote(1, null)
      const command = '{"op":"put","key":"x","value":"1"}'
      storage.saveEntries(1, [
        { term: 1, command },
        { term: 1, command },
      ])
      storage.sync()
      const configuration = { members: [], removed: [] }
      const placed = { index: 0, configuration }
      const snapshot = storage.beginSnapshot({ index: 1, term: 1, placed })
      snapshot.write('{"time":{"now":0,"term":1,"termBeganAt":0}}\n')
      snapshot.end()
      storage.close()
      // It gets as far as listening, which fails because the port is taken.
      const serveArgs = ['serve', '--id', '0', '--cluster', `0=${cluster.address(0)}/2`]
      const { code, errors } = await run(...serveArgs, '--data', directory)
      expect(code).toBe(1)
      expect(errors).toContain('listen')
    })
  }

  test("two servers can't share a data directory or an address", async () => {
    const serveArgs = ['serve', '--id', '0', '--cluster', '0=127.0.0.1:1/2']
    const sameDirectory = await run(...serveArgs, '--data', cluster.dataDir(0))
    expect(sameDirectory.code).toBe(1)
    expect(sameDirectory.errors).toMatch(/^error: .* is in use by process \d+/)
    const sameAddress = await cluster.launchDuplicate(0).ended
    expect(sameAddress.code).toBe(1)
    expect(sameAddress.errors).toMatch(/^error: cannot listen at 127\.0\.0\.1:\d+/)
    expect(sameAddress.errors).not.toContain('    at ')
  })

  test('HEAD returns the length of a value without the value', async () => {
    await runOnLeader('put', 'x', 'abc')
    const url = `http://${cluster.address(await cluster.leader())}/kv/x`
    const { statusCode, headers, body } = await request(url, { method: 'HEAD' })
    expect(statusCode).toBe(200)
    expect(headers['content-length']).toBe('3')
    expect(await body.text()).toBe('')
  })

  test('invalid HTTP gets a JSON error', async () => {
    const [host, port] = cluster.address(0).split(':')
    for (const [rawRequest, status] of [
      ['GARBAGE\r\n\r\n', '400 Bad Request'],
      [`GET /status HTTP/1.1\r\nLong: ${'x'.repeat(20_000)}\r\n\r\n`, '431 '],
      ['GET /status HTTP/1.1\r\nHost: no host\r\n\r\n', '400 Bad Request'],
    ] as const) {
      const socket = connect(Number(port), host)
      socket.end(rawRequest)
      const response = await text(socket)
      expect(response).toContain(`HTTP/1.1 ${status}`)
      expect(response).toContain('{"error":"')
    }
  })

  test('the test log of a running server can be streamed', async () => {
    const { body } = await request(`http://${cluster.address(0)}/log`)
    let text = ''
    for await (const chunk of body) {
      text += chunk
      if (text.includes('"event":"receive"')) break
    }
    const line = text.split('\n').find((part) => part.includes('"receive"')) ?? ''
    expect(JSON.parse(line.replace('data: ', ''))).toMatchObject({
      test: part,
      server: 0,
      event: 'receive',
    })
  })
})
