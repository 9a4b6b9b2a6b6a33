/** Discards the student's console output during grading, since it may never end. */
import { Console } from 'node:console'
import { Writable } from 'node:stream'

export const console = new Console(
  new Writable({
    write: (_chunk, _encoding, done) => done(),
  }),
)
