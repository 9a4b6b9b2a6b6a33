// @module-tag slow
import { expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { run, scriptCommand } from '../../support/start-command.ts'

test('only a denied path in the clone gets advice about sudo', async () => {
  const script = `const { runMain } = await import('./tools/src/base/cli/exit.ts')
    for (const path of ['timelines/part1', '../elsewhere']) {
      const error = Object.assign(new Error(path), { code: 'EACCES', syscall: 'mkdir', path })
      await runMain(() => Promise.reject(error))
    }`
  const { stderr } = await run(scriptCommand(script), { reject: true })
  expect(stderr.split('\n')).toEqual([
    'error: timelines/part1',
    expect.stringContaining('sudo'),
    expect.stringContaining('sudo chown -R "$USER" '),
    'error: ../elsewhere',
  ])
  expect(stderr).toContain(ROOT)
})
