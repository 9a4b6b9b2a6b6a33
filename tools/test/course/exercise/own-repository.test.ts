import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { prepareOwnRepository } from '../../../src/course/exercise/own-repository.ts'
import { gitIn } from '../../support/git.ts'
import { newFolderPath } from './copy.ts'

function newClone(gitignore: string) {
  const root = newFolderPath('clone')
  mkdirSync(join(root, 'exercises/part1/timelines'), { recursive: true })
  writeFileSync(join(root, '.gitignore'), gitignore)
  const git = gitIn(root)
  git('init -q')
  return { root, git }
}

test('a repository is recommended, and leaves out generated files', () => {
  const { root, git } = newClone('/exercises/')
  for (const file of ['.given-code', 'timelines/run.html'])
    writeFileSync(join(root, 'exercises/part1', file), '')
  symlinkSync(root, join(root, 'exercises/part1/node_modules'))
  expect(prepareOwnRepository(root)).toBe(true)
  git('init -q exercises')
  git('-C exercises add .')
  expect(git('-C exercises ls-files')).toBe('.gitignore\npart1/.given-code')
})

test('nothing is recommended if a repository already covers the exercises', () => {
  expect(prepareOwnRepository(newClone('').root)).toBe(false)
  const { root, git } = newClone('/exercises/')
  git('init -q exercises')
  expect(prepareOwnRepository(root)).toBe(false)
})

test('a learner’s .gitignore is left alone', () => {
  const { root } = newClone('/exercises/')
  writeFileSync(join(root, 'exercises/.gitignore'), 'mine')
  expect(prepareOwnRepository(root)).toBe(false)
  expect(readFileSync(join(root, 'exercises/.gitignore'), 'utf8')).toBe('mine')
})
