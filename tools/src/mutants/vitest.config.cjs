/**
 * Runs a part's tests against a mutated copy. This is CommonJS because Vite loads an ES
 * module config through a temporary file in node_modules, which may be read-only.
 */
module.exports = {
  test: {
    include: ['test/**/*.test.ts'],
    // Separate processes do not have the change, and take long.
    exclude: ['test/**/{processes,storage-lock}.test.ts'],
    // StrykerJS ends tests that take too long, and knows their time without a change.
    testTimeout: 0,
    cache: false,
    env: { RAFT_SEEDS: '1' },
  },
}
