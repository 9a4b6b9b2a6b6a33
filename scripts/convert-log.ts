/**
 * Converts a part 3 log from format 1, whose records had no length field, to today's.
 * The original is kept as a backup: `node --import tsx scripts/convert-log.ts FILE`
 */
import { existsSync, readFileSync, renameSync } from 'node:fs'
import { crc32 } from 'node:zlib'
import type { LogEntry } from '../part3/src/raft.ts'
import { FileStorage } from '../part3/src/storage.ts'

/** Each line starts with a checksum and a space. */
const PREFIX_LENGTH = 9

type Format1Record =
  | { readonly term: number; readonly votedFor: number | null }
  | (LogEntry & { readonly index: number })

const [file = ''] = process.argv.slice(2)
try {
  if (file === '')
    throw new Error('usage: node --import tsx scripts/convert-log.ts FILE')
  const [backupFile, convertedFile] = [`${file}.format-1`, `${file}.converted`]
  for (const name of [backupFile, convertedFile]) {
    if (existsSync(name)) throw new Error(`${name} already exists; move it away`)
  }
  const count = convert(readFileSync(file, 'utf8'), convertedFile)
  renameSync(file, backupFile)
  renameSync(convertedFile, file)
  process.stdout.write(`${file}: ${count} entries; the old file is ${backupFile}\n`)
} catch (error) {
  process.stderr.write(`error: ${(error as Error).message}\n`)
  process.exitCode = 2
}

/** @returns the number of entries in the log. */
function convert(text: string, outputFile: string): number {
  let [term, votedFor]: [number, number | null] = [0, null]
  const log: LogEntry[] = []
  // Anything after the last newline is a torn write.
  for (const [i, line] of text.split('\n').slice(0, -1).entries()) {
    const json = line.slice(PREFIX_LENGTH)
    if (Number(`0x${line.slice(0, PREFIX_LENGTH)}`) !== crc32(json)) {
      throw new Error(`line ${i + 1} of ${file} does not match its checksum`)
    }
    const record: Format1Record = JSON.parse(json)
    if ('index' in record) {
      log.splice(record.index - 1)
      log.push({ term: record.term, command: record.command })
    } else ({ term, votedFor } = record)
  }
  const storage = new FileStorage(outputFile)
  storage.load()
  storage.saveTermAndVote(term, votedFor)
  storage.saveEntries(1, log)
  storage.sync()
  storage.close()
  return log.length
}
