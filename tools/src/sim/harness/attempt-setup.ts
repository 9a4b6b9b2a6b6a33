/** Runs in the test thread, before each test file. */
import { trackAttempts } from './attempts.ts'

trackAttempts()
