/** Validates the options of `startReplica`, and turns them into those of a server. */
import { AsyncResource } from 'node:async_hooks'
import { resolve } from 'node:path'
import { type Logger, pino } from 'pino'
import { z } from 'zod'
import {
  MIN_ELECTION_TIMEOUT_MS,
  parseOrigin,
} from '../../../../server/src/cli/options.ts'
import {
  areAllLoopback,
  isLoopback,
  parseMembers,
} from '../../../../server/src/members.ts'
import type { ServeOptions } from '../../../../server/src/part7/node/serve.ts'
import { escapeControls } from '../../../../server/src/print.ts'
import { readSecrets } from '../../../../server/src/tls.ts'
import { discardIfPromise } from './machine.ts'
import { callback, parseOptions } from './parse-options.ts'
import { kindOf } from './values/plain-data.ts'

/** The defaults of `serve`. */
const FIXED_OPTIONS = {
  join: [],
  timeoutMs: 5_000,
  maxConnections: 10_000,
  lease: false,
}

const text = z.string().min(1)
// An error about a missing file would quote the key itself.
const path = text.refine((each) => !each.includes('-----BEGIN'), 'expected a file path')
const timeoutMs = z.number().min(MIN_ELECTION_TIMEOUT_MS).max(999_999)

const SCHEMA = z.strictObject({
  id: z.int().min(0),
  cluster: text,
  data: text,
  electionTimeout: z
    .tuple([timeoutMs, timeoutMs], 'expected [min, max] in ms, such as [150, 300]')
    .refine(([min, max]) => min <= max, 'expected [min, max]')
    .optional(),
  listen: text.optional(),
  tls: z.strictObject({ ca: path, cert: path, key: path }).optional(),
  insecure: z.boolean().default(false),
  acceptState: z.boolean().default(false),
  allowOrigin: z
    .union([text, z.array(text)], 'expected an origin, or an array of origins')
    .default([]),
  log: callback.optional(),
})

/** @throws TypeError, which names the option. */
export function toServeOptions(
  options: unknown,
): ServeOptions & { acceptState: boolean } {
  const { id, cluster, data, electionTimeout, listen, tls, insecure, ...rest } =
    parseOptions(SCHEMA, options)
  const { acceptState, allowOrigin, log } = rest
  const members = forOption('cluster', () => parseMembers(cluster))
  if (!members.some((member) => member.id === id))
    throw new TypeError(`\`cluster\` has no server ${id}; add it, or correct \`id\``)
  if (
    !tls &&
    !insecure &&
    !(areAllLoopback(members) && isLoopback(listen ?? 'localhost'))
  ) {
    throw new TypeError(
      'some addresses are not on loopback, so traffic could be read or modified in ' +
        'transit; encrypt it with `tls`, or accept the risk with `insecure: true`',
    )
  }
  const files = tls && { tlsCa: tls.ca, tlsCert: tls.cert, tlsKey: tls.key }
  if (files) forOption('tls', () => readSecrets(files))
  return {
    ...FIXED_OPTIONS,
    id,
    members,
    explicit: members,
    // The program may change its working directory.
    folder: resolve(data),
    insecure,
    acceptState,
    allowOrigins: forOption('allowOrigin', () => [allowOrigin].flat().map(parseOrigin)),
    logger: createLogger(log),
    ...(files && { tls: files }),
    ...(listen && { listen }),
    ...(electionTimeout && { timing: { electionTimeout } }),
  }
}

const WATCH_SCHEMA = z.strictObject({
  signal: z
    .custom<AbortSignal>(
      (value) => kindOf(value) === 'AbortSignal',
      'expected an AbortSignal',
    )
    .optional(),
})

/** @throws TypeError */
export function watchSignals(options: unknown = {}): AbortSignal[] {
  const { signal } = parseOptions(WATCH_SCHEMA, options)
  return signal ? [signal] : []
}

function forOption<T>(name: string, parse: () => T): T {
  try {
    return parse()
  } catch (error) {
    throw new TypeError(`\`${name}\`: ${(error as Error).message}`)
  }
}

function createLogger(log?: (line: string) => void): Logger {
  const write = (line: string) => {
    try {
      // The text can come from another server.
      discardIfPromise(log?.(escapeControls(JSON.parse(line).msg)))
    } catch {
      // We log in the middle of Raft's handlers, which must run to their end.
    }
  }
  // Raft's timers inherit the async context of any call that happens to reset them.
  return pino({ enabled: log !== undefined }, { write: AsyncResource.bind(write) })
}
