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
export function listFaultButtons(world: Simulation, server: number) {
  const applicable = faultsWithButtons.filter(
    ({ kind }) => getFaultKind({ kind }).appliesTo?.(world.part) ?? true,
  )
  return applicable.map(({ kind, buttons }) => {
    const { canBegin, canEnd } = getFaultKind({ kind })
    const fault = { kind, ...buttons.at(server) } as Fault
    const isActive = canEnd?.(world, fault) ?? false
    const isAble = isActive || (canBegin?.(world, fault) ?? true)
    return { ...(isActive ? buttons.end : buttons.begin), isAble }
  })
}

/** Starts or ends a fault, if that is currently possible. */
export function pressFaultButton(
  world: Simulation,
  word: FaultAction,
  server: number,
): void {
  const match = faultsWithButtons.find(({ buttons: { begin, end } }) =>
    [begin.word, end.word].includes(word),
  )
  if (!match) return
  const { kind, buttons } = match
  const fault = { kind, ...buttons.at(server) } as Fault
  if (word === buttons.begin.word) injectFault(world, fault)
  else if (getFaultKind(fault).canEnd?.(world, fault)) endFault(world, fault)
}
