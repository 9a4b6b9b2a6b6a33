/** Divides a source file among its declarations. */
import { findDefinitions } from '../../base/source/definitions.ts'

export interface Declaration {
  /** As in an excerpt's marker: `Reads.add`. */
  readonly symbol: string
  /** Without the class: `add`. */
  readonly name: string
  readonly isField: boolean
  /** From 1, and including the comment above it. */
  readonly firstLine: number
  readonly lastLine: number
}

const COMMENT_LINE = /^\s*(\/\/|\/\*|\*)/

/** An interface is one declaration, while a class is divided into its members. */
export function findDeclarations(text: string, path: string): Declaration[] {
  const lines = text.split('\n')
  return findDefinitions(text, path)
    .filter(({ kind }) => kind !== 'class' && kind !== 'signature')
    .map(({ name: symbol, kind, firstLine, lastLine }) => {
      while (COMMENT_LINE.test(lines[firstLine - 2] ?? '')) firstLine -= 1
      const name = symbol.replace(/^\w+\./, '')
      return { symbol, name, isField: kind === 'field', firstLine, lastLine }
    })
}
