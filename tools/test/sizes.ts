import { test } from 'vitest'

/** Defines a stress test twice: at a small size, and at full size with the `slow` tag. */
export function testAtSizes(
  name: string,
  { quick, full }: { readonly quick: number; readonly full: number },
  run: (size: number) => void | Promise<void>,
): void {
  test(name, () => run(quick))
  test(`${name}, at full size`, { tags: 'slow' }, () => run(full))
}
