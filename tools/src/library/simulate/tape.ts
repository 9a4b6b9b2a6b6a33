/**
 * Records what calls returned or threw, and plays that back. A failed run is repeated to
 * write its log, and a nondeterministic machine might not fail the second time.
 */
export class Tape {
  private readonly records: ({ value: unknown } | { error: unknown })[] = []
  private position = 0

  call<T>(work: () => T): T {
    try {
      this.records[this.position] ??= { value: work() }
    } catch (error) {
      this.records[this.position] = { error }
    }
    const record = this.records[this.position]
    this.position += 1
    if (record && 'error' in record) throw record.error
    return record?.value as T
  }

  rewind(): void {
    this.position = 0
  }
}
