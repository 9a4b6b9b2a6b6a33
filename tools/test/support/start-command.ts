import { execa } from 'execa'
import { onTestFinished } from 'vitest'
import { ROOT } from '../../src/base/cli/root.ts'

export const SERVER_PARTS = ['part4', 'part5', 'part6', 'part7']

/** The command line of one of the tools that run real servers. */
export function toolCommand(name: string, ...args: readonly string[]): string[] {
  return [process.execPath, '--import', 'tsx', `tools/src/live/${name}/cli.ts`, ...args]
}

/** Runs a command in the repository until it exits. */
export async function run(
  [file = '', ...args]: readonly string[],
  env: Record<string, string> = {},
) {
  const child = execa(file, args, { cwd: ROOT, env, reject: false })
  onTestFinished(() => void child.kill())
  const { exitCode, stdout, stderr } = await child
  return { exitCode, stdout, stderr }
}
