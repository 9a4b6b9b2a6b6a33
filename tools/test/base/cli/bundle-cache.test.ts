// @module-tag slow
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { cachedBundle, findBundle } from '../../../src/base/cli/bundle-cache.js'
import { tempFolder } from '../../support/temp-folder.ts'

const SOURCES = {
  'main.ts':
    "export * from './a.ts'\nexport * from './b.js'\nexport { c } from './c.json'",
  'a.ts': "export const a = 'before'",
  'b.js': "export const b = 'before'",
  'c.json': '{ "c": "before" }',
}

function program() {
  const folder = tempFolder()
  const write = (name: string, text: string) => writeFileSync(join(folder, name), text)
  for (const [name, text] of Object.entries(SOURCES)) write(name, text)
  const options = { entryPoints: [join(folder, 'main.ts')] }
  return { write, cache: join(folder, 'cache'), options }
}

test.each(['a.ts', 'b.js', 'c.json'] as const)(
  'a bundle is reused until %s changes, and is then replaced',
  async (name) => {
    const { write, cache, options } = program()
    const first = await cachedBundle(cache, options)
    expect(await cachedBundle(cache, options)).toBe(first)
    write(name, SOURCES[name].replace('before', 'after'))
    const second = await cachedBundle(cache, options)
    expect(readFileSync(join(second, 'main.js'), 'utf8')).toContain('after')
    expect(readdirSync(cache)).toHaveLength(1)
  },
)

test('a bundle is not reused with other options, or if it is incomplete', async () => {
  const { cache, options } = program()
  const build = await cachedBundle(cache, options)
  expect(findBundle(cache, { ...options, minify: true })).toBeUndefined()
  writeFileSync(join(build, 'manifest.json'), '{"options":')
  expect(findBundle(cache, options)).toBeUndefined()
})

test('concurrent builds each get a whole bundle', async () => {
  const { cache, options } = program()
  const builds = await Promise.all([1, 2, 3].map(() => cachedBundle(cache, options)))
  for (const build of builds)
    expect(readFileSync(join(build, 'main.js'), 'utf8')).toContain('before')
})
