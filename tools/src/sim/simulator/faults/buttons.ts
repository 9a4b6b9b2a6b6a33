/** The faults that a playground user can inject at a server. */
import type { Simulation } from '../simulation.ts'
import type { FaultButtons, FaultKind } from './fault.ts'
import {
  endFault,
  FAULT_NAMES,
  type FAULTS,
  type Fault,
  getFaultKind,
  injectFault,
} from './index.ts'

/** Identifies a button press in a shared link. */
export type FaultAction = ActionsOf<(typeof FAULTS)[keyof typeof FAULTS]>

type ActionsOf<T> = T extends FaultKind<infer _, infer Action> ? Action : never

const faultsWithButtons = FAULT_NAMES.flatMap((kind) => {
  const buttons = getFaultKind({ kind }).buttons as
    | FaultButtons<object, FaultAction>
    | undefined
  return buttons ? [{ kind, buttons }] : []
})

export const FAULT_ACTIONS: readonly FaultAction[] = faultsWithButtons.flatMap(
  ({ buttons }) => [buttons.begin.word, buttons.end.word],
)

/** A server's buttons: one for each fault that applies to this part. */
export function listFaultButtons(simulation: Simulation, server: number) {
  const applicable = faultsWithButtons.filter(
    ({ kind }) => getFaultKind({ kind }).appliesTo?.(simulation.part) ?? true,
  )
  return applicable.map(({ kind, buttons }) => {
    const { canBegin, canEnd } = getFaultKind({ kind })
    const fault = { kind, ...buttons.at(server) } as Fault
    const isActive = canEnd?.(simulation, fault) ?? false
    const isEnabled = isActive || (canBegin?.(simulation, fault) ?? true)
    return { ...(isActive ? buttons.end : buttons.begin), isAble: isEnabled }
  })
}

/** Starts or ends a fault, if that is currently possible. */
export function pressFaultButton(
  simulation: Simulation,
  action: FaultAction,
  server: number,
): void {
  const match = faultsWithButtons.find(({ buttons: { begin, end } }) =>
    [begin.word, end.word].includes(action),
  )
  if (!match) return
  const { kind, buttons } = match
  const fault = { kind, ...buttons.at(server) } as Fault
  if (action === buttons.begin.word) injectFault(simulation, fault)
  else if (getFaultKind(fault).canEnd?.(simulation, fault)) endFault(simulation, fault)
}
