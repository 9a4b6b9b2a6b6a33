import { UsageError } from '../cli/exit.ts'
import { installGuard } from '../diagnose/guard.ts'
import type { Part } from '../simulator/index.ts'

/** Loads a part from its compiled code. @throws UsageError if that fails. */
export async function loadPart(code: string): Promise<Part> {
  installGuard()
  const url = `data:text/javascript;base64,${Buffer.from(code).toString('base64')}`
  const { part } = await importModule(url)
  if (part) return part
  throw new UsageError('this part’s test/lab.ts does not export "part"')
}

async function importModule(url: string): Promise<{ readonly part?: Part }> {
  try {
    return await import(/* @vite-ignore */ url)
  } catch (error) {
    const reason = error instanceof Error ? `${error.name}: ${error.message}` : error
    throw new UsageError(`the part cannot be loaded: ${reason}`)
  }
}
