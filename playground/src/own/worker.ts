/** A sandbox for the user's code: it has no outside access and can be terminated. */
import type { Request } from './protocol.ts'
import { Bench } from './serve.ts'

const own = globalThis as unknown as Record<string, unknown> & {
  readonly eval: (code: string) => unknown
  onmessage: ((event: MessageEvent<Request>) => void) | null
}
const reply = postMessage.bind(globalThis)
// An indirect eval, so that the code can't see this module's scope.
const evaluate = own.eval

/** Globals that give access to the network, other contexts or stored data. */
const WAYS_OUT = [
  ...['fetch', 'XMLHttpRequest', 'WebSocket', 'WebSocketStream', 'EventSource'],
  ...['WebTransport', 'Worker', 'SharedWorker', 'importScripts', 'RTCPeerConnection'],
  ...['BroadcastChannel', 'indexedDB', 'caches', 'cookieStore', 'navigator'],
  ...['postMessage', 'FontFace', 'fonts', 'Notification', 'eval', 'Function'],
  ...['webkitRequestFileSystem', 'webkitRequestFileSystemSync'],
]
for (const name of WAYS_OUT) shut(own, name)

// Code evaluated from a string could import from anywhere; code we compile cannot.
const kinds = [() => {}, async () => {}, function* () {}, async function* () {}]
for (const kind of kinds) shut(Object.getPrototypeOf(kind), 'constructor')
for (const name of ['setTimeout', 'setInterval'] as const) {
  const original = own[name] as (...args: unknown[]) => unknown
  own[name] = (callback: unknown, ...rest: unknown[]) => {
    if (typeof callback !== 'function')
      throw new TypeError('the timer callback must be a function')
    return original(callback, ...rest)
  }
}

const bench = new Bench((told) => reply(told), evaluate)
let last = Promise.resolve()
own.onmessage = ({ data }) => {
  last = last.then(() => bench.answer(data))
}

/** Walks the prototype chain too, since some of these properties are inherited. */
function shut(owner: object, name: string): void {
  for (let at: object | null = owner; at !== null; at = Object.getPrototypeOf(at)) {
    if (!Object.hasOwn(at, name)) continue
    Object.defineProperty(at, name, { value: undefined, writable: false })
  }
}
