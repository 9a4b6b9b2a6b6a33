// @module-tag slow
/** For each kind of page with a Replay command, running it reproduces the page's events. */
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { findGalleryBug } from '../../../src/base/parts/gallery-bugs.ts'
import { readPuzzles } from '../../../src/course/puzzle/puzzles.ts'
import { ScratchRepo } from '../../repo/docs/scratch.ts'
import { readPage } from '../logs.ts'

vi.setConfig({ testTimeout: 300_000, hookTimeout: 300_000 })

let scratch: ScratchRepo
beforeAll(() => {
  scratch = new ScratchRepo(ROOT)
})
afterAll(() => scratch.remove())

interface Page {
  readonly file: string
  readonly replay: string
  readonly events: readonly object[]
}

/** Runs a command. @returns the timelines that it links to. */
async function pagesFrom(command: string): Promise<Page[]> {
  const { output } = await scratch.run(`${command} --no-open`)
  const urls = output.match(/(?<=^timeline:? +)file:\S+(?<!index\.html)$/gim) ?? []
  expect(urls, output).not.toEqual([])
  return Promise.all(urls.map((url) => pageAt(fileURLToPath(url))))
}

async function pageAt(file: string): Promise<Page> {
  const { timeline, raw } = await readPage(file)
  const events: object[] = []
  for (let row = 0; row < timeline.rows; row += 1) {
    const { test: _, replay: _command, ...event } = JSON.parse(await raw.line(row))
    events.push(event)
  }
  expect(events.length).toBeGreaterThan(2)
  return { file, replay: timeline.header.replay ?? '', events }
}

/** @returns the pages that the replays wrote. */
async function expectReplays(pages: readonly Page[]): Promise<Page[]> {
  const replayed: Page[] = []
  for (const { file, replay, events } of pages) {
    rmSync(file)
    // The gallery shows a bug's shortest run before the requested seed.
    const written = await pagesFrom(replay)
    const same = written.filter((page) => page.file === file)
    const rerun = [...same, ...written].slice(0, 1)
    expect(rerun[0]?.events, replay).toEqual(events)
    replayed.push(...rerun)
  }
  return replayed
}

function injectBug(name: string, file: string): void {
  const lines = findGalleryBug(name).diff.trimEnd().split('\n')
  scratch.change(file, lines.slice(lines.findIndex((line) => line.startsWith('@@')) + 1))
}

test.each([
  "./dotest.sh part1 'follower that comes back' --seed 7",
  "RAFT_SEED=3 RAFT_UNRELIABLE_RPC=1 RAFT_FORCE_MORE_REELECTION=1 ./dotest.sh part1 'follower that comes back'",
  'npm run gallery -- run lease-without-promise',
])('%s', expectPagesReplay)

test.each([
  'npm run gallery -- run truncate-always --servers 4 --duration 2 --faults loss,partition',
])('%s', { tags: 'exhaustive' }, expectPagesReplay)

async function expectPagesReplay(command: string) {
  await expectReplays(await pagesFrom(command))
}

test('a bug in a part: a seed search, the explorer and the model checker', async () => {
  injectBug('second-vote', 'part1/src/raft.ts')
  try {
    await expectReplays(await pagesFrom("./dotest.sh part1 'split vote' --seeds 50"))
    const explore = 'npm run explore -- part1'
    await expectReplays(await pagesFrom(`${explore} --servers 5 --from 20 --duration 3`))
    // A replay writes a page of its own.
    const replays = await expectReplays(await pagesFrom(`${explore} --model-check`))
    await expectReplays(replays)
    await expectReplays(
      await pagesFrom(`${explore} --model-check --out-dir "Jo's cases"`),
    )
  } finally {
    scratch.undo()
  }
})

test('a unit test in an exercise', async () => {
  await scratch.run('npm run exercise -- part1')
  const source = readFileSync(join(ROOT, 'part1/src/raft.ts'), 'utf8')
  scratch.write('exercises/part1/src/raft.ts', [source])
  await expectReplays(
    await pagesFrom("./dotest.sh exercises/part1 'votes once per term, first'"),
  )
})

test('a puzzle, before and after an edit, while another puzzle is open', async () => {
  const [first, second] = readPuzzles()
  const { part = '', path = '' } = first?.bug ?? {}
  const opened = await pagesFrom(`npm run puzzle -- --puzzle ${first?.number} --seed 50`)
  const fixed = readFileSync(join(ROOT, path), 'utf8')
  scratch.write(`puzzles/${first?.number}/${part}/src/raft.ts`, [fixed])
  const edited = await pagesFrom('npm run puzzle -- --again')
  expect(edited[0]?.events).not.toEqual(opened[0]?.events)
  await pagesFrom(`npm run puzzle -- --puzzle ${second?.number}`)
  await expectReplays([...edited, ...opened])
})
