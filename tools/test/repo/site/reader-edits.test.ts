/** A reader edits the parts while `npm run docs` serves them. */
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { blockExamples } from '../../../../scripts/site/examples.ts'
import { changeStatus, isAsInChapter } from '../../../../scripts/site/reader-edits.ts'
import { ROOT } from '../../../src/base/cli/root.ts'
import { applyChange, changeBlocks } from '../../../src/base/markdown/changes.ts'
import { listParts } from '../../../src/base/parts/find.ts'
import { FILE_LIST } from '../../../src/base/parts/released-part.ts'
import { gitIn } from '../../support/git.ts'
import { quote } from '../../support/quote.ts'
import { tempFolder } from '../../support/temp-folder.ts'
import { ScratchRepo } from '../docs/scratch.ts'
import { startDevServer } from './dev-server.ts'

const read = (file: string) => readFileSync(join(ROOT, file), 'utf8')

test.each(listParts(ROOT))('each edit in %s is recognized once it is made', (part) => {
  for (const { path: file, block } of changeBlocks(read(`docs/${part}.md`))) {
    const change = { file, lines: block.lines }
    const edited = applyChange(read(file), block.lines) || ''
    const sources = [read(file), edited, edited.replaceAll('  ', '\t'), null]
    expect(
      sources.map((source) => changeStatus(change, source)),
      `line ${block.firstLine}`,
    ).toEqual(['missing', 'made', 'made', 'blocked'])
  }
})

test('another edit to the same line is in the way', () => {
  expect(changeStatus({ file: '', lines: ['-a', '+b'] }, 'c\n')).toBe('blocked')
})

test('a test that is saved without its final newline is still the chapter’s', () => {
  const file = 'part2/test/takeover.test.ts'
  const release = { [FILE_LIST]: '0123456789 test/lab.ts\n', 'part2/test/lab.ts': '' }
  const matches = blockExamples(read('docs/part2.md')).flatMap((example) => {
    const text = example.changes.find((each) => each.file === file)?.lines.join('\n')
    if (!text) return []
    return [text, `${text}\n`, `${text}\n// Mine`].map((saved) =>
      isAsInChapter(tempFolder({ ...release, [file]: saved }), example, file),
    )
  })
  expect(matches).toEqual([true, true, false])
})

const OPTIONS = { tags: ['slow', 'real-time'], timeout: 600_000 }

test(
  'the dev server follows edits, a syntax error and git’s index',
  OPTIONS,
  async () => {
    const scratch = new ScratchRepo(ROOT)
    onTestFinished(() => scratch.remove())
    const git = gitIn(scratch.folder)
    git('add part1 part2')
    const address = await startDevServer(scratch.folder)
    const get = async (path: string) => {
      const response = await fetch(`${address}/${path}`)
      expect(response.status, path).toBe(200)
      return await response.text()
    }
    const examples = blockExamples(read('docs/part1.md'))
    const timeline = `${examples.find(({ exitCode }) => exitCode === 0)?.path}/index.html`
    const file = join(scratch.folder, 'part1/src/raft.ts')
    const original = readFileSync(file, 'utf8')
    const timeout = quote('part1', 'min + this.random() * (max - min)')
    const sourcePage = () => get('source/part1-src-raft-ts.md?import')
    expect(await sourcePage()).not.toContain('your edits')

    writeFileSync(file, original.replace(timeout, 'max'))
    const edited = await get(timeline)
    expect(/<body data-status="(\w+)".*\n(.*)/.exec(edited)?.slice(1)).toEqual([
      'fail',
      expect.stringMatching(/your edits to <code>part1.src.raft.ts.*git restore part1/),
    ])
    expect(await sourcePage()).toContain('your edits')
    // The playground still gets our code.
    expect(await get(`@fs/${file}?import&raw`)).toContain(timeout)

    writeFileSync(file, original.replace(timeout, '('))
    expect(await get(timeline)).toMatch(/cannot be loaded.*at part1.src.raft.ts:\d+/s)

    writeFileSync(file, original)
    const undone = await get(timeline)
    expect(undone.match(/<body data-status="\w+"|your edits/g)).toEqual([
      '<body data-status="pass"',
    ])
    expect(await sourcePage()).not.toContain('your edits')

    const diff = async () =>
      (await get('diffs/part2/')).match(/Timbuktu|Zanzibar|new files/g)
    scratch.write('part2/src/mine.ts', ['// Timbuktu'])
    expect(await diff()).toEqual(['new files'])
    git('add part2')
    expect(await diff()).toEqual(['Timbuktu'])
    appendFileSync(join(scratch.folder, 'part2/raft.proto'), '// Zanzibar\n')
    expect(await diff()).toContain('Zanzibar')

    // That chapter says to keep every edit until its end.
    const [earlier] = blockExamples(read('docs/extend.md'))
    git('add part5')
    appendFileSync(join(scratch.folder, 'part5/src/kv.ts'), '// A later edit\n')
    const notice = /id="edit-notice".*/.exec(await get(`${earlier?.path}/index.html`))
    expect(notice?.[0]).toContain('your edits to')
    expect(notice?.[0]).not.toContain('undo')
  },
)
