/** No link can crash the playground. */
import { expect } from 'vitest'
import { fc, fuzz } from '../../../tools/test/support/fuzz.ts'
import { fromHash, LinkError } from '../../src/sim/link.ts'
import { decodeTrace, encodeTrace } from '../../src/sim/trace-codec.ts'

const FIELDS = ['part=3', 'servers=5', 'seed=1', 't=1e3', 't=12.5', 'scene=__proto__']
const ACTIONS = [
  'do=1,crash,0',
  'do=1,submit,0,%E0',
  'do=1,cut,0,9;2,mend,0,1',
  'do=1,drop,0,1,RequestVote,1;2,delay,100,0,Put,1,50',
  'do=1,delay,0,1,,',
  'do=;;,',
]
const fragment = fc.oneof(
  fc.constantFrom(...FIELDS, ...ACTIONS, 'step=2', '&', '=', '#', ';', ',', '%'),
  fc.string(),
)
const link = fc
  .tuple(fc.constantFrom('#', '#part=3&'), fc.array(fragment))
  .map(([start, fragments]) => `${start}${fragments.join('&')}`)

fuzz('any link either opens or is rejected with a LinkError', link, (hash) => {
  try {
    const target = fromHash(hash)
    return target && 'recording' in target ? 'accepted' : 'trivial'
  } catch (error) {
    expect(error).toBeInstanceOf(LinkError)
    return 'rejected'
  }
})

const EVENTS = ['election,0', 'turn,1', 'reply,RequestVote,2,1', 'submit,a', 'crash']
const step = fc.tuple(
  fc.nat(9_999).map((tenths) => tenths / 10),
  fc.nat(3),
  fc.oneof({ weight: 9, arbitrary: fc.constantFrom(...EVENTS) }, fc.constant('turn,')),
  fc.constantFrom([], ['power', 0, 0], ['power', 2, 0.34], ['power']),
)
const trace = fc
  .array(step, { maxLength: 3 })
  .map((steps) => steps.map((words) => words.flat().join(',')).join(';'))

fuzz('a trace either round-trips or is rejected', trace, (text) => {
  const steps = decodeTrace(text, 3)
  if (steps) expect(encodeTrace(steps)).toBe(text)
  if (!steps) return 'rejected'
  return steps.length > 0 ? 'accepted' : 'trivial'
})
