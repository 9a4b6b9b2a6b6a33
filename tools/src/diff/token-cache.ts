/** Caches tokenized lines, since adjacent parts share most of their code. */

/** The part of shiki that is used here. The site has its own version of it. */
interface Highlighter {
  getInternalContext(): Context
}

interface Context {
  setTheme(theme: never): { readonly theme: { readonly name: string } }
  getLanguage(language: never): Grammar
}

interface Grammar {
  tokenizeLine2(line: string, state: State | null, limitMs?: number): Tokens
}

/** The comments, blocks and templates that a line begins in. */
interface State {
  readonly depth: number
}

interface Tokens {
  ruleStack: State
  readonly stoppedEarly: boolean
}

/** One theme's tokenized lines, by their starting state. */
interface ThemeCache {
  readonly lines: Map<State | null, Map<string, Tokens>>
  /** The top-level state. */
  root: State | null
}

/** The time limit for retrying a line that timed out. No real line needs this long. */
const RETRY_TIMEOUT_MS = 10_000

const cachedHighlighters = new WeakSet<Highlighter>()

/** Makes a highlighter tokenize each line only once per starting state. */
export function cacheTokenizedLines(highlighter: Highlighter): void {
  if (cachedHighlighters.has(highlighter)) return
  cachedHighlighters.add(highlighter)
  const context = highlighter.getInternalContext()
  const { setTheme, getLanguage } = context
  const grammars = new WeakSet<Grammar>()
  let theme = ''
  context.setTheme = (name) => {
    const found = setTheme(name)
    theme = found.theme.name
    return found
  }
  context.getLanguage = (name) => {
    const grammar = getLanguage(name)
    if (!grammars.has(grammar)) memoizeGrammar(grammar, () => theme)
    grammars.add(grammar)
    return grammar
  }
}

function memoizeGrammar(grammar: Grammar, themeInUse: () => string): void {
  const tokenize = grammar.tokenizeLine2.bind(grammar)
  const themes = new Map<string, ThemeCache>()
  grammar.tokenizeLine2 = (line, state, limitMs) => {
    const theme = themeInUse()
    const cache = themes.get(theme) ?? { lines: new Map(), root: null }
    themes.set(theme, cache)
    const lines = cache.lines.get(state) ?? new Map<string, Tokens>()
    cache.lines.set(state, lines)
    const cached = lines.get(line)
    if (cached) return cached
    const first = tokenize(line, state, limitMs)
    // The first lines wait for the language's rules to be compiled. On a busy machine
    // that can exceed the limit for a line, and the text would go on in a wrong state.
    const tokens = first.stoppedEarly ? tokenize(line, state, RETRY_TIMEOUT_MS) : first
    // Each file gets its own root state. They are all equal, so share one cache key.
    if (tokens.ruleStack.depth === 1) {
      cache.root ??= tokens.ruleStack
      tokens.ruleStack = cache.root
    }
    if (!tokens.stoppedEarly) lines.set(line, tokens)
    return tokens
  }
}
