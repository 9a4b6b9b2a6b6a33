import { button, h, listen, setText } from 'tools/web/dom'
import { CLUSTER_SIZES, type ClusterSetup, MAX_SEED } from '../../sim/action.ts'
import { PART_NUMBERS } from '../../sim/part.ts'
import type { Playback } from '../../sim/playback.ts'
import { SCENES } from '../../sim/scenes/scenes.ts'
import { formatTime } from '../format.ts'
import type { ShortcutKey } from './keys.ts'

export interface ControlActions {
  readonly load: (setup: ClusterSetup) => void
  readonly loadScene: (id: string) => void
  /** Updates the playback and redraws. */
  readonly change: (change: PlaybackUpdate) => void
  /** Seeks to a time within the run so far. */
  readonly slide: (time: number) => void
  /** @returns whether it worked. */
  readonly copyLink: () => Promise<boolean>
  readonly chooseBug: () => void
  readonly edit: () => void
  readonly showKeys: () => void
}

export type PlaybackUpdate = (playback: Playback) => void | Promise<void>

/** The keys that only move through a run, so they work in a puzzle too. */
export const PLAYBACK_KEYS = {
  space: togglePlay,
  '→': (playback) => playback.step(),
  '←': (playback) => playback.back(),
  '+': (playback) => playback.faster(),
  '−': (playback) => playback.slower(),
} satisfies Partial<Record<ShortcutKey, PlaybackUpdate>>

export function isPlaybackKey(key: ShortcutKey): key is keyof typeof PLAYBACK_KEYS {
  return key in PLAYBACK_KEYS
}

/** How long the Copy link button shows that it worked. */
const COPIED_MS = 2000

/** Chooses the cluster: a scene, or a part, a number of servers and a seed. */
export class SetupControls {
  readonly element = h('div', { class: 'setup' })
  private readonly sceneSelect = h('select', { 'aria-label': 'Scene' })
  private readonly partSelect = h('select')
  private readonly serversSelect = h('select')
  private readonly seedInput = h('input', {
    type: 'number',
    min: 0,
    max: MAX_SEED,
    step: 1,
  })
  private readonly leaseNote = h('small', { hidden: true }, 'Lease reads are on')

  constructor(actions: ControlActions) {
    this.sceneSelect.append(
      h('option', { value: '' }, 'none: try it yourself'),
      ...SCENES.map(({ id, title }) => h('option', { value: id }, title)),
    )
    this.partSelect.append(
      ...PART_NUMBERS.map((number) => h('option', { value: number }, `part ${number}`)),
    )
    this.serversSelect.append(
      ...CLUSTER_SIZES.map((size) => h('option', { value: size }, String(size))),
    )
    const load = () => actions.load(this.readSetup())
    for (const field of [this.partSelect, this.serversSelect, this.seedInput]) {
      listen(field, { onchange: load })
    }
    listen(this.sceneSelect, {
      onchange: () => {
        if (this.sceneSelect.value === '') load()
        else actions.loadScene(this.sceneSelect.value)
      },
    })
    const newSeedButton = button('New seed', () => {
      this.seedInput.value = String((Number(this.seedInput.value) + 1) % MAX_SEED)
      load()
    })
    const copyLink = async () => {
      if (!(await actions.copyLink())) return
      setText(copyButton, 'Copied')
      setTimeout(() => setText(copyButton, 'Copy link'), COPIED_MS)
    }
    const copyButton = button('Copy link', copyLink, { class: 'share' })
    this.element.append(
      h('label', { class: 'wide' }, h('span', {}, 'Scene'), this.sceneSelect),
      h('label', {}, h('span', {}, 'Code'), this.partSelect),
      h('label', {}, h('span', {}, 'Servers'), this.serversSelect),
      h('label', {}, h('span', {}, 'Seed'), this.seedInput),
      newSeedButton,
      this.leaseNote,
      button('Break it …', actions.chooseBug, {
        title: 'Run a gallery bug beside the original code',
      }),
      button('Edit …', actions.edit, {
        title: 'Edit the code and run it beside the original',
      }),
      copyButton,
      button('Keys', actions.showKeys, { class: 'for-keyboards' }),
    )
  }

  show({ part, servers, seed, lease }: ClusterSetup, scene: string): void {
    this.leaseNote.hidden = lease === undefined
    this.partSelect.value = String(part)
    this.serversSelect.value = String(servers)
    this.seedInput.value = String(seed)
    this.sceneSelect.value = scene
  }

  private readSetup(): ClusterSetup {
    const seed = Math.round(Number(this.seedInput.value))
    return {
      part: Number(this.partSelect.value),
      servers: Number(this.serversSelect.value),
      seed: Number.isFinite(seed) ? Math.min(Math.max(seed, 0), MAX_SEED) : 1,
    }
  }
}

/** Controls time: play, step, back, faster, slower. */
export class PlaybackControls {
  readonly element = h('div', { class: 'transport' })
  private readonly playButton: HTMLButtonElement
  private readonly timeLabel = h('output', { class: 'clock' })
  private readonly speedLabel = h('span', { class: 'speed' })
  private readonly slider = h('input', { type: 'range', min: 0, step: 0.1 })

  constructor({ change, slide }: Pick<ControlActions, 'change' | 'slide'>) {
    this.playButton = button('Play', () => change(togglePlay), { class: 'primary' })
    listen(this.slider, {
      oninput: () => {
        slide(Number(this.slider.value))
      },
    })
    this.slider.setAttribute('aria-label', 'Time')
    this.element.append(
      h(
        'div',
        { class: 'row' },
        button('Rewind', () => change(rewind), { title: 'Back to the beginning' }),
        button('Back', () => change((p) => p.back()), { title: 'Previous event (←)' }),
        this.playButton,
        button('Step', () => change((p) => p.step()), { title: 'Next event (→)' }),
        button('Slower', () => change((p) => p.slower()), { title: 'Slower (−)' }),
        button('Faster', () => change((p) => p.faster()), { title: 'Faster (+)' }),
      ),
      h('div', { class: 'row' }, this.timeLabel, this.slider, this.speedLabel),
    )
  }

  render(playback: Playback): void {
    setText(this.playButton, playback.isPlaying ? 'Pause' : 'Play')
    this.playButton.disabled = playback.simulation.isOver
    setText(this.timeLabel, formatTime(playback.time))
    setText(this.speedLabel, speedText(playback.speed))
    this.slider.max = String(Math.max(playback.furthestTime, 1))
    this.slider.value = String(playback.time)
    this.slider.setAttribute('aria-valuetext', formatTime(playback.time))
  }
}

function togglePlay(playback: Playback): void {
  if (playback.isPlaying) playback.pause()
  else playback.play()
}

function rewind(playback: Playback): Promise<void> {
  playback.pause()
  return playback.goTo(0)
}

function speedText(speed: number): string {
  return speed === 1000 ? 'real time' : `${1000 / speed}× slower`
}
