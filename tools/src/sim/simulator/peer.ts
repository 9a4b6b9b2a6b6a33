import type { Rpc } from '../../base/testlog/event.ts'
import type { Part } from './part.ts'
import type { RpcRouter } from './rpc-router.ts'

/** Constructs an RPC stub for another server, with one method per RPC of the part. */
interface PeerClass {
  new (router: Caller, from: number, id: number): object
}

type Caller = Pick<RpcRouter, 'call'>

const peerClasses = new WeakMap<Part['rpcs'], PeerClass>()

/** The last property that some code looked for on a peer, and didn't find. */
let lastMissing: string | null = null

/** Sits above every peer's prototype, so that only a failed lookup reaches it. */
const missingPropertyRecorder = new Proxy(
  {},
  {
    get(target, key, peer) {
      if (typeof key === 'string' && !(key in target)) lastMissing = key
      return Reflect.get(target, key, peer)
    },
  },
)

/** If this error comes from calling a method that peers don't have, returns its name. */
export function missingPeerMethod(error: unknown): string | null {
  const isBadCall =
    error instanceof TypeError &&
    error.message.includes(`.${lastMissing} is not a function`)
  return isBadCall ? lastMissing : null
}

/**
 * Returns the class shared by all peers of a part. Adding the methods to each instance
 * instead would slow down every call.
 */
export function getPeerClass(rpcs: Part['rpcs']): PeerClass {
  const peerClass = peerClasses.get(rpcs) ?? createPeerClass(rpcs)
  peerClasses.set(rpcs, peerClass)
  return peerClass
}

function createPeerClass(rpcs: Part['rpcs']): PeerClass {
  class Peer {
    readonly id: number
    readonly from: number
    readonly messages: Caller

    constructor(router: Caller, from: number, id: number) {
      this.messages = router
      this.from = from
      this.id = id
    }
  }
  for (const [method, name] of Object.entries(rpcs)) {
    const stub = function (
      this: Peer,
      args: Rpc['args'],
      onReply: (reply: unknown) => void,
    ) {
      this.messages.call(this.from, this.id, method, args, onReply)
    }
    Object.defineProperty(Peer.prototype, name, { value: stub })
  }
  Object.setPrototypeOf(Peer.prototype, missingPropertyRecorder)
  return Peer
}
