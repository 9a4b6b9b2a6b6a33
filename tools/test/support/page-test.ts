import { inject, test } from 'vitest'
import type {} from '../repo/browser/setup.ts'

/** A test that needs a browser. It is skipped if setup.ts found none. */
export const pageTest = test.skipIf(!inject('hasBrowser'))
