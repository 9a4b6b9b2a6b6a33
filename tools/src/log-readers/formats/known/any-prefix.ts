/** Joins patterns that start with `^`, so that most lines are rejected in one step. */
export function anyPrefix(patterns: readonly RegExp[], flags = ''): RegExp {
  // With an anchor in each alternative, V8 would still try every position.
  return new RegExp(
    `^(?:${patterns.map(({ source }) => source.slice(1)).join('|')})`,
    flags,
  )
}
