/** Browser shims for Node's globals. */
import { Buffer } from 'buffer/'
import { nextTurn } from '../sim/simulation/next-turn.ts'

Object.assign(globalThis, {
  Buffer,
  // Other code on the page assumes this is Node's process and reads these fields.
  process: { pid: 1, env: {}, versions: {}, on() {}, off() {} },
  setImmediate: (callback: () => void) => void nextTurn().then(callback),
})
