/** Finds which of the student's methods cause a failure, by delta debugging. */

/**
 * Finds a minimal set of methods that must be replaced to make a test pass.
 * @param passesWith runs the test with the solution in place of the given methods.
 * @returns an empty list if it fails even with every method replaced.
 */
export async function bisectMethods(
  methods: readonly string[],
  passesWith: (replaced: readonly string[]) => Promise<boolean>,
): Promise<readonly string[]> {
  if (methods.length === 0 || !(await passesWith(methods))) return []
  let suspects = [...methods]
  for (let size = Math.ceil(suspects.length / 2); size >= 1; size = half(size)) {
    for (let at = 0; at < suspects.length && suspects.length > size; ) {
      const fewer = suspects.toSpliced(at, size)
      if (await passesWith(fewer)) suspects = fewer
      else at += size
    }
  }
  return suspects
}

function half(size: number): number {
  return size === 1 ? 0 : Math.ceil(size / 2)
}
