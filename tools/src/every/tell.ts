/** Formats the model checker's results. */
import type { Scene } from './story.ts'
import type { Report, Task } from './task.ts'

/** Returns one line per event. */
export function tellStory(scenes: readonly Scene[]): string[] {
  // Show a zero-delay timer only if another server acted just before it.
  const told = scenes.filter((scene, i) => {
    const isTurn = scene.do === 'timer' && scene.timer === 'turn' && !scene.crash
    return !isTurn || scenes[i - 1]?.server !== scene.server
  })
  return told.map((scene) => {
    const { atMs, server, crash } = scene
    const isInMidst = crash && scene.do !== 'crash'
    const power = isInMidst ? ', but loses power partway through and restarts' : ''
    return `at ${Math.round(atMs)} ms server ${server} ${whatHappens(scene)}${power}`
  })
}

function whatHappens(scene: Scene): string {
  switch (scene.do) {
    case 'timer':
      return TIMERS[scene.timer]
    case 'submit':
      return `receives command ${scene.command}`
    case 'crash':
      return 'loses power and restarts'
    case 'receive': {
      const { method, kind, from } = scene
      const what = kind === 'request' ? method : `${method} reply`
      return `receives ${what} from ${from}`
    }
  }
}

const TIMERS = {
  election: 'times out and starts an election',
  heartbeat: 'sends heartbeats',
  turn: 'runs its deferred work',
} as const

/** Summarizes the bounds and the result in one sentence. */
export function sentenceOf(task: Task, report: Report): string {
  const { states, isAll, isShortest, inconclusive, violation } = report
  const begins = task.after.map((situation) => `after "${situation}"\n`).join('')
  const world = `${begins}${worldOf(task)}`
  const origin = task.after.length > 0 ? ' from there' : ''
  const number = states.toLocaleString('en')
  if (violation && !isShortest) return `${world}: invariant violated. Counterexample:`
  if (violation) return `${world}: invariant violated. Shortest counterexample${origin}:`
  if (isAll) return `${world}: checked all ${number} states, no violations`
  return `${world}: inconclusive after ${number} states: ${inconclusive}`
}

/** Lists the nonzero bounds. Every result states them. */
function worldOf({ servers, bounds }: Task): string {
  const { timeouts, heartbeats, commands, crashes, doubled } = bounds
  const counts = [
    count(servers, 'server'),
    count(timeouts, 'timeout'),
    count(heartbeats, 'heartbeat'),
    count(commands, 'command'),
    count(crashes, 'crash', 'crashes'),
    count(doubled, 'duplicated message'),
  ]
  return counts.filter((text) => !text.startsWith('0 ')).join(', ')
}

function count(n: number, one: string, many = `${one}s`): string {
  return `${n} ${n === 1 ? one : many}`
}
