/**
 * Runs a part's tests against a mutated copy. This is CommonJS because Vite loads an ES
 * module config through a temporary file in node_modules, which may be read-only.
 */
module.exports = {
  test: {
    include: ['test/**/[^.]*.test.ts'],
    // Child processes don't see the mutation, and they are slow.
    exclude: ['test/**/{processes,file-lock}.test.ts'],
    strictTags: false,
    // StrykerJS sets its own timeouts, based on an unmutated run.
    testTimeout: 0,
    cache: false,
    env: { RAFT_SEEDS: '1' },
  },
}
