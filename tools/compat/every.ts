// Released names under `tools/every`; see docs/compatibility.md.

export {
  /** @deprecated */
  type Checkpoint as Memory,
  /** @deprecated */
  checkpoint as remember,
  /** @deprecated */
  restoreCheckpoint as putBack,
  /** @deprecated */
  serializeCheckpoint as textOf,
} from '../src/model-check/checkpoint.ts'
export {
  /** @deprecated */
  describeTrace as tellStory,
  /** @deprecated */
  summarizeModelCheck as sentenceOf,
} from '../src/model-check/describe.ts'
export {
  /** @deprecated */
  type CrashPoint as Crash,
  /** @deprecated */
  EffectRecorder as Draft,
  /** @deprecated */
  FLUSHED_FRACTIONS as LUCK,
  /** @deprecated */
  Incarnation as Life,
  /** @deprecated */
  type ModelMessage as Message,
  /** @deprecated */
  ModelTimer as Timer,
  /** @deprecated */
  type ServerContext as Place,
} from '../src/model-check/incarnation.ts'
export {
  /** @deprecated */
  Interner as Names,
  /** @deprecated */
  stateKey as keyOf,
} from '../src/model-check/interner.ts'
export {
  /** @deprecated */
  canModelCheck as canBeSearched,
  /** @deprecated */
  presetTasks as tasksFor,
} from '../src/model-check/presets.ts'
export {
  /** @deprecated */
  addBounds as sumOf,
  type Bounds,
} from '../src/model-check/search.ts'
export {
  /** @deprecated */
  cachedJson as jsonOf,
  /** @deprecated */
  type InvariantState as History,
  /** @deprecated */
  type ModelEvent as Event,
} from '../src/model-check/server-model.ts'
export {
  /** @deprecated */
  parseStartState as situationNamed,
  /** @deprecated */
  START_SEQUENCES as STORIES,
  /** @deprecated */
  START_STATES as SITUATIONS,
} from '../src/model-check/start-states.ts'
export {
  /** @deprecated */
  type ModelCheckProgress as Progress,
  /** @deprecated */
  type ModelCheckReport as Report,
  /** @deprecated */
  type ModelCheckTask as Task,
  search,
  /** @deprecated */
  UnconfirmedViolation as Unconfirmed,
} from '../src/model-check/task.ts'
export {
  /** @deprecated */
  classifyTimer as kindOfTimer,
  TIMING,
  type TimerKind,
} from '../src/model-check/timing.ts'
export {
  /** @deprecated */
  buildTrace as storyOf,
  /** @deprecated */
  channelKey as linkOf,
  /** @deprecated */
  type Trace as Story,
  /** @deprecated */
  type TraceEvent as Scene,
} from '../src/model-check/trace.ts'
export {
  /** @deprecated */
  type PlaybackResult as Ending,
  /** @deprecated */
  playTrace as play,
  /** @deprecated */
  TracePlayer as Director,
} from '../src/model-check/trace-player.ts'
export * from './every-states.ts'
