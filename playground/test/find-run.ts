/** Searches for a run that exposes a bug by trying random user actions. */
import type { GalleryBug } from 'tools/parts/gallery-bugs'
import { randomStreams } from 'tools/simulator/random'
import type { Action, Recording, UntimedAction } from '../src/sim/action.ts'
import { fromHash, toHash } from '../src/sim/link.ts'
import { loadedPart, type Part } from '../src/sim/part.ts'
import { Playback } from '../src/sim/playback.ts'
import { PlaygroundSimulation } from '../src/sim/simulation/simulation.ts'
import { healingActions } from '../src/view/controls/shortcuts.ts'
import { HARMS } from './harms.ts'
import './parts.ts'

const SERVER_COUNTS = [3, 5, 4]
const KEYS = ['x', 'y']
/** These bugs read the wall clock, so their runs aren't reproducible. */
const NONDETERMINISTIC_BUGS = ['lease-by-time-of-day']
/** How long the cluster gets to recover after all faults are healed. */
const SETTLE_MS = 6_000

/** @param invariant the one that the run must violate, if it matters. */
export async function findRun(
  bug: GalleryBug,
  adapter: Part['adapter'],
  invariant: string | undefined,
  timeoutMs: number,
): Promise<{ readonly invariant: string; readonly link: string } | null> {
  if (NONDETERMINISTIC_BUGS.includes(bug.name)) return null
  const part = withAdapter(Number(bug.part.slice('part'.length)), adapter)
  const deadline = performance.now() + timeoutMs
  for (let seed = 1; performance.now() < deadline; seed += 1) {
    const generated = await generateRun(bug, part, seed)
    const violated = generated && (await findViolation(part, generated))
    if (!violated || violated !== (invariant ?? violated)) continue
    const link = toHash(await shrink(part, generated, violated), 0)
    return { invariant: violated, link }
  }
  return null
}

/** @throws if "Run until it breaks" doesn't stop at the violation. */
export async function invariantViolatedBy(
  link: string,
  adapter: Part['adapter'],
): Promise<string | null> {
  const target = fromHash(link)
  if (!target || !('recording' in target)) return null
  const part = withAdapter(target.recording.part, adapter)
  const invariant = await findViolation(part, target.recording)
  if (invariant === null) return null
  const playback = new Playback(target.recording, part)
  await playback.runToViolation()
  const violatedAt = playback.subject.events.find(({ event }) => event === 'check')?.time
  if (playback.time === violatedAt) return invariant
  throw new Error(`it fails at ${violatedAt} ms, but playback stops at ${playback.time}`)
}

function withAdapter(partNumber: number, adapter: Part['adapter']): Part {
  return { ...loadedPart(partNumber), adapter, variantLabel: 'with the bug' }
}

/**
 * The invariant that the buggy part violates, if the original passes the same run, and
 * the run shows any harm that a chapter promises.
 */
async function findViolation(part: Part, recording: Recording): Promise<string | null> {
  const playback = new Playback(recording, part)
  const lastActionAt = Math.max(0, ...recording.actions.map(({ at }) => at))
  await playback.goTo(lastActionAt + SETTLE_MS)
  const { simulation, subject } = playback
  const showsHarm = HARMS[recording.mistake ?? '']?.(subject) ?? true
  return simulation.violation || !showsHarm
    ? null
    : (subject.violation?.invariant ?? null)
}

async function generateRun(
  { name, lease }: GalleryBug,
  part: Part,
  seed: number,
): Promise<Recording | null> {
  const nextStream = randomStreams(seed)
  const random = nextStream()
  const pick = <T>(items: readonly T[]) =>
    items[Math.floor(random() * items.length)] as T
  const servers = pick(SERVER_COUNTS)
  const leaseOption = lease ? { lease: 'yes' as const } : {}
  const setup = { part: part.number, servers, seed, mistake: name, ...leaseOption }
  const simulation = new PlaygroundSimulation(setup, part)
  const actions: Action[] = []
  const count = 2 + Math.floor(random() * 14)
  let at = 0
  for (let i = 0; i < count && !simulation.violation; i += 1) {
    at += 10 * Math.ceil(random() ** 2 * 40)
    await simulation.runTo(at)
    const untimed = randomAction(simulation, part, random, pick, i, seed)
    const action = untimed && ({ ...untimed, at } as Action)
    if (!action) continue
    simulation.perform(action)
    actions.push(action)
  }
  if (!simulation.violation) {
    for (const untimed of healingActions(simulation)) {
      simulation.perform({ ...untimed, at } as Action)
      actions.push({ ...untimed, at } as Action)
    }
    await simulation.runTo(at + SETTLE_MS)
  }
  return simulation.violation ? { ...setup, actions } : null
}

function randomAction(
  simulation: PlaygroundSimulation,
  part: Part,
  random: () => number,
  pick: <T>(items: readonly T[]) => T,
  i: number,
  seed: number,
): UntimedAction | null {
  const { ids, leader } = simulation
  const server = random() < 0.5 && leader !== null ? leader : pick(ids)
  const other = pick(ids.filter((id) => id !== server))
  const { isCrashed, isPaused, isConnected } = simulation.condition(server)
  const operations = part.adapter.clients?.asks
  const generators: (() => UntimedAction | null)[] = [
    () => ({ do: 'timeout', server }),
    () => ({ do: isConnected ? 'disconnect' : 'reconnect', server }),
    () => (isPaused ? { do: 'resume', server } : { do: 'pause', server }),
    () => ({ do: simulation.hasLink(server, other) ? 'cut' : 'mend', server, other }),
    () => (i % 3 === 0 ? { do: 'align' } : { do: 'timeout', server: other }),
  ]
  // Half of the runs use a reliable network, which makes them easier to follow.
  if (seed % 2 === 1) {
    const toggleNetwork = (): UntimedAction => ({
      do: simulation.isReliable ? 'unreliable' : 'reliable',
    })
    generators.push(toggleNetwork, toggleNetwork)
  }
  const submit = (): UntimedAction => ({
    do: 'submit',
    server: leader ?? server,
    command: String.fromCharCode(97 + (i % 26)),
  })
  if (part.hasLog) generators.push(submit, submit, submit)
  if (part.adapter.storage) {
    generators.push(() => ({ do: isCrashed ? 'restart' : 'crash', server }))
    generators.push(() => {
      const crashedId = ids.find((id) => simulation.condition(id).isCrashed)
      return crashedId === undefined
        ? { do: 'crash', server }
        : { do: 'restart', server: crashedId }
    })
  }
  if (part.adapter.takeSnapshot) {
    const snapshot = (): UntimedAction => ({
      do: 'snapshot',
      server: pick([server, other]),
    })
    generators.push(snapshot, snapshot)
  }
  if (part.adapter.members) {
    generators.push(() => ({ do: 'add' }))
    generators.push(() => ({ do: 'remove', server }))
    generators.push(() => ({ do: 'lead', server }))
  }
  if (operations) {
    const clientRequest = (): UntimedAction => ({
      do: 'ask',
      what: pick(Object.keys(operations)),
      key: pick(KEYS),
      value: String(i),
    })
    generators.push(
      clientRequest,
      clientRequest,
      clientRequest,
      clientRequest,
      clientRequest,
    )
    generators.push(() => ({
      do: simulation.heldResponses === null ? 'hold' : 'release',
    }))
  }
  return pick(generators)()
}

/** Removes actions for as long as the run still fails. */
async function shrink(
  part: Part,
  generated: Recording,
  invariant: string,
): Promise<Recording> {
  let best = generated
  for (let progressed = true; progressed; ) {
    progressed = false
    for (let i = best.actions.length - 1; i >= 0; i -= 1) {
      const smallerRun = { ...best, actions: best.actions.filter((_, at) => at !== i) }
      if ((await findViolation(part, smallerRun)) !== invariant) continue
      best = smallerRun
      progressed = true
    }
  }
  return best
}
