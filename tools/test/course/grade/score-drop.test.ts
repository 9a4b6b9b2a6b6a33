import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { GradeFailure } from '../../../src/course/grade/failure.ts'
import type { Grade } from '../../../src/course/grade/grade.ts'
import { explainScoreDrop } from '../../../src/course/grade/score-drop.ts'
import { copySolution, replaceInFile } from '../exercise/copy.ts'

function gradeOf(...states: Grade['steps'][number]['state'][]): Grade {
  const steps = states.map((state, i) => ({
    title: `stage ${i + 1}`,
    state,
    extent: '',
  }))
  const passed = states.filter((state) => state === 'holds').length
  const percent = Math.floor((100 * passed) / states.length)
  return { part: 'part1', exercise: 'exercises/part1', steps, percent, failure: null }
}

test('a score drop names the stage that used to pass and the changed methods', async () => {
  const folder = copySolution('part1')
  const file = join(folder, 'last.json')
  const compare = (grade: Grade) => explainScoreDrop(grade, folder, file)
  expect(await compare(gradeOf('holds', 'holds', 'fails'))).toBeNull()
  replaceInFile(folder, 'src/raft.ts', '/ 2) + 1', '/ 2) + 2 - 1')
  const note = await compare(gradeOf('holds', 'fails', 'not reached'))
  expect(note).toMatch(/^The previous score was 66%, and “stage 2” passed\./)
  expect(note).toContain('you have changed majority.')
  expect(await compare(gradeOf('holds', 'fails', 'not reached'))).toBeNull()
  writeFileSync(file, '{')
  expect(await compare(gradeOf('fails', 'fails', 'fails'))).toBeNull()
})

function failingGrade(kind: GradeFailure['kind']): Grade {
  return { ...gradeOf('fails', 'not reached'), failure: { kind } as GradeFailure }
}

test('a syntax error gets no note, and the previous grade is remembered', async () => {
  const folder = copySolution('part1')
  const compare = (grade: Grade) => explainScoreDrop(grade, folder, join(folder, 'last'))
  await compare(gradeOf('holds', 'holds'))
  expect(await compare(failingGrade('unloadable'))).toBeNull()
  // No method has changed, so there is nothing to say about correct changes.
  expect(await compare(gradeOf('holds', 'fails'))).toBe(
    'The previous score was 100%, and “stage 2” passed.',
  )
})

test.each(['unwritten', 'stopped'] as const)('%s code gets no note', async (kind) => {
  const folder = copySolution('part1')
  const compare = (grade: Grade) => explainScoreDrop(grade, folder, join(folder, 'last'))
  await compare(gradeOf('holds', 'holds'))
  expect(await compare(failingGrade(kind))).toBeNull()
})
