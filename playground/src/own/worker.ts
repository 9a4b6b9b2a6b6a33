/** A sandbox for the user's code: it has no outside access and can be terminated. */
import type { WorkerReply, WorkerRequest } from './protocol.ts'
import { WorkerServer } from './worker-server.ts'

const scope = globalThis as unknown as Record<string, unknown> & {
  readonly eval: (code: string) => unknown
  onmessage: ((event: MessageEvent<WorkerRequest>) => void) | null
}
const reply = postMessage.bind(globalThis)
// An indirect eval, so that the code can't see this module's scope.
const evaluate = scope.eval

/** Globals that give access to the network, other contexts or stored data. */
const BLOCKED_GLOBALS = [
  'fetch',
  'XMLHttpRequest',
  'WebSocket',
  'WebSocketStream',
  'EventSource',
  'WebTransport',
  'Worker',
  'SharedWorker',
  'importScripts',
  'RTCPeerConnection',
  'BroadcastChannel',
  'indexedDB',
  'caches',
  'cookieStore',
  'navigator',
  'postMessage',
  'FontFace',
  'fonts',
  'Notification',
  'eval',
  'Function',
  'webkitRequestFileSystem',
  'webkitRequestFileSystemSync',
]
// Some of them are inherited.
for (let owner: object | null = scope; owner; owner = Object.getPrototypeOf(owner))
  for (const name of BLOCKED_GLOBALS) disableProperty(owner, name)

// Code evaluated from a string could import from anywhere; code we compile cannot.
const functionKinds = [() => {}, async () => {}, function* () {}, async function* () {}]
for (const kind of functionKinds)
  disableProperty(Object.getPrototypeOf(kind), 'constructor')
for (const name of ['setTimeout', 'setInterval'] as const) {
  const nativeTimer = scope[name] as (...args: unknown[]) => unknown
  scope[name] = (callback: unknown, ...rest: unknown[]) => {
    if (typeof callback !== 'function')
      throw new TypeError('the timer callback must be a function')
    return nativeTimer(callback, ...rest)
  }
}

const server = new WorkerServer((message) => reply(message), evaluate)
let queueTail = Promise.resolve()
scope.onmessage = ({ data }) => {
  queueTail = queueTail.then(() => server.handle(data))
}
reply({ kind: 'works' } satisfies WorkerReply)

function disableProperty(owner: object, name: string): void {
  if (Object.hasOwn(owner, name))
    Object.defineProperty(owner, name, { value: undefined, writable: false })
}
