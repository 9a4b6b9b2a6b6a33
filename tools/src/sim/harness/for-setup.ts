/**
 * What Vitest's setup files import. dotest.sh prebuilds this along with the harness, so
 * that both share one test log.
 */
export { guardTests } from '../diagnose/test-setup.ts'
export { logTests } from './log-tests.ts'
