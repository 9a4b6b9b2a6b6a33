/** Runs the quick tools with --json, and lists the fields of their reports. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { fieldsOf, itemsOf, type Surface } from './surface.ts'

/** Not linearizable, so that the report includes a violation. */
const HISTORY = [
  { process: 0, type: 'invoke', f: 'write', value: 1 },
  { process: 0, type: 'ok', f: 'write', value: 1 },
  { process: 0, type: 'invoke', f: 'read' },
  { process: 0, type: 'ok', f: 'read', value: 2 },
]

export async function reportSurface(root: string, scratch: string): Promise<Surface> {
  const history = join(scratch, 'history.ndjson')
  writeFileSync(history, HISTORY.map((event) => JSON.stringify(event)).join('\n'))
  const output = ['--no-open', '--out-dir', scratch]
  const oneSeed = ['--seeds', '1', '--jobs', '1', ...output]
  const runs = {
    explore: ['part1', ...oneSeed],
    'explore --every': ['part1', '--limit', '1', ...output],
    'gallery run': ['figure-8', ...oneSeed],
    linearizable: [history],
    'puzzle --list': [],
  }
  const items: string[] = []
  for (const [name, args] of Object.entries(runs)) {
    const [tool, ...mode] = name.split(' ')
    const command = [`tools/src/${tool}/cli.ts`, ...mode, ...args, '--json']
    const { stdout } = await execa('node', ['--import', 'tsx', ...command], {
      cwd: root,
      reject: false,
    })
    items.push(...itemsOf(name, fieldsOf(JSON.parse(stdout || 'null'))))
  }
  return items
}
