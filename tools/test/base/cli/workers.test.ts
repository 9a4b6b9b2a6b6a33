import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'
import { expect, onTestFinished, test, vi } from 'vitest'
import { workerCount } from '../../../src/base/cli/workers.ts'

test.each([
  { cores: 16, gb: 7.6, containerGb: 0, workers: 4 },
  { cores: 2, gb: 24, containerGb: 0, workers: 2 },
  { cores: 16, gb: 64, containerGb: 4, workers: 2 },
  { cores: 16, gb: 64, containerGb: 0.5, workers: 1 },
  // Without a limit, Linux may report the largest number.
  { cores: 16, gb: 8, containerGb: 2 ** 34, workers: 4 },
])('$cores cores, $gb GB and a limit of $containerGb GB get $workers workers', (row) => {
  const spies = [
    vi.spyOn(os, 'totalmem').mockReturnValue(row.gb * 2 ** 30),
    vi.spyOn(process, 'constrainedMemory').mockReturnValue(row.containerGb * 2 ** 30),
  ]
  syncBuiltinESMExports()
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore()
    syncBuiltinESMExports()
  })
  expect(workerCount(row.cores)).toBe(row.workers)
})
