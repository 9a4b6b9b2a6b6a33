/** Finds which of the student's methods cause a failure, by delta debugging. */

/**
 * Finds a minimal set of methods that must be replaced to make a test pass.
 * @param passesWith runs the test with the solution in place of the given methods.
 * @returns an empty list if it fails even with every method replaced.
 */
export async function findMistake(
  methods: readonly string[],
  holdsWith: (given: readonly string[]) => Promise<boolean>,
): Promise<readonly string[]> {
  if (methods.length === 0 || !(await holdsWith(methods))) return []
  let left = [...methods]
  for (let size = Math.ceil(left.length / 2); size >= 1; size = half(size)) {
    for (let at = 0; at < left.length && left.length > size; ) {
      const fewer = left.toSpliced(at, size)
      if (await holdsWith(fewer)) left = fewer
      else at += size
    }
  }
  return left
}

function half(size: number): number {
  return size === 1 ? 0 : Math.ceil(size / 2)
}
