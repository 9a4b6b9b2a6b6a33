/** `npm run grade -- partN --class DIR`: marks each student's work, as a row of CSV. */
import { statSync } from 'node:fs'
import { stripVTControlCharacters } from 'node:util'
import { stringify } from 'csv-stringify/sync'
import pLimit from 'p-limit'
import { UsageError } from '../../../base/cli/exit.ts'
import { printError } from '../../../base/cli/terminal/print.ts'
import { workerCount } from '../../../base/cli/workers.ts'
import { pluralize } from '../../../base/testlog/plural.ts'
import { warnIfSolutionIsEdited } from '../../exercise/edited-solution.ts'
import {
  type ClassOptions,
  markStudent,
  type Row,
  withUntouched,
} from './mark-student.ts'
import { checkSandbox } from './sandbox-check.ts'
import { listEntries, listStudents } from './students.ts'

const MAX_FAILURE_CHARS = 300

/** Prints its progress on stderr. @throws UsageError if there is nothing to mark. */
export async function markClass(dir: string, options: ClassOptions): Promise<Row[]> {
  const advice =
    '--class takes a directory with one subdirectory per student, or a Canvas download'
  if (!statSync(dir, { throwIfNoEntry: false })?.isDirectory())
    throw new UsageError(`${dir} is not a directory; ${advice}`)
  const { students, strays } = listStudents(listEntries(dir))
  if (students.length === 0) throw new UsageError(`${dir} has no submissions; ${advice}`)
  if (options.sandbox) await checkSandbox(options.sandbox, dir)
  for (const warning of warnIfSolutionIsEdited(options.part)) printError(warning)
  printError(`marking ${pluralize(students.length, 'submission')} of ${options.part} …`)
  // One student's memory leak must not get another's process killed.
  const limit = pLimit(workerCount())
  let doneCount = 0
  const rows = await withUntouched(options, (untouched) =>
    limit.map(students, async (student) => {
      const row = await markStudent(dir, student, untouched, options)
      doneCount += 1
      printError(`  ${doneCount}/${students.length}  ${row.student}: ${describe(row)}`)
      return row
    }),
  )
  // Only now, so that the progress doesn't scroll them away.
  for (const file of strays)
    printError(`warning: skipping ${file}, which is not in a student's directory`)
  return rows
}

function describe({ mark, status }: Row): string {
  if (mark === null) return status
  return status === 'marked' ? `${mark}` : `${mark} (${status})`
}

export function formatSheet(rows: readonly Row[]): string {
  const stages = rows[0]?.points.slice(1).map((_, i) => `stage${i + 1}`) ?? []
  const header = ['student', 'mark', 'passed', 'total', 'failure', 'path', 'status']
  const records = rows.map(({ student, mark, passed, total, path, status, ...row }) => {
    const messages = new Set([...row.notes, toCell(row.failure)])
    const failure = [...messages].filter(Boolean).join('; ')
    const points = row.points.map((each) => each && Number(each.toFixed(2)))
    return [student, mark, passed, total, failure, path, status, ...points]
  })
  return stringify([[...header, ...stages, 'explorer'], ...records], {
    escape_formulas: true,
    // Some spreadsheets also split cells at these.
    quoted_match: /[;\t]/,
    eof: false,
  })
}

/** The last line that the teacher sees. */
export function summarize(rows: readonly Row[]): string {
  const count = rows.filter(({ status }) => status !== 'marked').length
  const advice = count === 0 ? '' : '; see the status and failure columns'
  return `rows that need a look: ${count} of ${rows.length}${advice}`
}

/** A file error names a temporary directory, which would differ from sheet to sheet. */
function toCell(failure: string): string {
  return stripVTControlCharacters(failure.slice(0, MAX_FAILURE_CHARS)).replaceAll(
    /[^\s'"]*raft-grade-[^\s'"]*/g,
    '…',
  )
}
