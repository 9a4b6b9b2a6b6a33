import { capitalize } from 'tools/testlog/text'
import { button, setText } from 'tools/web/dom'
import type { UntimedAction } from '../../sim/action.ts'
import type { Run } from '../../sim/simulation/simulation.ts'
import { healingActions } from './shortcuts.ts'

/** The two buttons that a newcomer needs: take the leader down, and undo every fault. */
export class FaultButtons {
  private readonly leaderButton: HTMLButtonElement
  private readonly healButton: HTMLButtonElement
  private leaderFault: (UntimedAction & { server: number }) | null = null
  private repairs: readonly UntimedAction[] = []

  constructor(act: (...actions: readonly UntimedAction[]) => void) {
    this.leaderButton = button('', () => this.leaderFault && act(this.leaderFault), {
      class: 'primary',
    })
    this.healButton = button('', () => act(...this.repairs))
  }

  get elements(): readonly HTMLElement[] {
    return [this.leaderButton, this.healButton]
  }

  /** @param cluster says whose leader is meant if there are two clusters. */
  render(simulation: Run, cluster = ''): void {
    const { leader: server, part } = simulation
    // Without a disk, a restart violates an invariant.
    const fault = part.adapter.storage ? 'crash' : 'disconnect'
    const isPossible =
      server !== null && (fault === 'crash' || simulation.condition(server).isConnected)
    this.leaderFault = isPossible ? { do: fault, server } : null
    this.leaderButton.disabled = !isPossible
    setText(this.leaderButton, `${capitalize(fault)} the leader${cluster}`)
    this.repairs = healingActions(simulation)
    this.healButton.disabled = this.repairs.length === 0
    setText(this.healButton, describeRepairs(this.repairs))
  }
}

function describeRepairs([first, ...rest]: readonly UntimedAction[]): string {
  const isOneServer =
    first && 'server' in first && first.do !== 'mend' && rest.length === 0
  return isOneServer
    ? `${capitalize(first.do)} server ${first.server}`
    : 'Heal all faults'
}
