import { RE2JS } from 're2js'

/**
 * Compiles a user-supplied regular expression into an unanchored predicate. RE2 matches
 * in linear time, whereas JavaScript's engine can backtrack forever.
 */
export function compileSafeRegex(
  expression: string,
  options: { readonly ignoreCase?: boolean } = {},
): (text: string) => boolean {
  const flags = options.ignoreCase ? RE2JS.CASE_INSENSITIVE : 0
  const pattern = RE2JS.compile(expression, flags)
  return (text) => pattern.matcher(text).find()
}
