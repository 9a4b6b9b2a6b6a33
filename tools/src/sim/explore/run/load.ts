import { SourceMap } from 'node:module'
import { UsageError } from '../../../base/cli/exit.ts'
import { SOURCE_MAP_MARKER } from '../../../base/parts/source-map.ts'
import { installGuard } from '../../diagnose/guard.ts'
import type { Part } from '../../simulator/index.ts'

const sourceMaps = new WeakMap<Part, string>()

/** Loads a part from its compiled code. @throws UsageError if that fails. */
export async function loadPart(compiled: string): Promise<Part> {
  installGuard()
  const [code = '', sourceMap] = compiled.split(SOURCE_MAP_MARKER)
  const url = `data:text/javascript;base64,${Buffer.from(code).toString('base64')}`
  const { part } = await importModule(url)
  if (!part) throw new UsageError('this part’s test/lab.ts does not export "part"')
  if (sourceMap) sourceMaps.set(part, sourceMap)
  return part
}

/** The frames of a stack that are in a loaded part, with their source files and lines. */
export function sourceStack(part: Part, stack: string): string {
  const text = sourceMaps.get(part)
  if (!text || !stack) return ''
  const sourceMap = new SourceMap(JSON.parse(text))
  const frames = [...stack.matchAll(/^( +at .*?)data:\S+:(\d+):(\d+)(\)?)$/gm)]
  return frames
    .flatMap(([, before, line, column, after]) => {
      const place = sourceMap.findOrigin(Number(line), Number(column))
      if (!('fileName' in place)) return []
      const { fileName, lineNumber, columnNumber } = place
      return `${before}${fileName}:${lineNumber}:${columnNumber}${after}`
    })
    .join('\n')
}

async function importModule(url: string): Promise<{ readonly part?: Part }> {
  try {
    return await import(/* @vite-ignore */ url)
  } catch (error) {
    const reason = error instanceof Error ? `${error.name}: ${error.message}` : error
    throw new UsageError(`the part cannot be loaded: ${reason}`)
  }
}
