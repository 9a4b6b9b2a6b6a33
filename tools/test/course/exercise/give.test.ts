// @module-tag slow
import { existsSync, lstatSync, readdirSync, renameSync, symlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { readText } from '../../../src/base/cli/files/read-text.ts'
import { ROOT } from '../../../src/base/cli/root.ts'
import { giveMethods } from '../../../src/course/exercise/give.ts'
import { makeExercise } from '../../../src/course/exercise/make.ts'
import { fillDiskAfter } from '../../support/full-disk.ts'
import { quote } from '../../support/quote.ts'
import { giveMethod, newFolderPath, replaceInFile } from './copy.ts'

function newExercise(part: string, stage = 1): string {
  const folder = newFolderPath(part)
  makeExercise({ root: ROOT, part, folder, stage, force: false })
  return folder
}

test('a shared name selects the stub, unless a class qualifies it', () => {
  const folder = newExercise('part3', 6)
  expect(giveMethod('part3', folder, 'ConsensusModule.sync').file).toBe('src/raft.ts')
  expect(giveMethod('part3', folder, 'saveTermAndVote')).toEqual({
    file: 'src/storage.ts',
    kept: null,
    otherMatches: ['ConsensusModule.saveTermAndVote'],
  })
})

test('nothing changes if the method uses a field that the student renamed', () => {
  const folder = newExercise('part1')
  replaceInFile(folder, 'src/raft.ts', quote('part1', 'private votesReceived'), 'tally')
  const before = readText(join(folder, 'src/raft.ts'))
  expect(() =>
    giveMethods({ root: ROOT, part: 'part1', folder }, ['majority', 'countVotes']),
  ).toThrow(
    /^our countVotes .*nothing was changed\n.*'votesReceived' does not exist.*--give majority$/s,
  )
  expect(readText(join(folder, 'src/raft.ts'))).toBe(before)
  expect(existsSync(`${folder}-before-1`)).toBe(false)
})

test('a renamed parameter is restored, despite a type error elsewhere', () => {
  const folder = newExercise('part1')
  const header = quote('part1', 'requestVote(args: RequestVoteArgs): ')
  const edited = `mine: number = ''\n${header.replace('args', 'request')}`
  replaceInFile(folder, 'src/raft.ts', header, edited)
  giveMethod('part1', folder, 'requestVote')
  expect(readText(join(folder, 'src/raft.ts'))).toContain(`mine: number = ''\n${header}`)
})

test('a method’s helpers are left out of the exercise, and come with the method', () => {
  const folder = newExercise('part3')
  const read = (dir: string) => readText(join(dir, 'src/raft.ts'))
  const replyHandlers = (dir: string) =>
    /private onAppendReply\(.*private noteProgress\(/s.exec(read(dir))?.[0]
  expect(read(folder)).not.toMatch(/onAccepted|onRejected/)
  expect(giveMethod('part3', folder, 'onAppendReply').kept).toBeNull()
  expect(replyHandlers(folder)).toBe(replyHandlers(join(ROOT, 'part3')))

  const line = quote('part3', 'if (args.prevLogIndex > matchIndex) this.sendMore(peer)')
  replaceInFile(folder, 'src/raft.ts', line, 'if (matchIndex > 7) this.sendMore(peer)')
  const { kept } = giveMethod('part3', folder, 'onAppendReply')
  expect(read(kept ?? '')).toContain('matchIndex > 7')
  expect(replyHandlers(folder)).toBe(replyHandlers(join(ROOT, 'part3')))
})

test('a full disk leaves an exercise as it was, and no half of a new one', () => {
  const folder = newExercise('part1')
  const parentDir = dirname(folder)
  const contents = () => [
    readdirSync(parentDir),
    readdirSync(join(folder, 'src')),
    ...['src/raft.ts', '.given-code'].map((file) => readText(join(folder, file))),
  ]
  const before = contents()
  const options = { root: ROOT, part: 'part1', folder, stage: 2, force: true }
  for (const command of [
    () => giveMethod('part1', folder, 'majority'),
    () => makeExercise(options),
    () => makeExercise({ ...options, from: folder }),
    () => makeExercise({ ...options, part: 'part2', folder: join(parentDir, 'part2') }),
  ]) {
    const free = fillDiskAfter(1, (path) => path.startsWith(parentDir))
    expect(command).toThrow('the disk is full')
    free()
    expect(contents()).toEqual(before)
  }
})

test.each(['src/raft.ts', 'src'])(
  'a link at %s stays, and the backup has the work',
  (path) => {
    const folder = newExercise('part1', 4)
    replaceInFile(
      folder,
      'src/raft.ts',
      quote('part1', 'this.peers.length + 1'),
      '12345',
    )
    const [link, real] = [join(folder, path), join(dirname(folder), 'real')]
    renameSync(link, real)
    symlinkSync(real, link)
    const { kept } = giveMethod('part1', folder, 'majority')
    expect(lstatSync(link).isSymbolicLink()).toBe(true)
    expect(readText(join(folder, 'src/raft.ts'))).not.toContain('12345')
    expect(readText(`${kept}/src/raft.ts`)).toContain('12345')
    expect(readdirSync(`${kept}/src`)).toEqual(readdirSync(join(folder, 'src')))
  },
)
