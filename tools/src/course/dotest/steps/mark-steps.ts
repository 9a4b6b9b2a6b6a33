/**
 * Compiles calls of `harness/steps/recorder.ts` into the bodies of a file's tests. So
 *
 *     h.submitToServer(id, 5)
 *
 * becomes, on the same line,
 *
 *     __step.end(__step.begin(2), (__step.see(0, (h.submitToServer(__step.see(1, (id)), 5)))))
 *
 * A declaration and a `for … of` get their markers as separate statements (see `quoted.ts`).
 * The numbers refer to a table at the end of the file. The statements' text stays out of
 * the body, because `findAsyncForEach` searches the compiled body.
 */
import MagicString from 'magic-string'
import type { Node } from 'oxc-parser'
import { suspends, walk } from '../../../base/source/syntax-tree.ts'
import { lineAt } from '../../../base/source/text.ts'
import type { Excerpt } from '../../../base/testlog/step.ts'
import type { BodySite, StepSite } from '../../../sim/harness/steps/sites.ts'
import { analyzeStep } from './analyze-step.ts'
import { findSteps, isIterated, type Step } from './statements.ts'
import { type FunctionNode, findTestBodies, type TestBody } from './test-bodies.ts'

type Range = Pick<Node, 'start' | 'end'>

/** The page's source has the rest. */
const MAX_CODE_LENGTH = 200

/**
 * A file with a syntax error is left as it is, for the compiler to report.
 *
 * @param file its name in the log.
 */
export function markSteps(text: string, file: string): { code: string; map: string } {
  const marker = new FileMarker(text, file)
  for (const body of findTestBodies(walk(text, file), text)) marker.markBody(body)
  const { code } = marker
  return {
    code: code.toString(),
    map: code.generateMap({ hires: 'boundary' }).toString(),
  }
}

class FileMarker {
  readonly code: MagicString
  private readonly text: string
  private readonly file: string

  constructor(text: string, file: string) {
    this.code = new MagicString(text)
    this.text = text
    this.file = file
  }

  markBody({ node, excerpt, delegates }: TestBody): void {
    const id = node.start
    this.wrapBody(node, `const __step = __raftSteps.enter(__raftBody${id}());`)
    const { steps, catchBlocks } = findSteps(node)
    if (!delegates)
      for (const { start } of catchBlocks)
        this.code.appendLeft(start + 1, '__step.abandon();')
    const site: BodySite = {
      id,
      source: { file: this.file, excerpts: [this.excerptOf(excerpt)] },
      steps: delegates ? null : steps.map((step, i) => this.mark(step, i, node)),
    }
    // A declaration is hoisted, so it works even if the body runs while the file loads.
    // The later compilers get through a string much faster than through an object literal.
    const json = JSON.stringify(JSON.stringify(site))
    this.code.append(`\nfunction __raftBody${id}() { return JSON.parse(${json}) }`)
  }

  private wrapBody({ body }: FunctionNode, enter: string): void {
    const head = `${enter} try {`
    const tail =
      '} catch (__e) { __step.fail(__e); throw __e } finally { __step.leave() }'
    if (body.type === 'BlockStatement')
      this.code.appendLeft(body.start + 1, head).appendRight(body.end - 1, tail)
    else this.wrap(body, `{ ${head} return `, `${tail} }`)
  }

  private mark(step: Step, index: number, body: FunctionNode): StepSite {
    const { node, start, end, loop, isCleanup } = step
    const analysis = analyzeStep(step)
    const { kind, checks, result, variables, named, comparedFields, methods } = analysis
    const seen = result ? [result, ...named] : named
    const afterward = [
      analysis.isDestructuredCheck ? '__step.checked(true);' : '',
      variables ? `__step.see(${seen.length}, ${variables});` : '',
    ]
    this.delimit(step, `__step.begin(${index})`, afterward.join(''))
    const wrappers = [
      ...checks.map((each) => ({ node: each, call: 'checked(' })),
      ...seen.map((each, i) => ({ node: each, call: `see(${i}, ` })),
    ]
    // The outer expressions first, so that the calls nest.
    wrappers.sort((a, b) => a.node.start - b.node.start || b.node.end - a.node.end)
    for (const { node, call } of wrappers) {
      if (node.type === 'AwaitExpression') this.wrap(node, `(__step?.${call}(`, ')))')
      else this.wrap(node, `__step.${call}(`, '))')
    }
    const labels = seen.map((each) => (each === result ? null : this.oneLine(each)))
    return {
      line: lineAt(this.text, start),
      lastLine: lineAt(this.text, start + this.text.slice(start, end).trimEnd().length),
      code: this.oneLine({ start, end }),
      kind,
      labels: variables ? [...labels, null] : labels,
      comparedFields,
      methods,
      hasAwait: suspends(node),
      loopLine: lineAt(this.text, (loop?.node ?? body).start),
      isCleanup,
    }
  }

  /** Adds the markers for a step's beginning and its end. */
  private delimit(step: Step, begin: string, beforeEnd: string): void {
    const { node, loop } = step
    const end = `;${beforeEnd} __step.end();`
    if (loop && isIterated(step)) {
      // Each round fetches an item and may destructure it, which can fail too.
      this.wrap({ start: loop.start, end: loop.node.end }, `{ ${begin};`, `${end} }`)
      this.wrap(loop.node.body, `{ ${end}`, `; ${begin} }`)
    } else if (node.type === 'VariableDeclaration' && node.kind !== 'var') {
      this.wrap(node, `;${begin};`, end)
    } else if (/Statement$|Declaration$/.test(node.type)) {
      this.wrap(node, `{ ${begin};`, `${end} }`)
      if ('body' in node) this.wrap(node.body as Node, '{', '; __step.endRound() }')
    } else this.wrap(node, `__step.end(${begin}, (`, '))')
  }

  /** A later call for the same range goes inside an earlier one. */
  private wrap({ start, end }: Range, before: string, after: string): void {
    // The space is for code such as `return(x)`.
    this.code.appendRight(start, ` ${before}`).prependLeft(end, after)
  }

  /** Whole lines, so that the indentation is right. */
  private excerptOf({ start, end }: Node): Excerpt {
    const line = lineAt(this.text, start)
    const text = this.text.slice(this.text.lastIndexOf('\n', start) + 1, end)
    return { line, text: text.replaceAll('\r\n', '\n') }
  }

  /** Undoes a formatter's line breaks. */
  private oneLine({ start, end }: Range): string {
    const code = this.text
      .slice(start, end)
      .replace(/^\s*\/\/.*$/gm, '')
      .replace(/(?<=[([])\s*\n\s*|,?\s*\n\s*(?=[)\]]|\.\w)/g, '')
      .replace(/,\s*\n\s*(?=})|\s*\n\s*/g, ' ')
      .replace(/;?\s*$/, '')
    return code.length > MAX_CODE_LENGTH ? `${code.slice(0, MAX_CODE_LENGTH)}…` : code
  }
}
