// @module-tag slow
/** Runs the documented recovery commands against stand-ins for each platform. */
import { spawnSync } from 'node:child_process'
import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest'

beforeEach(({ skip }) => skip(process.platform === 'win32', 'needs bash'))

function read(path: string): string {
  return readFileSync(join(import.meta.dirname, path), 'utf8')
}

const STAND_INS = read('../support/platform-stand-ins.sh')
const DEPLOY_GUIDE = read('../../../deploy/README.md')
const RUNNING_GUIDE = read('../../../docs/running.md')

function findRecipe(pattern: RegExp): string {
  const blocks = [...DEPLOY_GUIDE.matchAll(/```sh\n(\(\n.*?)\n```/gs)]
  const recipe = blocks.map(([, block = '']) => block).find((each) => pattern.test(each))
  if (!recipe) throw new Error(`no recipe in deploy/README.md matches ${pattern}`)
  return recipe.replaceAll('/var/lib/private/raft-tutorial', 'state')
}

/** The commands in one section of docs/running.md. */
function commandsUnder(heading: string): string[] {
  const section = RUNNING_GUIDE.split(`### ${heading}\n`)[1]?.split('\n#')[0] ?? ''
  return section.match(/(?<=^\$ ).*/gm) ?? []
}

/** Three servers' volumes, in a temporary directory. */
class Volumes {
  private readonly directory = mkdtempSync(join(tmpdir(), 'raft-recipe-'))
  private readonly written: string[] = []

  constructor() {
    onTestFinished(() => rmSync(this.directory, { recursive: true }))
    this.fill()
  }

  /** Appends data that exists nowhere else to each server's log. */
  fill(): void {
    for (const id of ['0', '1', '2']) {
      const data = `<only copy ${this.written.length}>`
      this.written.push(data)
      mkdirSync(join(this.directory, 'state', id), { recursive: true })
      appendFileSync(join(this.directory, 'state', id, 'raft.log'), data)
    }
  }

  /** The data that is no longer in any file. */
  get lost(): string[] {
    const text = readdirSync(this.directory, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'latin1'))
      .join()
    return this.written.filter((data) => !text.includes(data))
  }

  run(script: string, env: Record<string, string> = {}) {
    const setUp = ': >calls; echo 0 >count'
    const { status } = spawnSync('bash', ['-c', [STAND_INS, setUp, script].join('\n')], {
      cwd: this.directory,
      stdio: 'ignore',
      env: { PATH: process.env.PATH, ...env },
    })
    const calls = readFileSync(join(this.directory, 'calls'), 'utf8').split('\n')
    return { succeeded: status === 0, calls: calls.slice(0, -1) }
  }
}

const RESTORES = {
  Compose: /docker compose down/,
  systemd: /main\.js restore backup-1/,
  Kubernetes: /kubectl scale/,
}

describe.each(
  Object.entries({
    'the Compose restore': RESTORES.Compose,
    'the systemd restore': RESTORES.systemd,
    'the Kubernetes restore': RESTORES.Kubernetes,
    'the systemd restore of another machine': /ID=1/,
    "replacing Compose's lost disk": /compose rm/,
    "replacing Kubernetes' lost disk": /pod\/raft-1/,
  }),
)('%s', (_, pattern) => {
  // Here the restored server is ready at the first poll.
  const script = () => `: >loading\n${findRecipe(pattern)}`

  test('keeps the old data, even when it runs twice', () => {
    const volumes = new Volumes()
    expect(volumes.run(script()).succeeded).toBe(true)
    volumes.fill()
    expect(volumes.run(script()).succeeded).toBe(true)
    expect(volumes.lost).toEqual([])
  })

  // A shell ignores `set -e` in a subshell that is followed by `&&`.
  test('stops at any failed command, even when && follows it', () => {
    const isCommand = (call: string) => call !== 'ready' && call !== 'start others'
    const commands = new Volumes().run(script()).calls.filter(isCommand)
    for (let count = 1; count <= commands.length; count++) {
      const volumes = new Volumes()
      const run = volumes.run(`${script()} && true`, { FAIL_AT: `${count}` })
      expect(run.calls.filter(isCommand)).toHaveLength(count)
      expect(run.succeeded).toBe(false)
      expect(volumes.lost).toEqual([])
    }
  })
})

test.each(Object.entries(RESTORES))(
  'the %s restore waits until the restored server is ready, or has exited',
  (_, pattern) => {
    const { calls } = new Volumes().run(findRecipe(pattern))
    expect(calls).toContain('ready')
    expect(calls.slice(0, calls.indexOf('ready'))).not.toContain('start others')

    const exited = new Volumes().run(findRecipe(pattern), { SERVER_EXITS: '1' })
    expect(exited.succeeded).toBe(false)
    expect(exited.calls).not.toContain('start others')
    expect(exited.calls).not.toContain('waits forever')
  },
)

test('systemd starts no other server while the restored one is loading', () => {
  expect(new Volumes().run(findRecipe(/ID=1/))).toEqual({ succeeded: false, calls: [] })
})

describe('docs/running.md', () => {
  test('starts the other servers after the restored one is ready', () => {
    const script = commandsUnder('Starting the restored cluster')
      .join('\n')
      .replace(/.*serve --id 0.*/, 'kill() { :; }')
      .replaceAll(/.*serve --id [12].*/g, 'start_others')
    const { calls } = new Volumes().run(script)
    expect(calls).toEqual(['ready', 'start others', 'start others'])
  })

  test.each(['A lost disk', 'Starting the restored cluster'])(
    '"%s" stops waiting for a server that has exited',
    (heading) => {
      const loop = commandsUnder(heading).find((command) => command.startsWith('until'))
      const run = new Volumes().run(`false & wait\n${loop}`, { SERVER_EXITS: '1' })
      expect(run).toEqual({ succeeded: true, calls: [] })
    },
  )
})
