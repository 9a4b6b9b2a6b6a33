import { InvalidArgumentError, Option } from 'commander'

/** A server refuses to start with less. */
const MIN_MS = 100

export function electionTimeoutOption(): Option {
  const help = 'in ms; raise it on a busy machine'
  return new Option('--election-timeout <min-max>', help).argParser(parseTimeoutRange)
}

/** Checks an --election-timeout that is passed through to the servers. */
export function parseTimeoutRange(text: string): string {
  const [, min, max] = /^(\d{1,6})-(\d{1,6})$/.exec(text) ?? []
  if (Number(min) >= MIN_MS && Number(min) <= Number(max)) return text
  throw new InvalidArgumentError(
    `It must be a range from ${MIN_MS} ms up, like 150-300.`,
  )
}
