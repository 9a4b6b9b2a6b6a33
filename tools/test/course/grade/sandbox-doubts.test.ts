/** A low mark needs a look if the sandbox may have caused it, and only then. */
import { expect, test } from 'vitest'
import { NOT_RUN } from '../../../src/course/grade/class/mark.ts'
import { sandboxDoubts } from '../../../src/course/grade/class/sandbox-doubts.ts'
import { tempFolder } from '../../support/temp-folder.ts'

const STORAGE = { 'src/storage.ts': "import fs from 'node:fs'" }

function doubtsAbout(code: string, failure = 'expected 1 to be 2'): string[] {
  const folder = tempFolder({ ...STORAGE, 'src/raft.ts': code })
  const results = {
    ...NOT_RUN,
    stages: [['a test']],
    failures: new Map([['a test', failure]]),
  }
  return sandboxDoubts(folder, tempFolder(STORAGE), results)
}

test.each([
  ["ENOENT: no such file or directory, open 'logs/debug.txt'", true],
  ["ENOENT: no such file or directory, open '/home/ann/debug.txt'", true],
  ["EACCES: permission denied, mkdir '/logs'", true],
  ['getaddrinfo EAI_AGAIN example.org', true],
  ["ENOENT: no such file or directory, open '/tmp/raft-a/raft.log'", false],
  ["ENOENT: no such file or directory, open '/var/raft-grade-a/raft.log'", false],
])('the failure “%s” raises a doubt: %s', (failure, isDoubted) => {
  expect(doubtsAbout('', failure)).toHaveLength(Number(isDoubted))
})

test.each([
  ["import { appendFileSync } from 'node:fs'", 'fs'],
  ['const { open } = await import("fs/promises")', 'fs'],
  ["const cp = require('child_process')", 'child_process'],
  ['const level = process.env.LEVEL.trim()', 'process.env'],
  ["fetch('http://localhost/log')", 'fetch'],
  ["import assert from 'node:assert'\nimport { net } from './net.ts'", null],
  ["import { format } from 'fs-format'\nthis.fetch(1)\nprefetch(1)", null],
])('the code “%s” raises a doubt about %s', (code, name) => {
  const doubts = name ? [expect.stringContaining(`raft.ts uses ${name},`)] : []
  expect(doubtsAbout(code)).toEqual(doubts)
})
