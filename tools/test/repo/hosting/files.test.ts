/** Files that only GitHub and similar hosts read, so we can't run them. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type * as Parser from '@actions/workflow-parser'
import { build } from 'esbuild'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { ROOT } from '../../../src/base/cli/root.ts'
import { listFolder } from '../../../src/base/parts/files.ts'

const WORKFLOWS_DIR = '.github/workflows'

const read = (path: string) => readFileSync(join(ROOT, path), 'utf8')
/** The parser imports JSON in a way that Node rejects, so we bundle it first. */
async function loadParser(): Promise<typeof Parser> {
  const { outputFiles } = await build({
    entryPoints: [fileURLToPath(import.meta.resolve('@actions/workflow-parser'))],
    bundle: true,
    format: 'esm',
    write: false,
  })
  const code = outputFiles[0]?.text ?? ''
  return import(`data:text/javascript;base64,${Buffer.from(code).toString('base64')}`)
}

const workflows = listFolder(join(ROOT, WORKFLOWS_DIR))

test('the workflows match GitHub’s schema', { tags: 'slow' }, async () => {
  const { NoOperationTraceWriter, parseWorkflow } = await loadParser()
  for (const name of workflows) {
    const { context } = parseWorkflow(
      { name, content: read(join(WORKFLOWS_DIR, name)) },
      new NoOperationTraceWriter(),
    )
    expect(
      context.errors.getErrors().map(({ message }) => message),
      name,
    ).toEqual([])
  }
})

test.each(workflows)('%s pins its actions and has read-only permissions', (name) => {
  const text = read(join(WORKFLOWS_DIR, name))
  const uses = [...text.matchAll(/uses: (.*)/g)].map(([, action]) => action)
  expect(uses.length).toBeGreaterThan(0)
  for (const action of uses) {
    expect(action).toMatch(/^[\w-]+\/[\w-]+@[0-9a-f]{40} # v\d+\.\d+\.\d+$/)
  }
  expect(parse(text).permissions).toEqual({ contents: 'read' })
  // Interpolating an expression into a command would allow script injection.
  const runCommands = [...text.matchAll(/run: (.*)/g)].map(([, command]) => command)
  for (const command of runCommands) expect(command).not.toContain('${{')
})

test('the devcontainer has a supported Node, and its setup script exists', () => {
  const { image, postCreateCommand } = JSON.parse(
    read('.devcontainer/devcontainer.json'),
  )
  const [, nodeMajor] = /:(\d+)-/.exec(image) ?? []
  const [, minimum] =
    />=(\d+)\./.exec(JSON.parse(read('package.json')).engines.node) ?? []
  expect(Number(nodeMajor)).toBeGreaterThanOrEqual(Number(minimum))
  const [, script = ''] = /^sh (\S+)$/.exec(postCreateCommand) ?? []
  expect(read(script)).toMatch(/^#!\/bin\/sh/)
})
