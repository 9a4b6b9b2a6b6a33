// Released names under `tools/lab`; see docs/compatibility.md.

export {
  /** @deprecated */
  CostModel as Costs,
  type DiskSpeed,
  jsonLength,
  type MachineSpeed,
  SlowLink,
  type Transport,
} from '../src/simulator/costs.ts'
export {
  /** @deprecated */
  coverageGoal as mark,
  /** @deprecated */
  takeCoverage as takeVisits,
} from '../src/simulator/coverage.ts'
export {
  /** @deprecated */
  COVERAGE_OBSERVERS as SIGHTS,
} from '../src/simulator/coverage-goals.ts'
export {
  /** @deprecated */
  type CrashTrigger as CrashMoment,
  /** @deprecated */
  CrashTriggers as CrashMoments,
} from '../src/simulator/crash-triggers.ts'
export {
  /** @deprecated */
  FAULT_ACTIONS as FAULT_WORDS,
  /** @deprecated */
  type FaultAction as FaultWord,
  /** @deprecated */
  listFaultButtons as buttonsAt,
  /** @deprecated */
  pressFaultButton as press,
} from '../src/simulator/faults/buttons.ts'
export type {
  /** @deprecated */
  FaultButtons as Buttons,
  /** @deprecated */
  FaultFields as Fields,
  FaultKind,
  /** @deprecated */
  FaultLocation as Place,
  /** @deprecated */
  FaultTiming as Timed,
  FieldKind,
} from '../src/simulator/faults/fault.ts'
export {
  /** @deprecated */
  beginFault as begin,
  /** @deprecated */
  endFault as end,
  FAULT_NAMES,
  FAULTS,
  type Fault,
  /** @deprecated */
  type FaultEnding as Ending,
  type FaultName,
  /** @deprecated */
  faultTargets as serversOf,
  /** @deprecated */
  fitFaultToCluster as within,
  /** @deprecated */
  getFaultKind as kindOf,
  /** @deprecated */
  injectFault as cause,
  /** @deprecated */
  retargetFault as aimed,
} from '../src/simulator/faults/index.ts'
export {
  /** @deprecated */
  FaultSampler as Dice,
  /** @deprecated */
  randomSubset as someOf,
} from '../src/simulator/faults/sampler.ts'
export {
  clock,
  crash,
  disconnect,
  /** @deprecated */
  MAX_CLOCK_RATE as FASTEST,
  pause,
} from '../src/simulator/faults/servers.ts'
export {
  ClientHistory,
  /** @deprecated */
  type RequestFields as Asked,
  /** @deprecated */
  type ResponseFields as Answered,
  /** @deprecated */
  RunHistory as History,
} from '../src/simulator/history.ts'
export {
  /** @deprecated */
  InvariantChecker as Referee,
} from '../src/simulator/invariants/checker.ts'
export {
  /** @deprecated */
  INVARIANTS as RULES,
} from '../src/simulator/invariants/index.ts'
export {
  asViolation,
  /** @deprecated */
  formatEntry as show,
  /** @deprecated */
  type Invariant as Rule,
  /** @deprecated */
  type InvariantObserver as Watcher,
  InvariantViolation,
  /** @deprecated */
  isSameEntry as isSame,
  /** @deprecated */
  type ObservedServer as Watched,
  /** @deprecated */
  type ViolationMessage as Complaint,
} from '../src/simulator/invariants/invariant.ts'
export {
  /** @deprecated */
  SERVICE_INVARIANTS as SERVICE_RULES,
} from '../src/simulator/invariants/services.ts'
export {
  /** @deprecated */
  snapshotSafety as snapshotsGoOn,
} from '../src/simulator/invariants/snapshots.ts'
export {
  /** @deprecated */
  assertLinearizable as mustBeLinearizable,
  HistoryViolation,
} from '../src/simulator/linearizable.ts'
export {
  /** @deprecated */
  deepCopy as copyOf,
  Network,
  type NetworkFaults,
  RELIABLE,
  UNRELIABLE,
  UNRELIABLE_RPC,
} from '../src/simulator/network.ts'
export {
  /** @deprecated */
  getPeerClass as peerClassOf,
} from '../src/simulator/peer.ts'
export {
  /** @deprecated */
  logUniform as logBetween,
  pick,
  type Random,
  randomStreams,
  /** @deprecated */
  uniform as between,
} from '../src/simulator/random.ts'
export {
  /** @deprecated */
  type NetworkNode as Node,
  /** @deprecated */
  RpcRouter as Messages,
} from '../src/simulator/rpc-router.ts'
export {
  /** @deprecated */
  Scheduler as Passage,
} from '../src/simulator/scheduler.ts'
export {
  /** @deprecated */
  nodeName as nameOf,
  /** @deprecated */
  Simulation as World,
  /** @deprecated */
  type SimulationOptions as WorldOptions,
} from '../src/simulator/simulation.ts'
export type {
  AppliedEntry,
  Entry,
  /** @deprecated */
  ServerView as View,
  SnapshotsView,
} from '../src/simulator/view.ts'
export {
  /** @deprecated */
  withWriteHooks as withWrites,
} from '../src/simulator/write-hooks.ts'
