// @module-tag slow
import { expect, test } from 'vitest'
import { specifierFor } from '../../../src/base/parts/imports.ts'
import {
  checkPartImports,
  checkToolImports,
  type ImportReport,
} from '../../../src/repo/checks/imports.ts'
import { type Files, tempFolder } from '../../support/temp-folder.ts'

async function problemsIn(
  files: Files,
  check: (root: string) => Promise<ImportReport>,
): Promise<string[]> {
  const { modules, problems } = await check(tempFolder(files))
  const sources = Object.keys(files).filter((file) => file.endsWith('.ts'))
  expect(modules).toBeGreaterThanOrEqual(sources.length)
  return [...problems].sort()
}

function toolProblems(files: Files): Promise<string[]> {
  return problemsIn(
    { 'scripts/a.ts': '', 'playground/a.ts': '', ...files },
    checkToolImports,
  )
}

/** Checks a part that has these files in `src`. */
function partProblems(files: Files): Promise<string[]> {
  const sources = Object.entries(files).map(([file, text]) => [
    `part4/src/${file}`,
    text,
  ])
  return problemsIn({ ...Object.fromEntries(sources), 'server/src/a.ts': '' }, (root) =>
    checkPartImports(root, ['part4']),
  )
}

test('imports within an area and from a lower one pass', async () => {
  const files = {
    'tools/src/sim/explore/a.ts': "import '../simulator/b.ts'\n",
    'tools/src/sim/simulator/b.ts': "import '../../base/testlog/c.ts'\n",
    'tools/src/base/testlog/c.ts': '',
  }
  expect(await toolProblems(files)).toEqual([])
})

test('upward imports, cycles, unlisted areas and Node in pages are reported', async () => {
  const files = {
    'sim/simulator/a.ts':
      "import type { B } from '../explore/b.ts'\nexport type A = B\n",
    'sim/explore/b.ts':
      "import type { A } from '../simulator/a.ts'\nexport type B = A\n",
    'visualizer/page/c.ts': "import '../format/h.ts'\n",
    'visualizer/facts/d.ts': "import '../narrative/e.ts'\n",
    'visualizer/narrative/e.ts': '',
    'visualizer/pack/k.ts': "import '../../log-readers/input/l.ts'\n",
    'log-readers/input/l.ts': '',
    'attic/f.ts': "import '../base/cli/g.ts'\n",
    'base/cli/g.ts': "import '../../live/chaos/i.ts'\n",
    'visualizer/format/h.ts': "import { open } from 'node:fs/promises'\nopen()\n",
    'live/chaos/i.ts': '',
    'course/grade/j.ts': "import '../../live/chaos/i.ts'\n",
  }
  const sources = Object.entries(files).map(([path, text]) => [
    `tools/src/${path}`,
    text,
  ])
  const problems = await toolProblems(Object.fromEntries(sources))
  expect(problems.map((problem) => problem.replaceAll('tools/src/', ''))).toEqual([
    'attic/f.ts → base/cli/g.ts: code belongs in one of the areas: base, linearizability, log-readers, visualizer, sim, course, live, library, repo',
    'base/cli/g.ts → live/chaos/i.ts: base may import no other area',
    'course/grade/j.ts → live/chaos/i.ts: course may import base, linearizability, visualizer, sim',
    'sim/explore → sim/simulator → sim/explore: modules must not form a cycle',
    'sim/explore/b.ts → sim/simulator/a.ts → sim/explore/b.ts: imports must not form a cycle',
    'sim/simulator → sim/explore → sim/simulator: modules must not form a cycle',
    'visualizer/facts/d.ts → visualizer/narrative/e.ts: visualizer/facts may import format, model',
    'visualizer/pack/k.ts → log-readers/input/l.ts: visualizer/pack may import format, analyze, wording',
    'visualizer/page/c.ts → fs/promises: browser code must not import Node built-ins',
  ])
})

test('layered imports within a part pass', async () => {
  const files = {
    'messages.ts': 'export type Term = number\n',
    'raft.ts': "export type * from './messages.ts'\n",
    'service.ts': "import type { Term } from './raft.ts'\nexport type A = Term\n",
    'api.ts': "import './service.ts'\n",
  }
  expect(await partProblems(files)).toEqual([])
})

test('a type-only cycle and an import in messages.ts are reported', async () => {
  const files = {
    'messages.ts': "import type { Entry } from './log.ts'\nexport type A = Entry\n",
    'log.ts': 'export type Entry = string\n',
    'raft.ts': "import type { Disk } from './storage.ts'\nexport type B = Disk\n",
    'storage.ts': "import type { B } from './raft.ts'\nexport type Disk = B\n",
  }
  expect(await partProblems(files)).toEqual([
    'part4/src/messages.ts → part4/src/log.ts: messages.ts must import nothing',
    'part4/src/raft.ts → part4/src/storage.ts → part4/src/raft.ts: imports within a part must not form a cycle',
  ])
})

test('a part imports only a few specifiers from the tools', async () => {
  const files = {
    'raft.ts': "import 'tools/simulator'\nimport 'tools/simulator/clock'\n",
    'a.ts': "await import('../../tools/src/b.ts')\nexport const b = 'tools/bin/b.js'\n",
  }
  expect((await partProblems(files)).map((each) => each.split(':')[0])).toEqual([
    'part4/src/a.ts → ../../tools/src/b.ts',
    'part4/src/raft.ts → tools/simulator/clock',
  ])
})

test('a folder is imported only from above it', async () => {
  const allowed: [string, string][] = [
    ['server.ts', 'rpc/a.ts'],
    ['snapshots.ts', 'storage/a.ts'],
    ['kv/b.ts', 'kv/a.ts'],
    ['api.ts', 'storage/a.ts'],
  ]
  const forbidden: [string, string][] = [
    ['kv/c.ts', 'storage/a.ts'],
    ['raft.ts', 'rpc/a.ts'],
    ['storage.ts', 'kv/a.ts'],
  ]
  const imports = [...allowed, ...forbidden]
  const files = Object.fromEntries([
    ...imports.map(([, to]) => [to, '']),
    ...imports.map(([from, to]) => [from, `import '${specifierFor(from, to)}'\n`]),
  ])
  expect((await partProblems(files)).map((each) => each.split(':')[0])).toEqual(
    forbidden.map(([from, to]) => `part4/src/${from} → part4/src/${to}`),
  )
})

test('in the server, only the folder for part 7 imports a part', async () => {
  const allowed: [string, string][] = [
    ['server/src/part7/node/a.ts', 'part7/src/raft.ts'],
    ['server/src/part7/cli/a.ts', 'server/src/cli/a.ts'],
    ['server/src/fixed/a.ts', 'server/src/http/a.ts'],
  ]
  const forbidden: [string, string][] = [
    ['part4/src/a.ts', 'server/src/http/a.ts'],
    ['server/src/cli/b.ts', 'server/src/part7/node/a.ts'],
    ['server/src/fixed/b.ts', 'part7/src/raft.ts'],
    ['server/src/part7/http/b.ts', 'server/src/part7/node/a.ts'],
    ['server/src/part7/node/b.ts', 'part4/src/raft.ts'],
  ]
  const imports = [...allowed, ...forbidden]
  const files = Object.fromEntries([
    ...imports.map(([, to]) => [to, '']),
    ...imports.map(([from, to]) => [from, `import '${specifierFor(from, to)}'\n`]),
  ])
  const problems = await problemsIn(files, (root) =>
    checkPartImports(root, ['part4', 'part7']),
  )
  expect(problems.map((each) => each.split(':')[0])).toEqual(
    forbidden.map((pair) => pair.join(' → ')),
  )
})
