/** Runs in the test thread, before each test file. */
import { guardTests } from '../harness/for-setup.ts'

guardTests()
