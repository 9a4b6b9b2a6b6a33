/** The Node APIs that storage scenarios use. The site swaps in an in-memory version. */
export { default as fs } from 'node:fs'
export { syncBuiltinESMExports } from 'node:module'
export { tmpdir } from 'node:os'
export { join } from 'node:path'
export { isDeepStrictEqual } from 'node:util'
