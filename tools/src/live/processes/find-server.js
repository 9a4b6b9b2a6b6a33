/** This file is JavaScript because `bin/start.js` loads it before anything is compiled. */
import { existsSync, readdirSync, realpathSync } from 'node:fs'
import { basename, join } from 'node:path'
import { fileURLToPath } from 'node:url'

const ROOT = fileURLToPath(new URL('../../../..', import.meta.url))

export function findServer(folder) {
  // An upgrade leaves this copy of the server program in place if the learner edited it.
  const own = join(folder, 'src/operation')
  if (existsSync(join(own, 'main.ts')))
    return { entry: join(own, 'main.ts'), sources: own }
  const parts = readdirSync(join(ROOT, 'server/bin')).flatMap(
    (file) => /^part\d+(?=\.ts$)/.exec(file) ?? [],
  )
  // A part that a reader has added began as a copy of the last one.
  const [name] = /^part\d+/.exec(basename(folder)) ?? []
  const part = parts.includes(name) ? name : parts.sort().at(-1)
  const real = realpathSync(folder)
  return {
    entry: join(ROOT, `server/bin/${part}.ts`),
    sources: join(ROOT, 'server/src'),
    copy: real === realpathSync(join(ROOT, part)) ? undefined : real,
  }
}
