/** Node loads what a Vitest config imports, and Node 20 needs tsx for TypeScript. */
import { tsImport } from 'tsx/esm/api'

export const { partConfig } = await tsImport(
  '../src/course/dotest/part-config.ts',
  import.meta.url,
)
