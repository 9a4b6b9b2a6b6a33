/**
 * Writes one timeline or diff for the dev server. Unlike the site's build, it takes the code
 * as the reader left it, and accepts any outcome.
 * Usage: preview.ts PATH OUT_DIR
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { redirectTempDir } from '../../tools/src/base/cli/cleanup.ts'
import { ROOT } from '../../tools/src/base/cli/root.ts'
import { git } from '../../tools/src/base/parts/edited.ts'
import { listFolder } from '../../tools/src/base/parts/files.ts'
import {
  formatTestError,
  type TestError,
} from '../../tools/src/course/dotest/failure.ts'
import { LoadError } from '../../tools/src/course/dotest/vitest/tests.ts'
import { ScratchRepo } from '../../tools/test/repo/docs/scratch.ts'
import { writeDiff } from './diffs.ts'
import { ExampleRunner, NoTestError, useReadersEnvironment } from './example-runner.ts'
import type { Example } from './examples.ts'
import { explanationPage, NOTICE_FILE, withNotice } from './notices.ts'
import { listPages, type PartDiff } from './pages.ts'
import {
  changeStatus,
  editedFiles,
  isAsInChapter,
  readIfExists,
  undoAdvice,
} from './reader-edits.ts'
import { withoutRoots, writeExampleTimeline } from './timelines.ts'

/** How the code of a run differs from the chapter's. */
interface Edits {
  /** The reader's files. */
  readonly files: readonly string[]
  /** Whether we made an edit of the chapter's for them. */
  readonly isAdded: boolean
  /** Whether their own edits are in the way of one. */
  readonly isBlocked: boolean
}

const [path, outDir = ''] = process.argv.slice(2)
useReadersEnvironment()
// This also removes the copy if the dev server has to stop a run.
redirectTempDir('raft-preview-')
const page = listPages().pages.find((page) => page.path === path)
if (!page) throw new Error(`no page links to ${path}`)
if ('diff' in page) previewDiff(page.diff)
else await previewTimeline(page.example)
// Vitest sets an exit code when a test fails, and the reader's code may have left a timer.
process.exit(0)

function previewDiff(diff: PartDiff): void {
  writeDiff(diff, outDir)
  const parts = [diff.from, diff.to]
  const files = parts.flatMap((part) => editedFiles(ROOT, part))
  let text = files.length > 0 ? `This diff includes your edits to ${listed(files)}.` : ''
  if (git(ROOT, ['ls-files', '--others', '--exclude-standard', ...parts]))
    text += ` To see your new files too, run \`npm run diff -- ${parts.join(' ')}\`.`
  addNotice(text)
}

async function previewTimeline(example: Example): Promise<void> {
  const { part, command } = example
  const scratch = new ScratchRepo(ROOT)
  const checkout = scratch.folder
  const edits = completeEdits(scratch, example)
  const explain = (title: string, text: string, errors: readonly TestError[]) => {
    // Every test file that imports a broken module reports the same error.
    const messages = new Set(errors.map((error) => formatTestError(checkout, error)))
    const output = withoutRoots([...messages].join('\n\n'), checkout)
    writeFileSync(join(outDir, 'index.html'), explanationPage(title, text, output))
  }
  const runner = await ExampleRunner.create(scratch, part, [example], true)
  try {
    const { failures, log, isSkipped } = await runner.runAsIs(example)
    const hasFailed = failures.length > 0
    if (log) {
      const isRepeatable = !edits.isAdded
      await writeExampleTimeline({ part, log, checkout, isRepeatable }, null, outDir)
    } else {
      explain(
        'This run has no timeline',
        `It ${hasFailed ? 'failed before it logged any' : 'logs no'} events of a server. ` +
          `To see its output, run \`${command}\` in a terminal.`,
        failures.flatMap(({ errors }) => errors),
      )
    }
    const isUnexpected = !isSkipped && hasFailed !== (example.exitCode !== 0)
    addNotice(describeRun(example, edits, isUnexpected))
  } catch (error) {
    if (!(error instanceof LoadError || error instanceof NoTestError)) throw error
    const isLoadError = error instanceof LoadError
    explain(
      isLoadError ? `The tests of ${part} cannot be loaded` : 'This test is missing',
      `${isLoadError ? 'Fix the error below' : `No test matches \`${command}\`. Put it back`}, ` +
        'and then reload this page.',
      isLoadError ? error.errors : [],
    )
    addNotice(describeRun(example, edits, false))
  }
}

/** Makes, in the copy, those of the chapter's edits that the reader hasn't made. */
function completeEdits(scratch: ScratchRepo, { part, changes }: Example): Edits {
  const files = new Set(editedFiles(ROOT, part))
  const statuses = changes.map((change) => {
    const { file, lines, isNew } = change
    const status = changeStatus(change, readIfExists(scratch.folder, file))
    if (status === 'made') files.add(file)
    if (status === 'missing') scratch[isNew ? 'write' : 'change'](file, lines)
    return status
  })
  return {
    files: [...files],
    isAdded: statuses.includes('missing'),
    isBlocked: statuses.includes('blocked'),
  }
}

/** Empty if this is the chapter's own run. */
function describeRun(
  example: Example,
  { files, isAdded, isBlocked }: Edits,
  isUnexpected: boolean,
): string {
  const { part, exitCode } = example
  const isEdited = files.length > 0
  const isChapters = files.every((file) => isAsInChapter(ROOT, example, file))
  const advice = example.changes.some(({ isKept }) => isKept)
    ? 'The chapter’s run has only the edits up to that point.'
    : `To see the chapter’s run, ${undoAdvice(ROOT, part)} and reload.`
  const [expected, actual] = exitCode === 0 ? ['passes', 'fails'] : ['fails', 'passes']
  return [
    isEdited && `This run uses your edits to ${listed(files)}.`,
    isEdited && isChapters && 'They are what the chapter asks for.',
    isEdited && isAdded && 'It also has the edit that the chapter asks for.',
    isBlocked && 'It lacks the chapter’s edit, because those lines have changed.',
    isUnexpected && `It ${actual}, but the chapter’s run ${expected}.`,
    !isChapters && advice,
  ]
    .filter(Boolean)
    .join(' ')
}

function addNotice(text: string): void {
  if (!text) return
  for (const name of listFolder(outDir)) {
    const file = join(outDir, name)
    writeFileSync(file, withNotice(readFileSync(file, 'utf8'), text))
  }
  writeFileSync(join(outDir, NOTICE_FILE.name), NOTICE_FILE.text)
}

/** A formatter may have touched every file. */
function listed(files: readonly string[]): string {
  const names = files.map((file) => `\`${file}\``)
  if (names.length > 4) names.splice(3, Infinity, `${names.length - 3} more files`)
  return new Intl.ListFormat('en').format(names)
}
