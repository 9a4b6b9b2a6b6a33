/**
 * The procedures of docs/running.md, by an operator who gets one step wrong and then
 * follows the guide. No acknowledged write may be lost, except through a restore.
 */
import { describe, expect } from 'vitest'
import { toRaftMember } from '../src/operation/members.ts'
import { toCommand } from '../src/sessions.ts'
import { type Host, memberAt, operatorScenario } from './support/data-center.ts'
import { copyDisk } from './support/disks.ts'
import { FOUNDERS, keysOn, Operator, ownOf } from './support/operator.ts'
import { type CommandLine, Directory } from './support/simulated-process.ts'

/** Longer than an empty server waits for silent peers. */
const FOUNDING_MS = 6_000
const NO_DATA = /exits: server \d has no data/

/** @param body gets three members in random order, and two spare machines. */
function mistake(
  name: string,
  body: (op: Operator, hosts: readonly [Host, Host, Host, Host, Host]) => Promise<void>,
) {
  operatorScenario(name, 5, async (dc) => {
    const op = new Operator(dc)
    await op.found()
    await dc.wait(0, 1_000)
    const first = dc.pick(0, 1, 2)
    const members = [...op.members.slice(first), ...op.members.slice(0, first)]
    dc.note('the operator makes a mistake')
    await body(op, [...members, ...dc.hosts.slice(3)] as never)
    await op.expectNothingLost()
  })
}

describe('an operator', () => {
  mistake('restarts a member without its data', async (op, [host, other]) => {
    const { dc } = op
    if (dc.pick(true, false)) {
      await op.remove(host)
      await op.add(host)
      await op.settle()
      dc.hasFaults = true
    }
    const command = host.command as CommandLine
    dc.stop(host)
    const { files } = host.directory
    host.directory = new Directory()
    // It may be only the log that is deleted.
    if (dc.pick(true, false))
      for (const [name, text] of files) host.directory.files.set(name, text)
    // Nobody may be there to ask, or one that has missed the latest writes.
    const isolated = dc.pick(host, other)
    dc.inject(
      { kind: 'disconnect', server: isolated.number },
      dc.pick(0, 500, FOUNDING_MS),
    )
    dc.start(host, command)
    await dc.until('it is turned away', () => NO_DATA.test(host.output))
    await op.remove(host)
    await op.add(host)
  })

  mistake('restarts an empty member as a cluster of one', async (op, [host]) => {
    const { dc } = op
    const own = ownOf(host)
    await op.settle()
    dc.stop(host)
    host.directory = new Directory()
    const isReachable = dc.pick(true, false)
    await dc.wait(200)
    // Even on a healthy network, the leader takes a moment to reconnect.
    dc.inject({ kind: 'disconnect', server: host.number }, isReachable ? 350 : 1_500)
    dc.start(host, { own, cluster: [own] })
    const message = isReachable ? NO_DATA : /Two clusters/
    await dc.until('the operator is told', () => message.test(host.output))
    dc.hasFaults = true
    await op.remove(host)
    await op.add(host)
  })

  mistake("gives a new machine a member's ID", async (op, [member, , , spare]) => {
    const { dc } = op
    const command = member.command as CommandLine
    const own = memberAt(spare.number, command.own.id)
    const isRemoved = dc.pick(true, false, false)
    if (isRemoved) await op.remove(member)
    else if (dc.pick(true, false)) dc.stop(member)
    const wrong = op.commandFor(own)
    dc.start(spare, wrong)
    if (wrong.join || wrong.cluster)
      await dc.until('it is turned away', () => NO_DATA.test(spare.output))
    else {
      const error = await dc.admin(op.members, (admin) => admin.add(own))
      expect(error).toMatch(/lacks the data|is a second server|IDs are never reused/)
    }
    dc.stop(spare)
    if (isRemoved) await op.add(spare)
    else dc.start(member, command)
  })

  mistake('gives two new machines the same ID', async (op, [old, , , first, second]) => {
    const { dc } = op
    await op.remove(old)
    const { id } = op.newMember(first)
    for (const host of [first, second])
      dc.start(host, op.commandFor(memberAt(host.number, id), '--join'))
    const isRejected = ({ output }: Host) => output.includes('exits:')
    await dc.until('one is turned away', () => [first, second].some(isRejected))
    const [loser, winner] = isRejected(first) ? [first, second] : [second, first]
    // Its supervisor makes it try again, at times when the winner is down.
    await dc.wait(0, 2_000)
    dc.stop(loser)
    op.members.push(winner)
  })

  mistake(
    'mistypes add-server with two members left',
    async (op, [old, member, , spare, unused]) => {
      const { dc } = op
      await op.remove(old)
      const own = op.newMember(spare)
      if (dc.pick(true, false)) dc.start(spare, { own })
      const typo = dc.pick(
        { ...own, id: ownOf(member).id },
        { ...own, id: 9 },
        memberAt(unused.number, own.id),
        { ...own, raft: own.raft.replace('7000', '7001') },
        { ...ownOf(member), raft: ownOf(member).raft.replace('7000', '7001') },
      )
      const error = await dc.admin(op.members, (admin) => admin.add(typo), 5_000)
      expect(error).toContain(toRaftMember(typo).address)
      await op.add(spare, own)
    },
  )

  mistake(
    'moves a member, and starts it too early or too late',
    async (op, [member, , , spare]) => {
      const { dc } = op
      const command = member.command as CommandLine
      const moved = op.commandFor(memberAt(spare.number, command.own.id), '--join')
      // Under faults, nobody could tell a copy from the original.
      await op.settle()
      copyDisk(member.directory.storage, spare.directory.storage)
      for (const [name, text] of member.directory.files)
        spare.directory.files.set(name, text)
      await dc.wait(200)
      const isStopped =
        dc.pick(true, false) && member.process?.node.consensus.role !== 'Leader'
      if (isStopped) dc.stop(member)
      dc.start(spare, moved)
      const reason = isStopped ? 'lacks the data' : 'is a second server'
      await dc.until('the copy is turned away', () => spare.output.includes(reason))
      dc.stop(member)
      dc.stop(spare)
      spare.directory = member.directory
      dc.hasFaults = true
      dc.start(spare, moved)
      op.members = [...op.members.filter((host) => host !== member), spare]
      await op.untilAgreed()
    },
  )

  mistake(
    'restarts everything after two disks are lost',
    async (op, [survivor, first, second]) => {
      const { dc } = op
      const lost = [first, second]
      const { cluster } = op
      for (const host of lost) dc.stop(host)
      const isReachable = dc.pick(true, false)
      const server = survivor.number
      if (isReachable) dc.endFaults()
      // It may only respond, like a server with a long election timeout.
      if (isReachable)
        dc.inject({ kind: 'drop-calls', server, after: 0 }, dc.pick(0, Infinity))
      else dc.inject({ kind: 'disconnect', server }, FOUNDING_MS)
      await dc.wait(100)
      const keys = keysOn(survivor.directory).filter((key) =>
        dc.acknowledged.get(cluster)?.includes(key),
      )
      await op.restartEmpty(lost)
      if (!isReachable && dc.pick(true, false)) {
        // They meet the survivor just before their own first entry commits.
        dc.hasFaults = false
        await dc.until('they elect a leader', () => op.hasRival(cluster), 2)
        dc.endFaults()
        dc.inject({ kind: 'cut', from: first.number, to: second.number }, 1_000)
      }
      const isTold = ({ output }: Host) =>
        NO_DATA.test(output) || output.includes('Two clusters')
      await dc.until('the operator is told', () => lost.some(isTold))
      await dc.wait(500)
      // The supervisor keeps restarting the others while the survivor is down.
      dc.stop(survivor)
      await dc.wait(0, FOUNDING_MS)
      if (isReachable) expect(op.hasRival(cluster)).toBe(false)
      expect(keysOn(survivor.directory)).toEqual(expect.arrayContaining(keys))
      for (const host of lost) dc.stop(host)
      dc.endFaults()
      op.restore(survivor)
      dc.start(survivor, { own: memberAt(survivor.number), cluster: FOUNDERS })
      await op.restartEmpty(lost)
      op.members.push(...lost)
    },
  )

  mistake('starts the restored server last', async (op, [survivor, ...others]) => {
    const { dc } = op
    const emptied = others.slice(0, 2)
    for (const host of op.members) dc.stop(host)
    dc.endFaults()
    op.restore(survivor)
    await op.restartEmpty(emptied)
    const isTooLate = dc.pick(true, false)
    await dc.wait(isTooLate ? FOUNDING_MS : 0, isTooLate ? FOUNDING_MS : 2_000)
    dc.start(survivor, { own: memberAt(survivor.number), cluster: FOUNDERS })
    if (isTooLate) {
      await dc.until('the operator is told', () =>
        survivor.output.includes('Two clusters'),
      )
      await op.restartEmpty(emptied)
    }
    op.members.push(...emptied)
    await dc.wait(1_000)
    dc.hasFaults = true
    await op.untilAgreed()
  })

  mistake(
    'starts two empty servers, one of them unlisted',
    async (op, [survivor, listed, waiting]) => {
      const { dc } = op
      for (const host of op.members) dc.stop(host)
      op.restore(survivor)
      const own = memberAt(waiting.number)
      await op.restartEmpty([listed])
      waiting.directory = new Directory()
      dc.start(waiting, { own })
      await dc.wait(FOUNDING_MS)
      expect(op.hasRival()).toBe(false)
      dc.start(survivor, { own: memberAt(survivor.number), cluster: FOUNDERS })
      op.members.push(listed)
      await op.untilAgreed()
      await op.add(waiting, own)
    },
  )

  mistake('restores two servers', async (op, [first, second, third]) => {
    const { dc } = op
    for (const host of op.members) dc.stop(host)
    dc.endFaults()
    for (const host of [second, first]) {
      op.restore(host)
      await dc.wait(20, 500)
      dc.start(host, { own: memberAt(host.number), cluster: FOUNDERS })
    }
    await dc.until('the operator is told', () => first.output.includes('Two clusters'))
    await op.restartEmpty([second, third])
    op.members.push(second, third)
  })

  operatorScenario('upgrades from part 6 with two wrong directories', 3, async (dc) => {
    const { directory } = dc.pick(...dc.hosts)
    const command = toCommand({ op: 'put', key: 'old', value: '' })
    directory.storage.saveEntries(1, [{ term: 1, command }])
    directory.storage.saveTermAndVote(1, null)
    dc.endFaults()
    for (const host of dc.hosts)
      dc.start(host, { own: memberAt(host.number), cluster: FOUNDERS })
    await new Operator(dc).settle()
    for (const host of dc.hosts) expect(keysOn(host.directory)).toContain('old')
  })

  mistake(
    'restarts an old server after a restore',
    async (op, [survivor, old, emptied]) => {
      const { dc } = op
      const oldCluster = op.cluster
      for (const host of op.members) dc.stop(host)
      op.restore(survivor)
      dc.start(survivor, { own: memberAt(survivor.number), cluster: FOUNDERS })
      const own = memberAt(emptied.number)
      const command = dc.pick({ own, cluster: FOUNDERS }, op.commandFor(own))
      emptied.directory = new Directory()
      const steps = [
        () => dc.start(old, { own: memberAt(old.number), cluster: FOUNDERS }),
        () => dc.start(emptied, command),
      ]
      const writes = dc.acknowledged.get(oldCluster)?.length
      for (const step of dc.pick(steps, steps.toReversed())) {
        step()
        await dc.wait(0, 1_000)
      }
      await dc.until('the operator is told', () =>
        survivor.output.includes('Two clusters'),
      )
      await dc.wait(0, 1_000)
      expect(dc.acknowledged.get(oldCluster)).toHaveLength(writes as number)
      dc.stop(old)
      const isRejected = () => NO_DATA.test(emptied.output)
      const asksToJoin = command.join ?? command.cluster
      const hasJoined = () => emptied.directory.files.has('cluster')
      if (asksToJoin) await dc.until('it decides', () => isRejected() || hasJoined())
      if (command.join) expect(isRejected()).toBe(false)
      if (asksToJoin && hasJoined()) op.members.push(emptied)
      else await op.add(emptied, own)
      await op.untilAgreed()
      await op.add(old, memberAt(old.number))
    },
  )
})
