import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { commandSurface } from './commands.ts'
import { exportSurface } from './exports.ts'
import { reportSurface } from './reports.ts'
import { serverSurface } from './servers.ts'
import type { Surface } from './surface.ts'

const COLLECTORS = {
  exports: exportSurface,
  commands: commandSurface,
  servers: serverSurface,
  reports: reportSurface,
}

type Kind = keyof typeof COLLECTORS

export const KINDS = Object.keys(COLLECTORS) as Kind[]

/** Lists one kind of public name that the checkout at `root` offers. */
export async function collectSurface(kind: Kind, root: string): Promise<Surface> {
  const scratch = mkdtempSync(join(tmpdir(), 'raft-surface-'))
  try {
    return await COLLECTORS[kind](root, scratch)
  } finally {
    rmSync(scratch, { recursive: true })
  }
}
