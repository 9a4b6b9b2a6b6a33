/**
 * Makes a server that runs a learner's code say where that code throws.
 *
 * A server turns some errors into plain messages, which suits a full disk, but hides the
 * line of a bug. Some of that code is in the learner's folder, so we adapt it as it's
 * compiled. This file is JavaScript because `bin/start.js` loads it before anything is
 * compiled.
 */
import { join, sep } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'

/** A catch clause that keeps only the message: at startup, in storage, or for a 500. */
const LOSSY_CATCH =
  /\bcatch \((\w+)(?:: \w+)?\) \{(?=[^}]*(?:new St(?:art|orage)Error|onError)\()/g

/** Code that we provide, whose errors are about the machine or the command line. */
const PLUMBING_FILE = /^(operation\/|(api|storage\/platform)\.ts$)/

/**
 * Keeps every line's number.
 *
 * @param name like `exercises/part4`. It goes into the help text and the default data
 *   directory, so that a learner's servers never open the data of ours.
 */
export function adaptSource(text, name) {
  return text
    .replace(/(?<=^export const PART =)/m, () => ` ${JSON.stringify(name)} ??`)
    .replace(LOSSY_CATCH, '$& process.emit("caughtException", $1);')
}

/** Where a learner's code threw, or null if the error is not a bug in that code. */
export function locateBug(error, name) {
  if (!(error instanceof Error) || 'syscall' in error || error.name === 'StorageError')
    return null
  const folder = join(
    fileURLToPath(new URL('../../../..', import.meta.url)),
    name,
    'src/',
  )
  const stack = String(error.stack).replaceAll(pathToFileURL(folder).href, () => folder)
  for (const frame of stack.split(folder).slice(1)) {
    const [, file, line] = /^(.+?):(\d+):\d+/.exec(frame.replaceAll(sep, '/')) ?? []
    if (file && !PLUMBING_FILE.test(file))
      return { file: `${name}/src/${file}`, line: Number(line), problem: error.message }
  }
  return null
}

/**
 * Reports each line that throws, once: to the cluster that started us, or else on stderr.
 *
 * @param mapToSources points an error's stack trace at the sources.
 */
export function reportBugs(name, mapToSources) {
  const reported = new Set()
  const report = (error) => {
    mapToSources(error)
    const bug = locateBug(error, name)
    const place = bug && `${bug.file}:${bug.line}`
    if (!bug || reported.has(place)) return false
    reported.add(place)
    if (process.connected) process.send(bug)
    else
      process.stderr.write(`error: ${place}: ${bug.problem.replace(/\p{Cc}/gu, ' ')}\n`)
    return true
  }
  process.on('caughtException', report)
  process.on('uncaughtExceptionMonitor', (error) => {
    // Only a server has a handler. For a client, Node would quote the bundle.
    if (report(error) && process.listenerCount('uncaughtException') === 0)
      process.exit(1)
  })
}
