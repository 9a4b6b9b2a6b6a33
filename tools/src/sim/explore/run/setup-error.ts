/** Reports a SetupError as a usage error, with the file and line that caused it. */
import { existsSync, readFileSync } from 'node:fs'
import { SourceMap } from 'node:module'
import { fileURLToPath } from 'node:url'
import { UsageError } from '../../../base/cli/exit.ts'
import { relativePath } from '../../../base/cli/platform.ts'
import type { Part } from '../../simulator/index.ts'
import { framesOf, SetupError } from '../../simulator/setup-error.ts'
import { sourceStack } from './load.ts'

const MAX_PLACES = 4

/** The file, line and column that a stack frame ends with. */
const POSITION = /(?:\(|at )([^()]+):(\d+):(\d+)\)?$/

/** Returns any other error as it is. */
export function explainSetupError(part: Part, error: unknown): unknown {
  if (!(error instanceof SetupError)) return error
  const places = framesOf(error).flatMap((frame) => placeOf(part, frame) ?? [])
  const lines = [...new Set(places)]
    .slice(0, MAX_PLACES)
    .map((place, i) => `${i === 0 ? 'at' : 'called from'} ${place}`)
  return new UsageError([error.message, ...lines].join('\n'))
}

/** A frame is in the compiled part, in a bundle of the tools, or in a source file. */
function placeOf(part: Part, frame: string): string | null {
  const inPart = sourceStack(part, frame)
  const [, file = '', line, column] = POSITION.exec(inPart || frame) ?? []
  if (inPart) return `${file}:${line}`
  if (!line || /^(node|data):/.test(file)) return null
  const path = file.startsWith('file:') ? fileURLToPath(file) : file
  if (!existsSync(`${path}.map`)) return `${relativePath(process.cwd(), path)}:${line}`
  const sourceMap = new SourceMap(JSON.parse(readFileSync(`${path}.map`, 'utf8')))
  const origin = sourceMap.findOrigin(Number(line), Number(column))
  if (!('fileName' in origin)) return null
  const source = fileURLToPath(new URL(origin.fileName, file))
  return `${relativePath(process.cwd(), source)}:${origin.lineNumber}`
}
