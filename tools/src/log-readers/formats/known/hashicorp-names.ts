/** Works out which server wrote a line of hashicorp/raft, and what that server is called. */

/** A wildcard address is the same on every server. */
const OWN_ADDRESS =
  /(?:Node at|Advertise Addrs: \S+ \S+ RPC:) (?!\[::\]|0\.0\.0\.0|:)([^\s;]+)/
const PEER_ADDRESS =
  /(?: ID:|\{Voter | from=)(\S+) (?:Address:|address=)?([^\s}=]+)(?:\}|$)/g
const NAMED_ADDRESS = /(?:peer|leader(?:-addr|-address)?)="?([^\s"]+:\d+)/
const OWN_NAME = /(?:Node name: '|LocalID:\\?")([^'"\\]+)/
const OWN_ID = /^voting for self.* id=(\S+)/
const FIRST_VOTE = / tally(?:=|: )1\b/i
const ADDED_SERVER_LINE = /^adding (?:LAN )?server/i
const NAME_AND_ADDRESS = /[ ="]([^\s="]+) \(Addr: (?:tcp\/)?([^\s)]+)\)/
/** Lets most lines skip all of the patterns above. */
const NAME_PREFILTER =
  /Node at |Node name: |Advertise Addrs|LocalID:|Voter |last-leader|peer=|^asking for vote|^voting for self|EventMemberJoin|^[Aa]dding /

export interface Identity {
  server?: string
  serverName?: string
  peers?: readonly string[]
}

export class HashicorpNames {
  /** That of the latest line to show one. JSON logs may never do so. */
  address = ''
  /** Several servers write to this stream, so a line without an address could be anyone's. */
  isShared: boolean
  readonly #addressesById = new Map<string, string>()
  /** The servers that an agent has discovered. */
  readonly #addressesByName = new Map<string, string>()
  readonly #namesByAddress = new Map<string, string>()
  /** Every name in a banner, and those of the servers that are still starting. */
  readonly #bannerNames = new Set<string>()
  readonly #starting = new Set<string>()
  readonly #ownAddresses = new Set<string>()
  #isAmbiguous = false
  #joinedAs: string | undefined
  #ownId: string | undefined
  #expectsAddress = true
  #expectsOwnJoin = false

  constructor(isShared = false) {
    this.isShared = isShared
  }

  /** A new process may have a new address, even one that was another server's. */
  expectAddress(): void {
    this.#expectsAddress = true
    this.#ownId = undefined
    this.#namesByAddress.clear()
  }

  expectOwnJoin(): void {
    this.#expectsOwnJoin = true
    this.#joinedAs = undefined
  }

  /**
   * The address of the server that granted a vote. The configuration may list this server
   * under another address than the one that it prints, such as a host name.
   */
  addressOfVoter(msg: string): string | undefined {
    const id = / from[= ](\S+)/.exec(msg)?.[1] ?? ''
    // Older versions don't log their own ID, but their own vote is usually the first.
    const isOwn = this.#ownId
      ? id === this.#ownId
      : FIRST_VOTE.test(msg) && ![...this.#addressesById.values()].includes(this.address)
    return isOwn ? this.address : this.#addressesById.get(id)
  }

  addressOfName(name: string): string | undefined {
    return this.#addressesByName.get(name)
  }

  /** @param text the whole line, whose logger tells whether names end in a region. */
  read(msg: string, text: string, identity: Identity): void {
    if (!NAME_PREFILTER.test(msg)) return
    this.#ownId = OWN_ID.exec(msg)?.[1] ?? this.#ownId
    const name = OWN_NAME.exec(msg)?.[1]
    if (name !== undefined) {
      this.#bannerNames.add(name)
      this.#isAmbiguous ||= this.#starting.add(name).size > 1
    }
    const peers = NAMED_ADDRESS.exec(msg)?.slice(1) ?? []
    for (const [, id = '', address = ''] of msg.matchAll(PEER_ADDRESS)) {
      this.#addressesById.set(id, address)
      peers.push(address)
    }
    const loggedAddress = OWN_ADDRESS.exec(msg)?.[1]
    // During initialization, Vault shows its ID in place of its address.
    if (loggedAddress)
      this.#setAddress(this.#addressesById.get(loggedAddress) ?? loggedAddress, identity)
    else if (ADDED_SERVER_LINE.test(msg)) this.#readAddedServer(msg, text, identity)
    else this.#readJoin(msg, text, identity)
    if (peers.length > 0 && (identity.server || !this.isShared)) identity.peers = peers
  }

  /**
   * Names the server on a line that shows its role.
   *
   * @param isFirstRole it is a follower, and the previous Raft line was a start.
   */
  nameRole(identity: Identity, isFirstRole: boolean): void {
    const isOwnBanner = !this.#isAmbiguous && (isFirstRole || !this.isShared)
    const name =
      (isOwnBanner ? [...this.#starting][0] : undefined) ??
      (this.isShared || this.#isAmbiguous || this.#bannerNames.size === 0
        ? this.#nameAtOwnAddress()
        : undefined)
    if (name === undefined) return
    identity.serverName = name
    this.#starting.delete(name)
  }

  /** Vault's name is its Raft ID. */
  #nameAtOwnAddress(): string | undefined {
    if (this.#expectsAddress) return undefined
    const names = [...this.#bannerNames]
    return (
      this.#namesByAddress.get(this.address) ??
      names.find((name) => this.#addressesById.get(name) === this.address)
    )
  }

  #setAddress(address: string, identity: Identity): void {
    if (address !== this.address && !this.#expectsAddress) this.isShared = true
    this.#expectsAddress = false
    this.address = identity.server = address
    this.#ownAddresses.add(address)
  }

  /** The first member that joins an agent's gossip pool is the agent itself. */
  #readJoin(msg: string, text: string, identity: Identity): void {
    const name = /EventMemberJoin: (\S+)/.exec(msg)?.[1]
    if (name === undefined || !this.#expectsOwnJoin) return
    this.#expectsOwnJoin = false
    if (this.#bannerNames.size > 0 || this.#ownAddresses.size > 1) return
    identity.serverName = this.#joinedAs = withoutRegion(name, text)
  }

  #readAddedServer(msg: string, text: string, identity: Identity): void {
    this.#expectsOwnJoin = false
    const match = NAME_AND_ADDRESS.exec(msg)
    const fullName = match?.[1] ?? / name=(\S+)/.exec(msg)?.[1]
    const address = match?.[2] ?? / addr=(\S+)/.exec(msg)?.[1]
    if (fullName === undefined || address === undefined) return
    const name = withoutRegion(fullName, text)
    this.#addressesByName.set(fullName, address)
    this.#namesByAddress.set(address, name)
    if (this.isShared || this.#isAmbiguous) return
    const isOwn = name === this.#joinedAs || this.#bannerNames.has(name)
    if (this.#expectsAddress && isOwn && this.#bannerNames.size <= 1)
      this.#setAddress(address, identity)
    else if (
      address === this.address &&
      !this.#expectsAddress &&
      this.#bannerNames.size === 0
    )
      identity.serverName = name
  }
}

function withoutRegion(name: string, text: string): string {
  return /[ "]nomad[:"]|serf\.wan/.test(text) ? name.replace(/\.[^.]+$/, '') : name
}
