import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { beginFault } from '../../../src/sim/simulator/faults/index.ts'
import { writeLogTimelines } from '../../../src/visualizer/command/timelines.ts'
import { writeTestTimelines } from '../../../src/visualizer/write/test-timelines.ts'
import { tempFolder } from '../../support/temp-folder.ts'
import { logOf, readPage } from '../logs.ts'
import { currentLeader, realLog } from '../real-logs.ts'

test('our own logs get the same page by the short path as by the general one', async () => {
  const run = realLog({ test: 'a test' }, (simulation) => {
    simulation.advance(300)
    simulation.submit(currentLeader(simulation), 'x=1')
    beginFault(simulation, { kind: 'crash', server: 0 })
    simulation.advance(100)
  })
  const learnersLine = logOf({
    server: 1,
    time: 400,
    entries: [{ term: 1, command: 7 }],
  })
  const folder = tempFolder()
  const log = join(folder, 'run.log')
  writeFileSync(log, `${run}${learnersLine}\n{"time":401,"test":"cut off`)
  const [general = ''] = await writeLogTimelines(log, folder)
  const expected = readFileSync(new URL(general), 'utf8')
  rmSync(new URL(general))
  expect(await writeTestTimelines(log, folder)).toEqual([general])
  const { html, timeline } = await readPage(new URL(general))
  expect(timeline.header).toMatchObject({ status: 'pass', skipped: 1 })
  expect(html === expected).toBe(true)
})

test('a missing or empty test log is an error that names it', async () => {
  const log = join(tempFolder(), 'run.log')
  const write = () => writeTestTimelines(log, tempFolder())
  await expect(write()).rejects.toThrow(`${log} cannot be read`)
  writeFileSync(log, '\n')
  await expect(write()).rejects.toThrow(`${log} contains no test log events`)
})
