// @module-tag slow
/** The answers in docs/problems.md, which are in bold, must be the computed ones. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { PROBLEM_FIGURES } from '../../../../../scripts/figures/problems/figures.ts'
import { renderFigure } from '../../../../../scripts/figures/render.ts'
import { ROOT } from '../../../../src/base/cli/root.ts'
import { SOLVERS as PARTS_1_TO_3 } from './parts-1-to-3.ts'
import { SOLVERS as PARTS_4_AND_5 } from './parts-4-and-5.ts'
import { SOLVERS as PARTS_6_AND_7 } from './parts-6-and-7.ts'

const SOLVERS: Record<string, () => string[]> = {
  ...PARTS_1_TO_3,
  ...PARTS_4_AND_5,
  ...PARTS_6_AND_7,
}

const read = (path: string) => readFileSync(join(ROOT, 'docs', path), 'utf8')

const sections = new Map(
  read('problems.md')
    .split(/^### /m)
    .slice(1)
    .map((section) => [section.split(' ')[0], section]),
)

test('every problem on the page has a figure and a solver', () => {
  expect([...sections.keys()]).toEqual([...PROBLEM_FIGURES.keys()])
  expect([...sections.keys()]).toEqual(Object.keys(SOLVERS))
})

describe.each([...PROBLEM_FIGURES])('problem %s', (number, figure) => {
  const [question, answer = ''] = sections.get(number)?.split('<details>') ?? []

  test('shows the data that its answer is computed from', () => {
    const path = `public/figures/${figure.name}.svg`
    expect(read(path), 'run npm run figures').toBe(renderFigure(figure))
    expect(question).toContain(`![${figure.title}](${path})`)
  })

  test('gives the computed answer', () => {
    const stated = [...answer.matchAll(/\*\*(.+?)\*\*/g)].map(([, text]) => text)
    expect(stated).toEqual(SOLVERS[number]?.())
  })
})
