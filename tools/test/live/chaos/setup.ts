/** Global setup: installs the system packages that the namespace tests need. */
import { readFileSync } from 'node:fs'
import type { TestProject } from 'vitest/node'
import { commandSucceeds, installWithApt } from '../../../src/base/cli/apt.ts'

export default async function setup(project: TestProject) {
  // `npm test` installs nothing that is not in the lockfile.
  if (process.env.RAFT_TESTS === 'quick') return
  if (!project.vitest.state.getPaths().some(needsNamespaces)) return
  // The namespace tests are skipped for other users.
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return
  if (await commandSucceeds('nft', '--version')) return
  const notice = 'Installing iproute2 and nftables with apt-get (once, seconds) …'
  await installWithApt(notice, ['iproute2 nftables faketime', 'iproute2 nftables'])
}

function needsNamespaces(testFile: string): boolean {
  return readFileSync(testFile, 'utf8').includes('(needs root)')
}
