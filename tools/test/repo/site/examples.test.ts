/** A timeline link must open the run that the text beside it describes. */
import { expect, test } from 'vitest'
import { allExamples } from '../../../../scripts/site/examples.ts'

const COMMAND = "./dotest.sh part1 'comes back'"
const SPAN = `\`${COMMAND}\``
const UNDO = 'Undo it with `git restore part1`.'

test.each([
  ['by itself', `Run ${SPAN}.`, [1]],
  ['with a seed', `Run \`${COMMAND} --seed 2\`.`, [1]],
  ['with a search', `Seed 65 of \`${COMMAND} --seeds 200\` fails.`, []],
  ['after an edit', `Delete it, and run\n${SPAN}.\n${UNDO}`, []],
  ['in the answer to an edit', `1. Delete it. ${UNDO}\n\n   ${SPAN} fails.`, []],
  ['between other edits', `${UNDO}\n\n${SPAN}\n\n${UNDO}`, [3]],
  ['between other items’ edits', `- ${UNDO}\n- ${SPAN}\n- ${UNDO}`, [2]],
])('a command in a code span, %s', (_, markdown, linkedLines) => {
  expect(allExamples(markdown).map(({ line }) => line)).toEqual(linkedLines)
})

test('a search in a block links to the seed that it quotes, which must fail', () => {
  const block = `$ ${COMMAND} --seeds 200\nSeed 65 is the first that fails`
  expect(
    allExamples(`<!-- run exit 1 -->\n\`\`\`console\n${block}\n\`\`\`\n`),
  ).toMatchObject([{ command: `${COMMAND} --seed 65`, exitCode: 1 }])
})
