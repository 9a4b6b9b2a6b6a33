/** Invalid history files are rejected promptly, with the location of the problem. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { ReadAbortedError, readHistory } from '../../../src/linearizability/read/read.ts'
import { checkHistory } from '../../../src/linearizability/read/rows.ts'
import { sharedTempFolder } from '../../support/temp-folder.ts'

const folder = sharedTempFolder()

test.each([
  ['/no/such/file', '/no/such/file does not exist'],
  [folder, `${folder} is a folder, not a history`],
  ['/dev/zero', '/dev/zero is a device, not a history'],
])('%s is rejected', async (file, reason) => {
  await expect(readHistory(file)).rejects.toThrow(reason)
})

test('an oversized line is rejected with its line number', async () => {
  const file = join(folder, 'long.ndjson')
  writeFileSync(file, `\n${'x'.repeat(17_000_000)}\n`)
  await expect(readHistory(file)).rejects.toThrow(
    `${file}:2: this line is too long for a history`,
  )
})

const invokeLine = (rest: string) => `{"type":"invoke","process":0,${rest}}\n`

test.each([
  [
    invokeLine('"f":"frob"'),
    ':1: f is frob; it must be one of read, write, cas, get, put, append',
  ],
  [invokeLine('"f":"toString"'), ':1: f is toString; it must be one of'],
  [invokeLine('"f":"cas","value":5'), ':1: the value of a cas must be two'],
  [invokeLine('"f":7'), ':1: f: Invalid input: expected string'],
  [
    invokeLine('"f":"list"') +
      invokeLine('"f":"list","value":{"a":1}').replace('invoke', 'ok'),
    ':2: value: Invalid input: expected array',
  ],
  ['INFO  jepsen.util - 0\t:invoke\t:cas\t3\n', ':1: the value of a cas must be two'],
])('an invalid operation is rejected: %j', async (text, reason) => {
  const file = join(folder, 'unknown.ndjson')
  writeFileSync(file, text)
  await expect(readHistory(file)).rejects.toThrow(`${file}${reason}`)
})

test('a list result can contain tuples or objects', async () => {
  const put = invokeLine('"f":"put","key":"x","value":"1"')
  const list = invokeLine('"f":"list","key":""')
  for (const pair of ['["x","1"]', '{"key":"x","value":"1","version":3}']) {
    const completion = `${list.slice(0, -2)},"value":[${pair}]}\n`
    const rows = [put, put, list, completion].map((text, i) =>
      i % 2 === 0 ? text : text.replace('invoke', 'ok'),
    )
    const file = join(folder, 'list.ndjson')
    writeFileSync(file, rows.join(''))
    const { history } = await readHistory(file)
    expect(checkHistory(history).verdict).toBe('linearizable')
  }
})

test('reading stops at the size limits and at the deadline', async () => {
  const file = join(folder, 'limits.gz')
  const write = invokeLine('"f":"write","value":1')
  const text = (write + write.replace('invoke', 'ok')).repeat(50)
  writeFileSync(file, gzipSync(text))
  const read = (maxEvents: number, maxBytes: number) =>
    readHistory(file, null, { limits: { maxEvents, maxBytes } })
  expect((await read(100, text.length)).history.operations).toHaveLength(50)
  await expect(read(99, text.length)).rejects.toThrow('--max-events')
  await expect(read(100, text.length - 1)).rejects.toThrow('--max-bytes')
  await expect(readHistory(file, null, { deadline: 0 })).rejects.toThrow(
    ReadAbortedError,
  )
})
