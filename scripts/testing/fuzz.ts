/** Runs every property test with fresh seeds. Usage: fuzz.ts [SECONDS] */
import { spawnSync } from 'node:child_process'

const FILES =
  'repo/fuzz $(grep -rl --include=*.test.ts fast-check part*/test playground/test tools/test)'

const { status } = spawnSync(`exec vitest run ${FILES}`, {
  shell: true,
  stdio: 'inherit',
  env: { ...process.env, FUZZ_SECONDS: process.argv[2] || '60' },
})
process.exitCode = status ?? 1
