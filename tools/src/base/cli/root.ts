import { join } from 'node:path'

/** The root directory of the repository. */
export const ROOT = join(import.meta.dirname, '../../../..')
