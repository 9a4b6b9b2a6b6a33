/**
 * `serve` on a simulated machine. Unlike the harness's servers, it has an address and a
 * data directory, and runs the real start-up decisions and identity checks.
 */

import type { Clock, ServerDependencies } from 'tools/simulator'
import type { Peer } from '../../../part7/src/messages.ts'
import { ConsensusModule } from '../../../part7/src/raft.ts'
import {
  IdentityCheck,
  type RequestHeader,
} from '../../../part7/src/rpc/cluster-identity.ts'
import { MemoryStorage } from '../../../part7/src/storage.ts'
import { KeyValueNode, part } from '../../../part7/test/lab.ts'
import type { HttpRequest } from '../../src/http/transport.ts'
import {
  fromRaftMember,
  type Member,
  parseMemberJson,
  toRaftMember,
} from '../../src/members.ts'
import { StoredIdentity } from '../../src/part7/cluster/identity.ts'
import {
  Membership,
  type MembershipResponse,
} from '../../src/part7/cluster/membership.ts'
import { Bootstrap } from '../../src/part7/node/bootstrap.ts'
import { checkNewAddress, type PeerNetwork } from '../../src/part7/node/peer-checks.ts'
import { LocalMember } from '../../src/part7/node/self.ts'
import { ClusterStatus } from '../../src/part7/node/status.ts'

export class Directory {
  storage = new MemoryStorage()
  /** The small files beside the log. */
  readonly files = new Map<string, string>()
}

/** The options of `serve`. */
export interface CommandLine {
  readonly own: Member
  readonly cluster?: readonly Member[]
  readonly join?: readonly string[]
}

export interface HttpResponse {
  readonly statusCode: number
  readonly json?: object
  readonly location?: string
}

/** What the machine provides. */
export interface ProcessEnvironment {
  readonly dependencies: ServerDependencies
  readonly network: PeerNetwork
  /** Sends a Raft request to whatever listens at this address. */
  send(address: string, method: string, args: object, onReply: OnReply): void
  log(message: string): void
  exit(error?: Error): void
}

type OnReply = (reply: object) => void
type Envelope = { sender: number; to: number; header: RequestHeader }

export class SimulatedProcess {
  readonly command: CommandLine
  readonly directory: Directory
  readonly node: KeyValueNode
  private readonly environment: ProcessEnvironment
  private readonly identityCheck: IdentityCheck
  private readonly localMember: LocalMember
  readonly membership: Membership
  private readonly status: ClusterStatus

  /** Wired like KeyValueServer. @throws StartError */
  constructor(
    command: CommandLine,
    directory: Directory,
    environment: ProcessEnvironment,
  ) {
    this.command = command
    this.directory = directory
    this.environment = environment
    const { own, cluster = [], join = [] } = command
    const { id } = own
    const { dependencies, network, log, exit } = environment
    const isFounder = join.length === 0 && cluster.some((member) => member.id === id)
    const members = isFounder ? cluster : []
    const say = (...args: unknown[]) => log(String(args.at(-1)))
    const logger = { info: say, warn: say } as never
    const options = {
      id,
      own,
      explicit: cluster,
      members,
      join,
      logger,
      onRemoved: exit,
      onRejected: exit,
    }
    const consensus = () => this.node.consensus
    const identity = storedIn(directory)
    const bootstrap = new Bootstrap(options, identity, consensus, network)
    const apply: ServerDependencies['apply'] = ({ command }) => {
      if (command === null) this.localMember.noteConfiguration()
    }
    this.node = new KeyValueNode(
      { ...dependencies, id, apply, storage: directory.storage as never },
      (base) =>
        new ConsensusModule({
          ...base,
          members: members.map(toRaftMember),
          connect: (others) => others.map((each) => this.peerAt(fromRaftMember(each))),
        }),
      { minSnapshotLength: 2_000 },
    )
    consensus().configurations.suggestId(dependencies.random().toString(16).slice(2))
    this.identityCheck = new IdentityCheck(id, consensus(), bootstrap)
    this.localMember = new LocalMember(options, consensus(), identity, bootstrap)
    const checkAddress = (member: Member) =>
      checkNewAddress(network, consensus(), member)
    this.membership = new Membership({ clock: network.clock, consensus, checkAddress })
    const {
      node: { service },
      membership,
    } = this
    const raftAddress = () => own.raft
    this.status = new ClusterStatus({
      consensus,
      service,
      membership,
      identity,
      logger,
      raftAddress,
    })
    bootstrap.prepare()
  }

  start(): void {
    this.node.start()
    this.localMember.start(() => false)
    this.localMember.join().catch(() => {})
  }

  stop(): void {
    this.localMember.stop()
    this.node.stop()
  }

  /** Handles a Raft request, like Server. @returns whether it reached Raft. */
  receive(method: string, request: object, onReply: OnReply): boolean {
    const { sender, to, header, ...args } = request as Envelope
    if (to !== this.command.own.id) return false
    const mismatch = this.identityCheck.checkIdentity(sender, header, args)
    if (mismatch) {
      this.node.trace('note', `rejects a message from ${sender}: ${mismatch}`)
      return false
    }
    this.identityCheck.noteRequest(header, args)
    const name = part.rpcs[method] as string
    const owner = name in this.node ? this.node : this.node.consensus
    const reply = Reflect.get(owner, name).call(owner, args, onReply)
    if (reply) onReply(reply)
    return true
  }

  /** The routes that servers and operators use for membership. */
  serveHttp(
    { method, path, body = '' }: HttpRequest,
    respond: (response: HttpResponse) => void,
  ): void {
    const { membership } = this
    const sendResponse = (answer: MembershipResponse) => {
      if (answer.outcome === 'done')
        return respond({ statusCode: 200, json: membership.view() })
      const json = { error: answer.reason }
      if (answer.outcome === 'unknown') return respond({ statusCode: 504, json })
      const leader = membership.httpOf(answer.leaderId ?? -1)
      if (leader) respond({ statusCode: 307, location: `http://${leader}` })
      else respond({ statusCode: answer.isFinal ? 409 : 503, json })
    }
    if (method === 'POST')
      membership.add(parseMemberJson(JSON.parse(body)), sendResponse)
    else if (method === 'DELETE')
      membership.remove(Number(path.split('/')[2]), sendResponse)
    else if (path === '/members') respond({ statusCode: 200, json: membership.view() })
    else respond({ statusCode: 200, json: this.status.clusterReport(false) })
  }

  private peerAt({ id: to, raft }: Member): Peer {
    const stubs = Object.entries(part.rpcs).map(([method, name]) => {
      const stub = (args: object, onReply: OnReply) => {
        const header = this.identityCheck.headerFor(to)
        const envelope: Envelope = { sender: this.command.own.id, to, header }
        this.environment.send(raft, method, { ...args, ...envelope }, onReply)
      }
      return [name, stub]
    })
    return { id: to, ...Object.fromEntries(stubs) }
  }
}

function storedIn({ files }: Directory) {
  class MemoryIdentity extends StoredIdentity {
    protected override read(name: string) {
      return files.get(name) ?? null
    }

    protected override write(name: string, text: string) {
      files.set(name, text)
    }
  }
  return new MemoryIdentity('its directory')
}

/** An HTTP client on the simulated network. `wake` lets the waiting code continue. */
export function simulatedNetwork(
  { clock, random }: { readonly clock: Clock; readonly random: () => number },
  send: (
    server: string,
    request: HttpRequest,
    respond: (response: HttpResponse) => void,
  ) => void,
  wake: () => void,
): PeerNetwork {
  const request = (server: string, request: HttpRequest, signal?: AbortSignal) =>
    new Promise((resolve, reject) => {
      const abort = () => reject(new Error('aborted'))
      if (signal?.aborted) return abort()
      signal?.addEventListener('abort', abort)
      send(server, request, ({ statusCode, json, location }) => {
        wake()
        signal?.removeEventListener('abort', abort)
        const body = { text: async () => JSON.stringify(json) }
        if (statusCode > 0) resolve({ statusCode, headers: { location }, body })
        else reject(Object.assign(new Error('refused'), { code: 'ECONNREFUSED' }))
      })
    })
  const setTimeout: Clock['setTimeout'] = (callback, ms) =>
    clock.setTimeout(() => {
      wake()
      callback()
    }, ms)
  const transport = { request: request as never, close: async () => {} }
  return { clock: { ...clock, setTimeout }, random, connect: () => transport }
}
