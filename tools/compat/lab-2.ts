// Released names under `tools/lab`; see docs/compatibility.md.

export {
  type AppliedEntry,
  /** @deprecated */
  assertLinearizable as mustBeLinearizable,
  /** @deprecated */
  beginFault as begin,
  /** @deprecated */
  type ClientEnvironment as Place,
  ClientHistory,
  type Clock,
  type DiskSpeed,
  type Entry,
  /** @deprecated */
  endFault as end,
  type Fault,
  type HistoryRow,
  /** @deprecated */
  type Invariant as Rule,
  InvariantViolation,
  /** @deprecated */
  injectFault as cause,
  jsonLength,
  type MachineSpeed,
  /** @deprecated */
  type MembershipChangeRequest as ChangeOfMembers,
  type Part,
  PowerFailure,
  type Random,
  /** @deprecated */
  type RequestFields as Asked,
  /** @deprecated */
  type ResponseFields as Answered,
  type Rpc,
  randomStreams,
  realClock,
  /** @deprecated */
  type ServerDependencies as Surroundings,
  /** @deprecated */
  type ServerView as View,
  /** @deprecated */
  Simulation as World,
  type SnapshotsView,
  silentLogger,
  UNRELIABLE_RPC,
  VirtualClock,
  /** @deprecated */
  withWriteHooks as withWrites,
} from '../src/simulator/index.ts'
export type {
  Disk,
  FileStorage,
  Position,
  Server,
  SnapshotStorage,
  Timing,
} from '../src/simulator/part.ts'
