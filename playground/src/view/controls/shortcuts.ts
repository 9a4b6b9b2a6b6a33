import type { UntimedAction } from '../../sim/action.ts'
import type { Run } from '../../sim/simulation/simulation.ts'
import { type ControlActions, isPlaybackKey, PLAYBACK_KEYS } from './controls.ts'
import { isSupported, type ShortcutKey } from './keys.ts'

export interface ShortcutActions extends ControlActions {
  /** Performs several actions in order, at the same instant. */
  readonly act: (...actions: readonly UntimedAction[]) => void
  readonly command: () => void
}

/** Our equivalent of RaftScope's shortcut for setting up diverging logs. */
const DIVERGING_LOGS_SCENE = 'old-leader-returns'

/** Handles the keyboard shortcuts. */
export class Shortcuts {
  private readonly actions: ShortcutActions

  constructor(actions: ShortcutActions) {
    this.actions = actions
  }

  press(key: ShortcutKey, simulation: Run): void {
    if (!shortcutWorks(key, simulation)) return
    const { change, act, command } = this.actions
    if (isPlaybackKey(key)) {
      change(PLAYBACK_KEYS[key])
      return
    }
    const handlers: Readonly<Record<typeof key, () => void>> = {
      C: command,
      R: () => {
        const server = simulation.leader as number
        act({ do: 'crash', server }, { do: 'restart', server })
      },
      T: () => act({ do: 'spread' }),
      A: () => act({ do: 'align' }),
      U: () => act({ do: simulation.isReliable ? 'unreliable' : 'reliable' }),
      B: () => act(...healingActions(simulation)),
      L: () => this.actions.loadScene(DIVERGING_LOGS_SCENE),
      F: () => change((playback) => playback.discardFutureActions()),
      '?': this.actions.showKeys,
    }
    handlers[key]()
  }
}

/** Whether pressing a key would do anything right now. */
export function shortcutWorks(key: ShortcutKey, simulation: Run): boolean {
  if (!isSupported(key, simulation.part)) return false
  if (key === 'R') return simulation.leader !== null
  return key !== 'B' || healingActions(simulation).length > 0
}

/** The actions that recover every server and heal the network. */
export function healingActions(simulation: Run): UntimedAction[] {
  const { ids, isReliable } = simulation
  const serverRepairs = ids.flatMap((server): UntimedAction[] => {
    const { isCrashed, isPaused, isConnected } = simulation.condition(server)
    const higherIds = ids.filter((id) => id > server)
    const partitionedPeers = higherIds.filter((other) => {
      return !simulation.hasLink(server, other) || !simulation.hasLink(other, server)
    })
    return [
      ...(isCrashed ? [{ do: 'restart', server } as const] : []),
      ...(isPaused ? [{ do: 'resume', server } as const] : []),
      ...(isConnected ? [] : [{ do: 'reconnect', server } as const]),
      ...partitionedPeers.map((other) => ({ do: 'mend', server, other }) as const),
    ]
  })
  return isReliable ? serverRepairs : [{ do: 'reliable' }, ...serverRepairs]
}
