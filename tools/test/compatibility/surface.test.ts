// @module-tag slow
// @module-tag real-time
/** If one of these fails, restore the name that it lists: see docs/compatibility.md. */
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { ROOT } from '../../src/cli/root.ts'
import { collectSurface, KINDS } from './collect.ts'
import { SERVER_PARTS } from './commands.ts'
import { readReleased } from './surface.ts'

test.each(KINDS)('no released name is missing from the %s', async (kind) => {
  const released = readReleased(kind)
  const current = new Set(await collectSurface(kind, ROOT))
  expect(released).not.toEqual([])
  expect(released.filter((item) => !current.has(item))).toEqual([])
})

test.each(SERVER_PARTS)('%s/src/main.ts is an entry point', async (part) => {
  const args = ['--import', 'tsx', join(part, 'src/main.ts'), '--help']
  const { stdout } = await execa('node', args, { cwd: ROOT })
  expect(stdout).toContain(`./raft.sh ${part} serve`)
})
