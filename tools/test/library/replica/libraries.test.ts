// @module-tag slow
/** Real libraries must give the same result under the guards as on the bare state. */
import { AsyncLocalStorage } from 'node:async_hooks'
import { inspect } from 'node:util'
import dayjs from 'dayjs'
import fc from 'fast-check'
import { enableMapSet, produce } from 'immer'
import _ from 'lodash'
import rfdc from 'rfdc'
import { expect, test } from 'vitest'
import { z } from 'zod'
import {
  MachineStore,
  toOperation,
  toOutcome,
} from '../../../src/library/replica/machine-store.ts'
import { stampsFor } from '../../../src/library/replica/stamp.ts'
import { decode, encode } from '../../../src/library/replica/values/encoding.ts'
import { seeded } from '../../../src/sim/harness/index.ts'
import { hostQueries, useTickingClock } from './query-host.ts'

enableMapSet()
const clone = rfdc()
const DATE_TYPE = Date

const date = fc.date({ min: new Date(0), max: new Date(4e12), noInvalidDate: true })
const order = fc.record({
  placed: date,
  cents: fc.nat(),
  notes: fc.uniqueArray(fc.string(), { maxLength: 3 }).map((notes) => new Set(notes)),
  photo: fc.uint8Array({ maxLength: 4 }),
})
const shops = fc
  .tuple(fc.array(order, { minLength: 1, maxLength: 5 }), fc.constantFrom(0, 1100))
  .map(([orders, length]) => ({
    orders,
    byId: new Map(orders.map((each, i) => [`o${i}`, each])),
    newest: orders.at(-1),
    stock: Array.from({ length }, (_, i) => i % 7),
  }))
type Shop = typeof shops extends fc.Arbitrary<infer T> ? T : never

const Order = z.object({ placed: z.date(), notes: z.set(z.string()).readonly() })
const exporter = (_key: string, x: unknown) => (_.isMap(x) || _.isSet(x) ? [...x] : x)

const USES: Record<string, (shop: Shop) => unknown> = {
  'lodash’s type tests': (s) => [
    JSON.stringify(s.byId, exporter),
    [_.size(s.byId), _.isEmpty(s.newest?.notes), _.isDate(s.newest?.placed)],
  ],
  'lodash’s copies': (s) => [
    _.cloneDeep(s.byId),
    _.merge({}, s.newest),
    _.toPairs(s.byId),
  ],
  'lodash’s comparisons': (s) => [
    [_.isEqual(s.byId, structuredClone(s.byId)), _.without(s.orders, s.newest).length],
    [_.sortBy(s.orders, 'placed'), _.countBy(s.stock)],
  ],
  rfdc: (s) => [clone(s.orders), clone(s.byId)],
  immer: (s) => [
    JSON.stringify(
      produce(s.orders, (draft) => void draft[0]?.notes.add('gift')),
      exporter,
    ),
    JSON.stringify(
      produce(s.byId, (draft) => void draft.delete('o1')),
      exporter,
    ),
  ],
  zod: (s) => z.map(z.string(), Order).readonly().parse(s.byId),
  dayjs: (s) => s.orders.map(({ placed }) => dayjs(placed).endOf('month').toDate()),
  'a table of types': (s) => [
    DATE_TYPE === Date,
    s.newest?.placed.constructor === DATE_TYPE,
  ],
}

const show = (value: unknown) => inspect(value, { depth: null, maxArrayLength: null })

test.each(Object.entries(USES))(
  '%s: the same result as on the bare state',
  async (_, use) => {
    useTickingClock()
    const property = fc.asyncProperty(shops, fc.boolean(), async (shop, hasWitness) => {
      const text = encode(shop, 'state')
      const expected = show(use(decode(text) as Shop))

      const machine = { name: 'shop', initial: {}, apply: (s: object) => use(s as Shop) }
      const operation = toOperation(encode(null, 'command'), stampsFor(machine.apply)())
      const outcome = toOutcome(new MachineStore(machine, text).apply(operation, 1))
      expect('result' in outcome ? show(decode(outcome.result)) : outcome).toBe(expected)

      // In a large state, the later runs are unchecked.
      const { state, read, command } = hostQueries(decode(text) as Shop, hasWitness)
      for (const hasCommand of [false, false, true, false]) {
        expect(show(await read(use))).toBe(expected)
        if (hasCommand) command()
      }
      expect([encode(state, 'state'), state.orders.some(Object.isFrozen)]).toEqual([
        text,
        false,
      ])
    })
    await fc.assert(property, seeded(15))
  },
)

test('AsyncLocalStorage: each caller gets the same result as on the bare state', async () => {
  useTickingClock()
  const request = new AsyncLocalStorage<string | undefined>()
  const myOrder = (s: Shop) => [request.getStore(), s.byId.get(`${request.getStore()}`)]
  const call = fc.record({
    user: fc.constantFrom('o0', 'o1', 'o2', undefined),
    hasCommand: fc.boolean(),
  })
  const calls = fc.array(call, { minLength: 2, maxLength: 8 })
  const property = fc.asyncProperty(shops, calls, async (shop, calls) => {
    const { read, command, rest } = hostQueries(shop, true)
    const expected = calls.map(({ user }) => request.run(user, myOrder, shop))
    let runs = 0
    const results = calls.map(({ user, hasCommand }) => {
      if (hasCommand) command()
      const result = request.run(user, read, (s) => ++runs && myOrder(s))
      // This uses up the queue's slice.
      rest()
      return result
    })
    expect(runs).toBeLessThan(calls.length)
    expect(show(await Promise.all(results))).toBe(
      show(decode(encode(expected, 'result'))),
    )
  })
  await fc.assert(property, seeded(15))
})
