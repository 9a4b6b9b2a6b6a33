/** Writes the files that `npm run chaos` and `npm run cluster` keep for the user. */
import { mkdirSync } from 'node:fs'
import { writeFileAtomic } from '../../base/cli/files/atomic-write.ts'

/** Takes the first name, counting from 1, that no other run has, even one saving now. */
export function createNumberedFolder(pathOf: (number: number) => string): string {
  for (let number = 1; ; number += 1) {
    const folder = pathOf(number)
    // This returns nothing if the directory exists.
    if (mkdirSync(folder, { recursive: true })) return folder
  }
}

export function writeNdjson(file: string, rows: readonly object[]): Promise<void> {
  return writeFileAtomic(file, [rows.map((row) => `${JSON.stringify(row)}\n`).join('')])
}
