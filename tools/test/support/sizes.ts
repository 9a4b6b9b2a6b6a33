import { test } from 'vitest'

/** Defines a stress test twice: at a small size, and at full size for `.ci/run --full`. */
export function testAtSizes(
  name: string,
  { quick, full }: { readonly quick: number; readonly full: number },
  run: (size: number) => void | Promise<void>,
): void {
  test(name, () => run(quick))
  test(`${name}, at full size`, { tags: ['slow', 'exhaustive'] }, () => run(full))
}

/** Options for a variant of a slow test. CI runs the samples, and the rest with --full. */
export function exhaustiveUnless(isSample: boolean): { tags: string[] } {
  return { tags: isSample ? [] : ['exhaustive'] }
}
