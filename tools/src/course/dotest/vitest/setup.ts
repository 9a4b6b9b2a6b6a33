/** Runs in the test thread, before each test file. */
import { guardTests } from '../../../sim/harness/for-setup.ts'

guardTests()
