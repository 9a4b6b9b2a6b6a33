import { sep } from 'node:path'
import { UsageError } from './exit.ts'

const UNSUPPORTED_CHARACTERS = {
  // It treats file paths as URLs without escaping them.
  Vite: /[#?%]/,
  // It treats absolute paths as globs, and would find nothing to mutate.
  StrykerJS: /\[.+\]|\{.*,.*\}|[!+@*]\(.*\)/,
}

/** @throws UsageError naming the folder to rename if the tool cannot work in this path. */
export function assertPathSupported(
  tool: keyof typeof UNSUPPORTED_CHARACTERS,
  path: string,
): void {
  for (const name of path.split(sep)) {
    const [match] = UNSUPPORTED_CHARACTERS[tool].exec(name) ?? []
    if (match === undefined) continue
    throw new UsageError(
      `the folder name "${name}" contains "${match}", which ${tool} does not support ` +
        'in a path; rename that folder or move the checkout',
    )
  }
}
