/**
 * Marks a fragment of a part's code that a test relies on. `npm run check` reports it
 * when that code changes, and `npm run propagate` follows renames. Pass plain literals.
 *
 * @param _source a file, or a part's name for its `raft.ts`.
 */
export function quote(_source: string, fragment: string): string {
  return fragment
}
