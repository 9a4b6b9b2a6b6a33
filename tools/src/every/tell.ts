/** The result of a search in words. */
import type { Scene } from './story.ts'
import type { Report, Task } from './task.ts'

/** A line for each event. */
export function tellStory(scenes: readonly Scene[]): string[] {
  // The end of a turn is worth a line only if something else happened before it.
  const told = scenes.filter((scene, i) => {
    const isTurn = scene.do === 'timer' && scene.timer === 'turn' && !scene.crash
    return !isTurn || scenes[i - 1]?.server !== scene.server
  })
  return told.map((scene) => {
    const { atMs, server, crash } = scene
    const isInMidst = crash && scene.do !== 'crash'
    const power = isInMidst ? '; amid that it loses power, and restarts' : ''
    return `at ${Math.round(atMs)} ms server ${server} ${whatHappens(scene)}${power}`
  })
}

function whatHappens(scene: Scene): string {
  switch (scene.do) {
    case 'timer':
      return TIMERS[scene.timer]
    case 'submit':
      return `is given the command ${scene.command}`
    case 'crash':
      return 'loses power, and restarts'
    case 'receive': {
      const { method, kind, from } = scene
      const what = kind === 'request' ? method : `the answer to its ${method}`
      return `receives ${what} from ${from}`
    }
  }
}

const TIMERS = {
  election: 'times out, and stands for election',
  heartbeat: 'sends its heartbeats',
  turn: 'goes on with what it has begun',
} as const

/** The result in one sentence, with what was tried. */
export function sentenceOf(task: Task, report: Report): string {
  const { states, isAll, isShortest, inconclusive, violation } = report
  const begins = task.after.map((situation) => `after "${situation}"\n`).join('')
  const world = `${begins}${worldOf(task)}`
  const shorter = task.after.length > 0 ? 'No run from there' : 'No run that breaks one'
  const number = states.toLocaleString('en')
  if (violation && !isShortest) return `${world}: a rule is broken. Counterexample:`
  if (violation) return `${world}: a rule is broken. ${shorter} is shorter:`
  if (isAll) return `${world}: all ${number} states, no rule is broken`
  return `${world}: inconclusive after ${number} states: ${inconclusive}`
}

/** The bounds of the search in a few words, for every answer. */
function worldOf({ servers, bounds }: Task): string {
  const { timeouts, heartbeats, commands, crashes, doubled } = bounds
  const counts = [
    count(servers, 'server'),
    count(timeouts, 'timeout'),
    count(heartbeats, 'heartbeat'),
    count(commands, 'command'),
    count(crashes, 'crash', 'crashes'),
    count(doubled, 'doubled message'),
  ]
  return counts.filter((text) => !text.startsWith('0 ')).join(', ')
}

function count(n: number, one: string, many = `${one}s`): string {
  return `${n} ${n === 1 ? one : many}`
}
