/** Starts each part's server, and lists its routes, JSON fields and metrics. */
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { execa } from 'execa'
import { freePorts } from '../../src/processes/ports.ts'
import { runHere } from '../run-here.ts'
import { entryPoint, SERVER_PARTS } from './commands.ts'
import { fieldsOf, itemsOf, type Surface } from './surface.ts'

const PATHS = [
  '/kv',
  '/kv/a',
  '/sessions',
  '/sessions/1',
  '/snapshot',
  '/members',
  '/members/1',

  '/transfer',
  '/status',
  '/ready',
  '/applied',
  '/log',
  '/metrics',
  '/block',
  '/unblock',
]

const REQUESTS = [
  'PUT /kv/a',
  'POST /kv/a',
  'GET /kv',
  'GET /applied',
  'DELETE /kv/a',
  'POST /sessions',
  'POST /snapshot',
  'GET /members',
  'GET /status',
  'GET /ready',
  'POST /block',
  'POST /unblock',
]

const VERBS = [
  'put a 1',
  'append a 2',
  'get a',
  'list',
  'count',
  'print',
  'delete a',
  'members',
  'snapshot',
  'backup FILE',
]

/** Only some log entries carry the leader's clock. */
const TIMING_DEPENDENT_FIELD = 'elapsed'

export async function serverSurface(root: string, scratch: string): Promise<Surface> {
  const items: string[] = []
  for (const part of SERVER_PARTS) {
    const main = entryPoint(root, part)
    const [raftPort, httpPort] = await freePorts(2)
    const address = `127.0.0.1:${httpPort}`
    const args = [
      '--cluster',
      `0=127.0.0.1:${raftPort}/${httpPort}`,
      '--data',
      join(scratch, part),
    ]
    const server = execa(
      'node',
      ['--import', 'tsx', main, 'serve', '--id', '0', ...args],
      { cwd: root, reject: false },
    )
    try {
      while (!(await isServing(address))) {
        if (server.exitCode !== null) throw new Error((await server).stderr)
        await sleep(100)
      }
      items.push(...(await httpSurface(part, `http://${address}`)))
      for (const verb of VERBS) {
        const words = verb
          .split(' ')
          .map((word) => (word === 'FILE' ? join(scratch, 'backup') : word))
        const { stdout } = await runHere(
          main,
          ...words,
          '--json',
          '--server',
          address,
          '--timeout',
          '60',
        )
        items.push(...itemsOf(`${part} ${words[0]} --json`, fieldsOfLines(stdout)))
      }
    } finally {
      server.kill('SIGKILL')
      await server
    }
  }
  return items
}

function isServing(address: string): Promise<boolean> {
  return fetch(`http://${address}/kv`).then(
    ({ ok }) => ok,
    () => false,
  )
}

async function httpSurface(part: string, origin: string): Promise<Surface> {
  const items: string[] = []
  for (const path of PATHS) {
    const { headers } = await fetch(origin + path, { method: 'OPTIONS' })
    items.push(...itemsOf(`${part} ${path}`, headers.get('allow')?.split(', ') ?? []))
  }
  for (const request of REQUESTS) {
    const [method = '', path] = request.split(' ')
    const response = await fetch(origin + path, { method })
    const fields = fieldsOfLines(await response.text())
    items.push(...itemsOf(`${part} ${response.ok ? request : 'failure'}`, fields))
  }
  const metrics = await (await fetch(`${origin}/metrics`)).text()
  const names = metrics.match(/(?<=^# TYPE )(?!nodejs_|process_)\w+/gm) ?? []
  return [...items, ...itemsOf(`${part} metrics`, names)]
}

function fieldsOfLines(text: string): string[] {
  return text
    .split('\n')
    .filter((line) => line.startsWith('{'))
    .flatMap((line) => fieldsOf(JSON.parse(line)))
    .filter((field) => field !== TIMING_DEPENDENT_FIELD)
}
