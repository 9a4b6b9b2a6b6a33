/** Runs in the test thread, before each test file. */
import { logTests } from './for-setup.ts'

// Only an import in this file goes through Vitest, and so gets the tests' copy of a module.
logTests((file) => import(file))
