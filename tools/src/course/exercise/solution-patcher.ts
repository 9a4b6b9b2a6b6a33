/**
 * Swaps methods from the solution into the student's sources. This lets us test
 * unfinished code, and locate a bug by finding the swap that makes it go away.
 */
import { join } from 'node:path'
import { transformSync } from 'esbuild'
import { readText } from '../../base/cli/files/read-text.ts'
import { findSource } from '../../base/parts/files.ts'
import {
  type Block,
  type Declaration,
  leafDeclarations,
  leavesByName,
  membersNeededBy,
  parseDeclarations,
  printBlock,
} from '../../base/source/declarations.ts'
import { findSyntaxError } from '../../base/source/definitions.ts'
import { isWritten } from './editing/bodies.ts'
import { withPrivateNames } from './editing/rename.ts'
import {
  type ExercisePlan,
  helperOwners,
  methodsOf,
  methodsUpTo,
  parseSymbol,
} from './plan.ts'

/** The text to run in place of some files, by their absolute paths. */
export type SourceOverrides = ReadonlyMap<string, string>

interface Source {
  readonly path: string
  /** Relative to the part. */
  readonly file: string
  readonly student: Block
  /** The solution's declarations, by name. */
  readonly solution: ReadonlyMap<string, Declaration>
}

/** Methods are named as in a plan: `src/raft.ts#ConsensusModule.requestVote`. */
export class SolutionPatcher {
  /** The methods that are still stubs, in plan order. */
  readonly missing: readonly string[]
  /** The methods that differ from the solution, in plan order. */
  readonly written: readonly string[]
  private readonly sources: readonly Source[]
  /** A helper is blamed and replaced along with the method that it's part of. */
  private readonly owners: ReadonlyMap<string, string>

  /** @returns null if a file is missing or invalid. Loading it will report why. */
  static of(
    root: string,
    part: string,
    folder: string,
    plan: ExercisePlan,
  ): SolutionPatcher | null {
    const symbols = methodsOf(plan).map(({ symbol }) => symbol)
    // A bug can also be in code that was carried over from an earlier exercise.
    const inherited = methodsUpTo(root, part).map(({ symbol }) => symbol)
    const files = new Set([...symbols, ...inherited].map((s) => parseSymbol(s).file))
    const sources = [...files].flatMap((file): Source[] => {
      const path = findSource(folder, file)
      const text = path === null ? null : readText(join(folder, path))
      if (path === null || text === null || findSyntaxError(text, path)) return []
      const reference = withPrivateNames(readText(join(root, part, file)), text, file)
      const solution = leavesByName(reference, file)
      const student = parseDeclarations(text, path)
      return [{ file, path: join(folder, path), student, solution }]
    })
    const isLoaded = (symbol: string) =>
      sources.some(({ file }) => file === parseSymbol(symbol).file)
    if (!symbols.every(isLoaded)) return null
    return new SolutionPatcher(sources, symbols, helperOwners(root, part))
  }

  private constructor(
    sources: readonly Source[],
    symbols: readonly string[],
    owners: ReadonlyMap<string, string>,
  ) {
    this.sources = sources
    this.owners = owners
    const methods = sources.flatMap(({ file, student, solution }) =>
      leafDeclarations(student).flatMap((leaf) => {
        const [body, reference] = [bodyOf(leaf), bodyOf(solution.get(leaf.name))]
        return body && reference
          ? [{ symbol: this.methodOf(file, leaf.name), body, reference }]
          : []
      }),
    )
    const rank = ({ symbol }: { symbol: string }) =>
      symbols.includes(symbol) ? symbols.indexOf(symbol) : symbols.length
    methods.sort((a, b) => rank(a) - rank(b))
    const symbolsIn = (some: typeof methods) => [...new Set(some.map((m) => m.symbol))]
    this.missing = symbolsIn(methods.filter(({ body }) => !isWritten(body)))
    this.written = symbolsIn(
      methods.filter(({ body, reference }) => !isSameCode(body, reference)),
    ).filter((symbol) => !this.missing.includes(symbol))
  }

  /**
   * The student's files, using the solution for these methods and for all stubs.
   * Everything else stays, on the same line.
   */
  with(symbols: readonly string[]): SourceOverrides {
    const replaced = new Set([...this.missing, ...symbols])
    const texts = this.sources.map(({ file, path, student, solution }) => {
      const isReplaced = ({ name, bodyStart }: Declaration) =>
        bodyStart !== null && replaced.has(this.methodOf(file, name))
      return [path, printBlock(patchBlock(student, solution, isReplaced))] as const
    })
    return new Map(texts)
  }

  private methodOf(file: string, name: string): string {
    const symbol = `${file}#${name}`
    return this.owners.get(symbol) ?? symbol
  }
}

/** Swaps in the solution's declarations. By default, the others keep their lines. */
export function patchBlock(
  block: Block,
  solution: Source['solution'],
  isReplaced: (declaration: Declaration) => boolean,
  print: (declaration: Declaration) => string = onOneLine,
): Block {
  const swappedIn = new Set<Declaration>()
  const members = block.members.map((student) => {
    if (student.block) {
      return {
        ...student,
        text: printBlock(patchBlock(student.block, solution, isReplaced, print)),
      }
    }
    const reference = solution.get(student.name)
    if (!reference || !isReplaced(student)) return student
    swappedIn.add(reference)
    // The signature comes along, since the student may have renamed a parameter.
    const padding = '\n'.repeat(student.text.split('\n').length - 1)
    return { ...student, text: print(reference) + padding }
  })
  // Our methods may use members that the student has renamed or deleted.
  const present = new Set(block.members.map(({ name }) => name))
  const absent = membersNeededBy([...swappedIn], (name) =>
    present.has(name) ? undefined : solution.get(name),
  )
  const head = block.head + absent.map((each) => `${print(each)};`).join('')
  return { ...block, head, members }
}

/** @returns null unless it is a function or a method. */
function bodyOf(declaration: Declaration | undefined): string | null {
  if (!declaration || declaration.bodyStart === null) return null
  return declaration.text.slice(declaration.bodyStart)
}

function onOneLine(declaration: Declaration): string {
  const { text, bodyStart } = declaration
  const body = bodyOf(declaration) ?? ''
  const signature = text.slice(0, bodyStart ?? undefined).replaceAll(/\s\/\/.*/g, '')
  return signature.replaceAll('\n', ' ') + (body && (minifyBody(body) ?? body))
}

function isSameCode(one: string, other: string): boolean {
  if (one === other) return true
  const minified = minifyBody(one)
  return minified !== null && minified === minifyBody(other)
}

const WRAPPER_PREFIX = 'class A { async *m()'

/** A body without types, comments and line breaks; null if it cannot compile alone. */
function minifyBody(body: string): string | null {
  // A #private name must be declared by the class around it.
  const names = [...new Set(body.match(/(?<=this\.)#[\w$]+/g))]
  try {
    const options = { loader: 'ts', minifyWhitespace: true, logLevel: 'silent' } as const
    const source = `${WRAPPER_PREFIX} ${body}\n${names.join(';')} }`
    const { code } = transformSync(source, options)
    return /^class A\{async\*m\(\)(\{.*\})[#\w$;]*\}\s*$/s.exec(code)?.[1] ?? null
  } catch {
    return null
  }
}
