/** Says why these scenarios passed although a check failed. See harness/check-quorum.ts. */
export function excusedNote(tests: readonly string[]): string {
  return [
    'note: your leader steps down when it is cut off. Raft allows that (CheckQuorum),',
    'so a test that expects otherwise is excused at that check, and counts as passed:',
    ...tests.map((name) => `  ${name}`),
  ].join('\n')
}
