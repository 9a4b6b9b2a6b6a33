/**
 * Puts a log's lines back in the order they were written, and drops the repeats.
 * Timestamps alone can't be trusted, since a clock may step back. Terms decide between
 * the two: they only grow, so the right order is the one that contradicts them least.
 */
import { groupBy } from '../cluster/group-by.ts'
import type { ParsedLine } from '../cluster/record-buffer.ts'
import { compareTimes, isUnique, MAX_JITTER_MS, ownTerm } from './monitor.ts'

export interface Restored {
  readonly lines: readonly ParsedLine[]
  readonly isReversed: boolean
  readonly isSorted: boolean
  readonly repeats: number
  /** A line at which the time steps back, and which was left in place. */
  readonly step: ParsedLine | undefined
}

/** Parses lines again. A parser's results depend on the lines that it saw before. */
type Reparse = (lines: readonly ParsedLine[]) => ParsedLine[]

interface Entry {
  readonly line: ParsedLine
  /** The line's time, or that of the next line that has one. */
  time: number
  server: string | undefined
  /** Breaks a tie between runs: the one that began earlier goes first. */
  rank: number
}

/** Consecutive lines whose time doesn't step back. */
type Run = Entry[]

/** A short log may have more steps back than forward just because its clock changed. */
const MAX_CLOCK_STEPS = 2

export function restoreOrder(saved: readonly ParsedLine[], reparse: Reparse): Restored {
  const forward = restoreRuns([saved])
  const steps = direction(saved)
  if (steps >= 0) return forward
  const flipped = repairTies(reparse(saved.toReversed()))
  const backward = restoreRuns([flipped.some(isMoved) ? reparse(flipped) : flipped])
  const isClockStep =
    steps >= -MAX_CLOCK_STEPS &&
    conflicts(toEntries(backward.lines)) > conflicts(toEntries(saved))
  return isClockStep ? forward : { ...backward, isReversed: true }
}

const isMoved = (line: ParsedLine, i: number, lines: readonly ParsedLine[]): boolean =>
  line.number > (lines[i - 1]?.number ?? Infinity)

/** Merges excerpts of one log, each of which is in order. */
export function mergeExcerpts(excerpts: readonly (readonly ParsedLine[])[]): Restored {
  return restoreRuns(excerpts)
}

function restoreRuns(excerpts: readonly (readonly ParsedLine[])[]): Restored {
  const all = excerpts.flatMap(splitRuns)
  const runs = dropRepeats(all)
  const kept = runs.flat()
  const step = findStep(kept)
  const sorted = runs.length > 1 ? sortRuns(runs) : kept
  const repaired =
    sorted === kept ? kept : toEntries(repairTies(sorted.map(({ line }) => line)))
  const isSorted = excerpts.length > 1 || conflicts(repaired) < conflicts(kept)
  return {
    lines: (isSorted ? repaired : kept).map(({ line }) => line),
    isReversed: false,
    isSorted,
    repeats: all.reduce((sum, run) => sum + run.length, 0) - kept.length,
    step: isSorted ? undefined : step,
  }
}

/** Negative if most of each server's steps in time go backward. */
function direction(lines: readonly ParsedLine[]): number {
  const latest = new Map<string | undefined, ParsedLine>()
  let sum = 0
  let overall = 0
  let previous: ParsedLine | undefined
  for (const line of lines) {
    const { record } = line
    if (record.time === undefined) continue
    sum += compareTimes(record, latest.get(record.server)?.record)
    overall += compareTimes(record, previous?.record)
    latest.set(record.server, line)
    previous = line
  }
  return sum || overall
}

function toEntries(lines: readonly ParsedLine[]): Entry[] {
  return splitRuns(lines).flat()
}

/** Lines without a time, such as a startup banner, belong to the run that follows. */
function splitRuns(lines: readonly ParsedLine[]): Run[] {
  const runs: Run[] = [[]]
  let untimed: Entry[] = []
  let previous: ParsedLine | undefined
  for (const line of lines) {
    const { time, server } = line.record
    untimed.push({ line, time: 0, server, rank: 0 })
    if (time === undefined) continue
    if (compareTimes(line.record, previous?.record) < 0) runs.push([])
    for (const entry of untimed) runs.at(-1)?.push(Object.assign(entry, { time }))
    untimed = []
    previous = line
  }
  for (const entry of untimed)
    runs.at(-1)?.push(Object.assign(entry, { time: previous?.record.time ?? 0 }))
  let server = lines.find(({ record }) => record.server !== undefined)?.record.server
  for (const run of runs) {
    server = run.find((entry) => entry.server !== undefined)?.server ?? server
    for (const entry of run) server = entry.server ??= server
  }
  return runs
}

/**
 * A program can log the same line twice within a timestamp, so a line counts as a repeat
 * only of one in another run. That changes once a run repeats a change of role.
 */
function dropRepeats(runs: readonly Run[]): Run[] {
  const keyOf = ({ line, time }: Entry) =>
    `${Math.floor(time / 1000)} ${line.bytes.toString('latin1').trimEnd()}`
  const keys = runs.map((run) => run.map(keyOf))
  const isDoubled = runs.some((run, i) => repeatsItself(run, keys[i] ?? []))
  const kept = new Map<string, number>()
  return runs
    .map((run, i) => {
      const seen = new Map<string, number>()
      return run.filter((entry, at) => {
        const key = keys[i]?.[at] ?? ''
        const count = isDoubled && entry.time > 0 ? 1 : (seen.get(key) ?? 0) + 1
        seen.set(key, count)
        if (count <= (kept.get(key) ?? 0)) return false
        kept.set(key, count)
        return true
      })
    })
    .filter((run) => run.length > 0)
}

function repeatsItself(run: Run, keys: readonly string[]): boolean {
  const seen = new Map<string, number>()
  const terms = new Map<string | undefined, number>()
  return run.some(({ line: { record }, server }, i) => {
    const { time, term = Infinity } = record
    if (time === undefined || (record.term === undefined && record.event !== 'role'))
      return false
    const isRepeat = seen.get(keys[i] ?? '') === time
    seen.set(keys[i] ?? '', time)
    const isStale = term < (terms.get(server) ?? 0)
    if (record.term !== undefined) terms.set(server, term)
    return isRepeat && (isStale || isUnique(record))
  })
}

function sortRuns(runs: readonly Run[]): Entry[] {
  const entries = runs.flat()
  // Servers whose files were concatenated stay apart, or their lines could be confused.
  const byServer = groupBy(entries, ({ server }) => server)
  const turns = entries.filter(
    ({ server }, i) => server !== entries[i - 1]?.server,
  ).length
  for (const own of groupBy(
    runs.flatMap((run) => [...groupBy(run, ({ server }) => server).values()]),
    ([first]) => first?.server,
  ).values()) {
    joinClockSteps(own).forEach(setSortKeys)
  }
  const groups =
    turns > runs.length + 2 * byServer.size ? [entries] : [...byServer.values()]
  return groups.flatMap((group) =>
    group.sort((a, b) => a.time - b.time || a.rank - b.rank),
  )
}

/** Where the terms carry on across a step back, the lines were in order after all. */
function joinClockSteps(runs: readonly Run[]): Run[] {
  const joined: Run[] = []
  let lastTerm: number | undefined
  for (const run of runs) {
    const terms = run.flatMap(({ line }) => ownTerm(line.record) ?? [])
    const previous = joined.at(-1)
    const carriesOn =
      lastTerm !== undefined &&
      (terms[0] ?? -1) >= lastTerm &&
      (terms.at(-1) ?? -1) > lastTerm
    if (previous && carriesOn) for (const entry of run) previous.push(entry)
    else joined.push([...run])
    lastTerm = terms.at(-1) ?? lastTerm
  }
  return joined
}

function setSortKeys(run: Run): void {
  let time = -Infinity
  for (const entry of run) time = entry.time = Math.max(time, entry.time)
  const start = run[0]?.time
  for (const entry of run)
    entry.rank = Number(entry.time === start) + Number(entry.time < time)
}

/** A descending sort may keep equal timestamps in their order, or reverse them too. */
function repairTies(lines: readonly ParsedLine[]): ParsedLine[] {
  const ties: Entry[][] = []
  for (const entry of toEntries(lines)) {
    const tie = ties.at(-1)
    if (tie?.[0]?.time === entry.time) tie.push(entry)
    else ties.push([entry])
  }
  const votes = ties.map((tie) =>
    tie.length > 1 ? Math.sign(conflicts(tie) - conflicts(tie.toReversed())) : 0,
  )
  const usual = votes.reduce((sum, vote) => sum + vote, 0)
  return ties.flatMap((tie, i) =>
    ((votes[i] || usual) > 0 ? tie.toReversed() : tie).map(({ line }) => line),
  )
}

/** How often a server's term falls, or it campaigns for a term that it has already won. */
function conflicts(entries: readonly Entry[]): number {
  const latest = new Map<string | undefined, Entry['line']['record']>()
  let count = 0
  for (const { line, server } of entries) {
    const { record } = line
    const term = ownTerm(record)
    if (term === undefined) continue
    const before = latest.get(server)
    const { term: previous = 0, role } = before ?? {}
    const hasWon = role === 'Leader' || before?.knownLeader !== undefined
    // A restored server's term falls too, but its clock runs on.
    if (term < previous) count += compareTimes(record, before) > 0 ? 2 : 3
    else if (term === previous && hasWon && record.role === 'Candidate') count += 1
    latest.set(server, record)
  }
  return count
}

function findStep(entries: readonly Entry[]): ParsedLine | undefined {
  const latest = new Map<string | undefined, number>()
  return entries.find(({ line, time, server }) => {
    const before = latest.get(server) ?? time
    latest.set(server, time)
    return time + (line.record.timeResolutionMs ?? 0) + MAX_JITTER_MS < before
  })?.line
}
