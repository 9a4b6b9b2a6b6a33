/**
 * The adapter between this part and the simulator, which knows nothing else about it.
 */
import type { Part, RpcsOf, ServerView } from 'tools/simulator'
import { ConsensusModule, type Peer } from '../src/raft.ts'

/** Exposes the state from Figure 2 to the invariant checks. */
class ConsensusModuleView implements ServerView {
  readonly firstIndex = 1
  private readonly server: ConsensusModule

  constructor(server: ConsensusModule) {
    this.server = server
  }

  get term() {
    return this.server.currentTerm
  }

  get votedFor() {
    return this.server.votedFor
  }

  get role() {
    return this.server.role
  }

  get commitIndex() {
    return this.server.commitIndex
  }

  get lastApplied() {
    return this.server.lastApplied
  }

  get lastIndex() {
    return this.server.log.length
  }

  entryAt(index: number) {
    return this.server.log[index - 1]
  }
}

export const part: Part<ConsensusModule> = {
  rpcs: {
    RequestVote: 'requestVote',
    AppendEntries: 'appendEntries',
  } satisfies RpcsOf<Peer>,
  transport: 'calls',
  build: (dependencies) => new ConsensusModule(dependencies),
  view: (server) => new ConsensusModuleView(server),
  submit: (server, command) => server.submit(command),
}
