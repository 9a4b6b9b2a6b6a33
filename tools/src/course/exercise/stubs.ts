/** Turns a part's sources into an exercise's. */
import type { Files } from '../../base/parts/files.ts'
import { membersUsedBy, printWithout } from '../../base/source/declarations.ts'
import { stubOutBodies } from './editing/bodies.ts'
import { blockOf, leavesOf } from './editing/parse.ts'
import { helperSymbols, parseSymbol, readPlan, type SymbolToWrite } from './plan.ts'

/** @param stage the first one to stub out, counting from 1. */
export function stubbedSources(
  root: string,
  part: string,
  files: Files,
  stage: number,
): Files {
  const toWrite = symbolsFrom(root, part, stage)
  const sources = [...files].filter(([file]) => file.startsWith('src/'))
  return new Map(
    sources.map(([file, text]) => {
      const symbols = symbolsIn(file, toWrite)
      if (symbols.length === 0) return [file, text]
      return [
        file,
        withoutUnusedHelpers(stubOutBodies(text, file, symbols), file, symbols),
      ]
    }),
  )
}

export function symbolsFrom(root: string, part: string, stage: number): SymbolToWrite[] {
  const { stages } = readPlan(root, part)
  return stages.slice(stage - 1).flatMap(({ write }) => write)
}

export function symbolsIn(
  file: string,
  symbols: readonly SymbolToWrite[],
): SymbolToWrite[] {
  return symbols.filter(({ symbol }) => parseSymbol(symbol).file === file)
}

/** Our helpers would give away the methods that they are part of. */
export function withoutUnusedHelpers(
  text: string,
  file: string,
  symbols: readonly SymbolToWrite[],
): string {
  return symbols.flatMap(helperSymbols).reduce((result, helper) => {
    const { name } = parseSymbol(helper)
    const isUsed = leavesOf(result, file).flatMap(membersUsedBy).includes(name)
    return isUsed ? result : printWithout(blockOf(result, file), [name])
  }, text)
}
