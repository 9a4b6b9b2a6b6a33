// @module-tag slow
/**
 * The page and the terminal agree with each other and with the servers, wherever a
 * learner's code throws or logs. AGREEMENT_CASES says how many cases to generate. They
 * go through dotest.sh in batches, each with its own part and seed.
 */
import { cpSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { execa } from 'execa'
import { parseSync, Visitor } from 'oxc-parser'
import { beforeAll, describe, expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { ROLES } from '../../../src/base/events/run.ts'
import { KNOWN_EVENTS } from '../../../src/base/testlog/event.ts'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import { type Random, randomStreams } from '../../../src/sim/simulator/random.ts'
import type { Timeline } from '../../../src/visualizer/model/timeline.ts'
import { keyMoments } from '../../../src/visualizer/narrative/key-moments.ts'
import { sharedTempFolder } from '../../support/temp-folder.ts'
import { everyRow, readPage } from '../../visualizer/logs.ts'

const BATCH_SIZE = 30
const { seed: SEED, numRuns: CASES } = seeded(
  Number(process.env.AGREEMENT_CASES ?? BATCH_SIZE),
)
/** The first is the cheapest one that has restarts. */
const PARTS = [3, 7, 1, 5, 2, 6, 4]
const TIMEOUT_MS = 600_000

/** For each field of the log format, a value that its readers would act on. */
const FIELDS: Record<string, string> = {
  term: '1',
  role: "'Leader'",
  event: "'role'",
  state: '{ votedFor: 2, commitIndex: 9, members: [7] }',
  rpc: "{ id: '1', method: 'RequestVote', kind: 'reply', from: 1, to: 2, args: {} }",
  index: '1',
  entries: "[{ index: 1, term: 9, command: 'z' }]",
  command: "'z'",
  test: "'another'",
  time: '5',
  server: '2',
  client: '100',
  msg: "'another'",
  level: '50',
  pid: '1',
  status: "'fail'",
  error: "{ message: 'z' }",
  invariant: "'Election Safety'",
  evidence: "[{ kind: 'change', server: 1 }]",
  fault: "{ kind: 'crash', peer: 1 }",
  reason: "'z'",
  step: "{ line: 3, status: 'fail' }",
  testInstance: '2',
  teardown: 'true',
  untraced: 'true',
  knownLeader: '2',
  voteFrom: '1',
  electionCause: "'z'",
  isFailure: 'true',
}
const VALUES = [
  ...['0', '-1.5', 'NaN', '10n', 'null', 'false', "''", "'Candidate'", '[null]', '{}'],
  ...['new Set([1])', 'new Map([[1, 2]])', "new Error('z')", 'new Date(0)', 'cycle'],
  ...['this.currentTerm', 'this.role', '[{ term: {} }]'],
]
const LOG_CALLS = [
  'this.logger.info(FIELDS, text)',
  'this.logger.debug(FIELDS, text)',
  'this.logger.child({}).info(FIELDS, text)',
  'this.logger.child(FIELDS).warn(text)',
  "this.trace('mine', text, FIELDS)",
  "this.trace('two words', text, FIELDS)",
  "this.traceState('mine', text, FIELDS)",
]
const THROWN = ['new TypeError(text)', 'new Error(text)', 'text', '{ message: text }']

interface Case {
  readonly name: string
  readonly setting: string
  /** A pattern for the methods to choose from. */
  readonly methods: string
  /** Fractions that choose the method, its statement, and the first visit to act on. */
  readonly where: readonly number[]
  readonly code: string
  /** The names of the logged fields; null if the code throws. */
  readonly fields: readonly string[] | null
}

function generateCase(name: string, random: Random): Case {
  const pick = <T>(items: readonly T[]) =>
    items[Math.floor(random() * items.length)] as T
  const setting = pick(['scenario', 'scenario', 'harness', 'rules'])
  const where = [random(), random(), pick([0, random(), 0.99])]
  // A rule test's log begins when its server starts.
  const early = setting === 'rules' ? 'start' : 'constructor|start'
  const any = setting === 'rules' ? '(requestVote|appendEntries|become|startE).*' : '.*'
  const methods = `^(${pick([early, 'stop', any, any, any])})$`
  const common = { name, setting, where, methods }
  if (random() < 0.4) return { ...common, code: `throw ${pick(THROWN)}`, fields: null }
  const names = Object.keys(FIELDS)
  const fields = [...new Set([pick(names.slice(0, 3)), pick(names), pick(names)])]
  const call = pick(LOG_CALLS)
  // With all three, a call of the logger is what `trace` makes.
  if (call.includes('logger') && names.slice(0, 3).every((it) => fields.includes(it)))
    fields.pop()
  const pairs = fields.map((field) => {
    const usual = field === 'event' ? `'${pick(KNOWN_EVENTS)}'` : FIELDS[field]
    return `${field}: ${pick([usual, FIELDS[field], pick(VALUES)])}`
  })
  return { ...common, code: call.replace('FIELDS', `{ ${pairs.join(', ')} }`), fields }
}

/** Calls `probe` before each statement of the server's methods, on the same line. */
function withProbes(source: string): string {
  const probes: [offset: number, method: string][] = []
  new Visitor({
    ClassDeclaration({ id, body }) {
      if (id?.name !== 'ConsensusModule') return
      for (const member of body.body) {
        if (member.type !== 'MethodDefinition' || !member.value.body) continue
        const method = source.slice(member.key.start, member.key.end)
        const { body: statements, end } = member.value.body
        // Until the constructor ends, there may be no logger.
        if (method === 'constructor') probes.push([end - 1, method])
        else for (const { start } of statements) probes.push([start, method])
      }
    },
  }).visit(parseSync('raft.ts', source).program)
  return probes.reduceRight((text, [offset, method]) => {
    const line = source.slice(0, offset).split('\n').length
    const probe = `globalThis.probe?.(this, '${method}', ${line});`
    return text.slice(0, offset) + probe + text.slice(offset)
  }, source)
}

interface Run {
  readonly verdict: string | undefined
  /** What the terminal says about the failure. */
  readonly report: string
  /** The servers' events in the terminal, from the server's ID on. */
  readonly lines: readonly string[]
  readonly page: Timeline
}

const sandbox = sharedTempFolder()

beforeAll(() => {
  const files = ['dotest.sh', 'package.json', 'pnpm-lock.yaml', 'vitest.config.ts']
  for (const name of [...files, 'scripts', 'tools'])
    cpSync(join(ROOT, name), join(sandbox, name), {
      recursive: true,
      verbatimSymlinks: true,
    })
  symlinkSync(join(ROOT, 'node_modules'), join(sandbox, 'node_modules'))
})

/** @returns the runs by name. */
async function runBatch(part: string, seed: number, cases: readonly Case[]) {
  const folder = join(sandbox, part)
  const isNeeded = (file: string) => !/\.test\.ts$|tsconfig/.test(basename(file))
  const options = { recursive: true, verbatimSymlinks: true, filter: isNeeded }
  if (!readdirSync(sandbox).includes(part)) cpSync(join(ROOT, part), folder, options)
  const source = readFileSync(join(ROOT, part, 'src/raft.ts'), 'utf8')
  writeFileSync(join(folder, 'src/raft.ts'), withProbes(source))
  const definitions = cases.map(
    (each) => `defineCase(${JSON.stringify(each)}, function (text) { ${each.code} })`,
  )
  const fixture = readFileSync(join(import.meta.dirname, 'fixtures/agreement.txt'))
  const cycle = 'const cycle = {}\ncycle.self = cycle'
  const text = [fixture, cycle, ...definitions].join('\n')
  writeFileSync(join(folder, 'test/generated.test.ts'), text)
  // A pipe gets every event but the heartbeats.
  const command = `./dotest.sh ${part} generated --seed ${seed} --no-open 2>&1 | cat`
  const env = { PATH: process.env.PATH, HOME: process.env.HOME, CI: '1' }
  const { stdout } = await execa('sh', ['-c', command], {
    cwd: sandbox,
    env,
    extendEnv: false,
  })
  expect(stdout).toMatch(/^test log /m)
  const pages = dirname(/^test log {2}(.*)/m.exec(stdout)?.[1] ?? '')
  const sections = stdout.split(/^(?=generated )/m)
  const runs = new Map<string, Run>()
  for (const file of readdirSync(pages)) {
    if (!/^generated.*\.html$/.test(file)) continue
    const page = (await readPage(join(pages, file))).timeline
    const name = page.header.test
    const [log = '', report = ''] = sections.filter((it) => it.startsWith(`${name}\n`))
    const lines = [...log.matchAll(/^ +[\d.]+ {2}(\d .*)/gm)]
    runs.set(name.replace(/ (> )?runs$/, ''), {
      verdict: new RegExp(`^(PASS|FAIL) {2}${name} `, 'm').exec(stdout)?.[1],
      report,
      lines: lines.map(([, line = '']) => line.replace(/ +/g, ' ')),
      page,
    })
  }
  return runs
}

/** The servers' rows, worded as the terminal begins its lines. */
function rowsOf(page: Timeline): string[] {
  return everyRow(page).flatMap((row) => {
    const lane = page.header.lanes[page.lane[row] ?? 0]
    if (lane?.kind !== 'server') return []
    const state = `${lane.id} ${ROLES[page.role[row] ?? 0]} t${page.term[row]}`
    return `${state} ${page.message.at(row)} | ${page.summary.at(row)}`
  })
}

function summaryOf(page: Timeline): object {
  const { violations, warnings, terms = [] } = page.header.analysis ?? {}
  return {
    moments: keyMoments(page).map(({ text }) => text),
    terms: terms.map(({ term, leader }) => [term, leader]),
    lanes: page.header.lanes.map(({ label }) => label),
    findings: [violations, warnings],
  }
}

const stateIn = (line: string) => /^\d \w+ t\d+/.exec(line)?.[0]

function checkThrow({ name, code, setting, methods }: Case, run: Run): void {
  const { verdict, report, page } = run
  const { status, failure, evidence } = page.header
  expect([verdict, status]).toEqual(['FAIL', 'fail'])
  const [message, line] = new RegExp(`${name}, line (\\d+).*?\\.`).exec(report) ?? []
  expect(message, report).toBeDefined()
  expect(failure?.message).toContain(message)
  if (!code.includes('Error')) return
  expect(failure?.stack).toContain(`raft.ts:${line}:`)
  if (setting === 'scenario' && methods.includes('constructor'))
    expect(evidence?.citations[0]?.kind).toBe('exception')
}

function checkLogLine({ name, fields }: Case, run: Run, usual: Run): void {
  expect([run.verdict, run.page.header.status]).toEqual(['PASS', 'pass'])
  expect(summaryOf(run.page)).toEqual(summaryOf(usual.page))
  const isOwn = (line: string) => line.includes(`${name}, line`)
  const rows = rowsOf(run.page)
  expect(rows.filter((row) => !isOwn(row))).toEqual(rowsOf(usual.page))
  expect(run.lines.filter(isOwn)).toHaveLength(rows.filter(isOwn).length)
  expect(rows.some(isOwn)).toBe(true)
  for (const [lines, separator] of [
    [run.lines, '='],
    [rows, ' '],
  ] as const) {
    for (const line of lines.filter(isOwn)) {
      const [, truth = '', shown] = /truly (.*?)\.(.*)/.exec(line) ?? []
      // A new incarnation has yet to say what its term is.
      if (truth.includes('Dead')) expect(line[0]).toBe(truth[0])
      else expect(stateIn(line), line).toBe(truth)
      for (const field of fields ?? []) {
        // A word of the learner's own is shown as the kind of event.
        if (field !== 'event' || !/\[([A-Z]\w+)?\]|^\d (\w+ t\d+ )?generated/.test(line))
          expect(shown, line).toContain(` ${field}${separator}`)
      }
    }
  }
}

for (let batch = 0; batch * BATCH_SIZE < CASES; batch += 1) {
  const part = `part${PARTS[batch % PARTS.length]}`
  const seed = SEED + batch
  const random = randomStreams(seed)()
  const cases = Array.from({ length: BATCH_SIZE }, (_, i) =>
    generateCase(`generated case ${i}`, random),
  )
  describe(`${part}, seed ${seed}`, () => {
    let runs: Map<string, Run>
    beforeAll(async () => {
      runs = await runBatch(part, seed, cases)
    }, TIMEOUT_MS)

    for (const each of cases) {
      test(`${each.name}, in ${each.setting}: ${each.code}`, () => {
        const run = runs.get(each.name) as Run
        if (each.fields)
          checkLogLine(each, run, runs.get(`generated ${each.setting}`) as Run)
        else checkThrow(each, run)
        // The terminal leaves out heartbeats, but the rest is in the page's order.
        const rows = rowsOf(run.page).map(stateIn).values()
        for (const state of run.lines.flatMap((line) => stateIn(line) ?? [])) {
          let row = rows.next()
          while (!row.done && row.value !== state) row = rows.next()
          expect(row.value).toBe(state)
        }
      })
    }
  })
}
