/**
 * Encodes a model checker trace for use in a link. Each step has a time, a server, an
 * event and, optionally, the point at which the server loses power:
 *
 *     150,0,election,0;170,1,request,RequestVote,0,1,power,1,0.34;175,0,submit,a
 */
import type { Scene } from 'tools/every/story'
import type { TimerKind } from 'tools/every/timing'

/** Far more than a search can reach. */
const MAX_SCENES = 500

const EVENTS = [
  /(?<timer>election|heartbeat|turn),(?<nthTimer>\d{1,3})/,
  /(?<kind>request|reply),(?<method>\w{1,40}),(?<from>\d),(?<nth>\d{1,3})/,
  /submit,(?<command>\w{1,40})/,
  /crash(?=,)/,
]
const PLACE = /(?<at>\d{1,5}(\.\d)?),(?<server>\d)/.source
const EVENT = EVENTS.map(({ source }) => source).join('|')
const POWER = /,power,(?<moment>\d{1,3}),(?<written>0(\.\d{1,3})?)/.source
const SCENE = new RegExp(`^${PLACE},(${EVENT})(${POWER})?$`)

export function storyText(scenes: readonly Scene[]): string {
  const texts = scenes.map((scene) => {
    const { atMs, server, crash } = scene
    const power = crash ? ['power', crash.moment, crash.written] : []
    return [atMs, server, ...wordsOf(scene), ...power].join(',')
  })
  return texts.join(';')
}

/** @returns null unless the steps are in time order and fit a cluster of this size. */
export function scenesIn(text: string, servers: number): Scene[] | null {
  const scenes: Scene[] = []
  for (const piece of text.split(';')) {
    const scene = sceneIn(piece)
    if (!scene || scene.server >= servers || scenes.length === MAX_SCENES) return null
    if (scene.atMs <= (scenes.at(-1)?.atMs ?? 0)) return null
    scenes.push(scene)
  }
  return scenes
}

function wordsOf(scene: Scene): (string | number)[] {
  switch (scene.do) {
    case 'timer':
      return [scene.timer, scene.nth]
    case 'receive':
      return [scene.kind, scene.method, scene.from, scene.nth]
    case 'submit':
      return [scene.do, scene.command]
    case 'crash':
      return [scene.do]
  }
}

function sceneIn(text: string): Scene | null {
  const found = SCENE.exec(text)?.groups
  if (!found) return null
  const { timer, kind, method = '', command, moment, written } = found
  const scene = {
    atMs: Number(found.at),
    server: Number(found.server),
    ...(moment && { crash: { moment: Number(moment), written: Number(written) } }),
  }
  if (timer) {
    return {
      ...scene,
      do: 'timer',
      timer: timer as TimerKind,
      nth: Number(found.nthTimer),
    }
  }
  if (kind === 'request' || kind === 'reply') {
    const [from, nth] = [Number(found.from), Number(found.nth)]
    return { ...scene, do: 'receive', kind, method, from, nth }
  }
  return command ? { ...scene, do: 'submit', command } : { ...scene, do: 'crash' }
}
