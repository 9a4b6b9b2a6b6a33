/** Writes short etcd and hashicorp/raft logs by hand, and analyzes them. */

import type { Analysis } from '../../src/visualizer/format/analysis.ts'
import { writeAll } from '../visualizer/logs.ts'

/** A server from 1 to 3, the time in seconds, a message, and zap's other fields. */
export type Line = readonly [number, number, string, object?]

const iso = (seconds: number) =>
  new Date(Date.UTC(2025, 2, 1) + Math.round(seconds * 1000)).toISOString()

export const memberId = (server: number): string => `${server}a`.repeat(8)

export function asZap([, seconds, msg, fields]: Line): string {
  return JSON.stringify({
    ts: iso(seconds),
    caller: 'etcdserver/raft.go:1',
    msg,
    ...fields,
  })
}

export function asHclog([, seconds, msg]: Line): string {
  return msg.startsWith('==>')
    ? msg
    : `${iso(seconds)} [INFO]  agent.server.raft: ${msg}`
}

export async function summarizeFiles(
  files: Record<string, string>,
): Promise<Analysis[]> {
  const { pages } = await writeAll(files)
  return pages.map(({ analysis }) => analysis)
}

export function toText(lines: readonly Line[], format = asZap): string {
  return lines.map((line) => `${format(line)}\n`).join('')
}

/** Puts each server's lines in `sN.log`. */
export function perServer(
  lines: readonly Line[],
  format = asZap,
  fileOf = (server: number) => `s${server}.log`,
): Record<string, string> {
  const files: Record<string, string> = {}
  for (const line of lines) {
    const file = fileOf(line[0])
    files[file] = `${files[file] ?? ''}${format(line)}\n`
  }
  return files
}

/** Analyzes each server's lines, in the order of their times. */
export function summarize(
  lines: readonly Line[],
  format: (line: Line) => string,
  fileOf?: (server: number) => string,
): Promise<Analysis[]> {
  const sorted = lines.toSorted((a, b) => a[1] - b[1])
  return summarizeFiles(perServer(sorted, format, fileOf))
}

/** Puts one server's clock ahead. */
export function shift(lines: readonly Line[], server: number, seconds: number): Line[] {
  return lines.map(([id, at, ...rest]) => [
    id,
    at + (id === server ? seconds : 0),
    ...rest,
  ])
}

export const etcd = {
  line: (server: number, at: number, text: string): Line => [
    server,
    at,
    `${memberId(server)} ${text}`,
  ],
  timesOut: (server: number, at: number, term: number): Line =>
    etcd.line(server, at, `is starting a new election at term ${term}`),
  follows: (server: number, at: number, term: number, leader: number): Line[] => [
    etcd.line(server, at, `became follower at term ${term}`),
    etcd.line(server, at, `elected leader ${memberId(leader)} at term ${term}`),
  ],
  /** The election ends 10 ms after it begins. */
  wins: (server: number, at: number, term: number, ...followers: number[]): Line[] => [
    etcd.line(server, at, `became candidate at term ${term}`),
    etcd.line(server, at + 0.01, `became leader at term ${term}`),
    ...followers.flatMap((id) => etcd.follows(id, at + 0.02, term, server)),
  ],
  starts: (server: number, at: number, term: number, verb = 'restarting'): Line[] => [
    [server, at, `${verb} member ${memberId(server)} in cluster c1`],
    [server, at, `newRaft ${memberId(server)} [peers: [], term: ${term}, commit: 3]`],
  ],
  losesStream: (server: number, at: number, peer: number, error: string): Line => [
    server,
    at,
    'lost TCP streaming connection with remote peer',
    { 'remote-peer-id': memberId(peer), error },
  ],
}

/** `host` is the last number of the server's address. */
export const hashicorp = {
  enters: (server: number, at: number, role: string, rest = '', host = server): Line => [
    server,
    at,
    `entering ${role} state: node="Node at 10.0.0.${host}:8300 [Follower]" ${rest}`,
  ],
  timesOut: (server: number, at: number, leader?: number): Line => [
    server,
    at,
    `heartbeat timeout reached, starting election: last-leader-addr=${leader ? `10.0.0.${leader}:8300` : ''}`,
  ],
  wins: (server: number, at: number, term: number, host = server): Line[] => [
    hashicorp.enters(server, at, 'candidate', `term=${term}`, host),
    [server, at + 0.01, `election won: term=${term} tally=2`],
    hashicorp.enters(server, at + 0.01, 'leader', '', host),
  ],
  starts: (server: number, at: number, index: number, host = server): Line[] => [
    [server, at, `initial configuration: index=${index} servers=[]`],
    hashicorp.enters(server, at, 'follower', '', host),
  ],
}
