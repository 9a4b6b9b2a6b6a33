/**
 * The procedures of docs/running.md, by an operator who gets one step wrong and then
 * follows the guide. No acknowledged write may be lost, except through a restore.
 */
import { describe, expect } from 'vitest'
import { toCommand } from '../../../part7/src/sessions.ts'
import { type Member, toRaftMember } from '../../src/members.ts'
import { type Host, memberAt, operatorScenario } from '../support/data-center.ts'
import { copyOf, FOUNDERS, keysOn, Operator, ownOf } from '../support/operator.ts'
import { type CommandLine, Directory } from '../support/simulated-process.ts'

/** Longer than an empty server waits for silent peers. */
const FOUNDING_MS = 6_000
const NO_DATA = /exits: server \d has (no|the wrong) data/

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

operatorScenario(
  'a failure would name a command that replays it',
  1,
  async ({ run }) => {
    const name = `'a failure would name a command that replays it'`
    expect(run.replay).toBe(`RAFT_SEED=${run.seed} npm test -- server/ -t ${name}`)
  },
)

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
      spare.directory = copyOf(member.directory)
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
      // A directory that was only turned away needn't be deleted.
      if (!isReachable) await op.restartEmpty(lost)
      else
        for (const host of lost)
          dc.start(host, { own: memberAt(host.number), cluster: FOUNDERS })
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
      if (command.join) expect(emptied.output).not.toMatch(NO_DATA)
      if (command.join ?? command.cluster) op.members.push(emptied)
      else await op.add(emptied, own)
      await op.untilAgreed()
      await op.add(old, memberAt(old.number))
    },
  )

  operatorScenario('restarts the founder from an old copy', 4, async (dc) => {
    const [founder, first, second, spare] = dc.hosts as [Host, Host, Host, Host]
    const op = new Operator(dc)
    op.members = [founder]
    const alone = { own: memberAt(0), cluster: [memberAt(0)] }
    dc.start(founder, alone)
    await op.settle()
    const copy = copyOf(founder.directory)
    dc.hasFaults = true
    for (const host of [first, second]) await op.add(host)
    await op.settle()
    const commands = new Map(op.members.map((host) => [host, host.command]))
    for (const host of op.members) dc.stop(host)
    await dc.wait(200)

    founder.directory = copy
    dc.outdated.add(copy)
    dc.run.expectViolations(
      ['Election Safety', 'Log Matching', 'State Machine Safety'],
      'server 0 restarts from a copy made when it was the only member, so it leads alone',
    )
    dc.start(founder, alone)
    await dc.until(
      'the copy leads',
      () => founder.process?.membership.view().leader === 0,
    )
    // Without this file, as in an earlier release, the last to join relies on its peers.
    const hasMarker = dc.pick(true, false)
    if (!hasMarker)
      for (const host of [first, second]) host.directory.files.delete('started')
    const [early, late] =
      hasMarker && dc.pick(true, false) ? [second, first] : [first, second]
    dc.start(early, commands.get(early) as CommandLine)
    await dc.until('the operator is told', () => early.output.includes('an old copy'))
    if (dc.pick(true, false)) {
      const add = await dc.admin([founder], (admin) => admin.add(ownOf(early)), 1_000)
      expect(add).toContain('timed out')
    }
    dc.start(late, commands.get(late) as CommandLine)
    dc.hasFaults = hasMarker
    await dc.until('the copy is turned away', () => NO_DATA.test(founder.output))
    for (const { output } of [first, second]) expect(output).not.toContain('joining')
    dc.hasFaults = true
    await dc.wait(0, 1_000)
    await op.remove(founder)
    await op.add(spare)
    await op.expectNothingLost()
  })

  operatorScenario('restarts the founder first, without its data', 3, async (dc) => {
    const [founder, ...joiners] = dc.hosts as [Host, Host, Host]
    const op = new Operator(dc)
    const alone = { own: memberAt(0), cluster: [memberAt(0)] }
    const join = (host: Host) =>
      dc.start(host, { own: memberAt(host.number), join: [alone.own.http] })
    dc.start(founder, alone)
    joiners.forEach(join)
    await op.settle()
    for (const host of dc.hosts) dc.stop(host)
    await dc.wait(200)
    founder.directory = new Directory()
    dc.start(founder, alone)
    await dc.until('it founds a second cluster', () => op.hasRival(op.cluster))
    join(joiners[0])
    await dc.until('one alone gives up', () => /exits: .* aside/.test(joiners[0].output))
    for (const host of joiners) {
      join(host)
      await dc.wait(1_000, 4_000)
    }
    for (const { output } of joiners) {
      expect(output).toContain('Two clusters')
      expect(output).not.toContain('exits')
    }
    await op.remove(founder)
    await op.add(founder)
    await op.expectNothingLost()
  })

  mistake('adds a server that is still asking its peers', async (op, hosts) => {
    const { dc } = op
    const [silent, first, second, spare] = hosts
    await op.settle()
    dc.inject({ kind: 'disconnect', server: silent.number }, Infinity)
    await dc.wait(2_000)
    // The leader's response is out of date by the time that the silent peer times out.
    const own = op.newMember(spare)
    dc.start(spare, op.commandFor(own, '--cluster'))
    await dc.wait(100)
    expect(await dc.admin([first, second], (admin) => admin.add(own), 1_500)).toBeNull()
    await dc.wait(2_000)
    expect(spare.output).not.toMatch(/joining the cluster|old copy/)
    op.members.push(spare)
    await op.remove(silent)
  })

  mistake('removes a member right after its move', async (op, [member, , , spare]) => {
    const { dc } = op
    await op.settle()
    const own = memberAt(spare.number, ownOf(member).id)
    dc.stop(member)
    op.members = op.members.filter((host) => host !== member)
    await dc.wait(1_000)
    spare.directory = member.directory
    dc.start(spare, op.commandFor(own, '--join'))
    const listsIt = ({ process }: Host) =>
      process?.membership.httpOf(own.id) === own.http
    await dc.until('it has moved', () => op.members.every(listsIt), 1)
    await dc.wait(40)
    // It misses the removal, so only its peers' status can tell it.
    for (const { number } of op.members)
      dc.inject({ kind: 'cut', from: number, to: spare.number }, 40)
    expect(await dc.admin(op.members, (admin) => admin.remove(own.id))).toBeNull()
    await dc.until('it exits', () => !spare.process)
    expect(spare.output).not.toContain('cannot join')
    await op.add(spare)
  })

  mistake('starts over while an old server runs', async (op, [host, other, old]) => {
    const { dc } = op
    for (const each of [host, other]) dc.stop(each)
    dc.endFaults()
    await op.restartEmpty([host])
    await dc.until('it is turned away', () => NO_DATA.test(host.output))
    dc.stop(old)
    dc.start(host, host.command as CommandLine)
    await dc.until('it still stops', () => NO_DATA.test(host.output))
    expect(host.output).toContain(memberAt(old.number).http)
    expect(host.output).toContain('move its directory aside')
    // Either way, it becomes a member of the new cluster.
    await op.restartEmpty(dc.pick([host, other, old], [other, old]))
    dc.acknowledged.delete(op.cluster)
    op.cluster = ''
  })

  mistake('deletes every log', async (op) => {
    const { dc, members } = op
    const commands = members.map(({ command }) => command as CommandLine)
    for (const host of members) dc.stop(host)
    dc.endFaults()
    const logs = members.map(({ directory }) => directory.storage)
    for (const [i, host] of members.entries()) {
      host.directory.storage = new Directory().storage
      if (dc.pick(true, false)) host.directory.files.delete('started')
      dc.start(host, commands[i] as CommandLine)
    }
    const isTold = ({ output }: Host) => /has no data|its log is empty/.test(output)
    await dc.until('each one says so', () => members.every(isTold))
    expect(op.hasRival()).toBe(false)
    for (const [i, host] of members.entries()) {
      dc.stop(host)
      host.directory.storage = logs[i] as Directory['storage']
      dc.start(host, commands[i] as CommandLine)
    }
  })

  mistake(
    "lists another cluster's server in a new cluster",
    async (op, [member, , , ...spares]) => {
      const { dc } = op
      const cluster = [...spares, member].map(({ number }, i) =>
        memberAt(number, 10 + i),
      )
      // While that server is silent, they may found a cluster of their own.
      if (dc.pick(true, false)) dc.endFaults()
      for (const [i, host] of spares.entries())
        dc.start(host, { own: cluster[i] as Member, cluster })
      await dc.wait(FOUNDING_MS)
      for (const { output, directory } of spares) {
        expect(directory.files.get('cluster')).not.toBe(op.cluster)
        if (!dc.hasFaults) expect(output).toContain(`that is server ${member.number}`)
      }
      if (!dc.hasFaults) expect(op.hasRival(op.cluster)).toBe(false)
      for (const host of spares) dc.stop(host)
    },
  )

  mistake('stops the only server in --join too early', async (op, hosts) => {
    const { dc } = op
    await op.settle()
    const leader = op.members.find(
      (host) => host.process?.node.consensus.role === 'Leader',
    ) as Host
    const [, , , spare] = hosts
    dc.start(spare, { own: op.newMember(spare), join: [ownOf(leader).http] })
    await dc.until('it asks', () => spare.output.includes('joining the cluster'), 0.1)
    expect(spare.process?.node.consensus.report().lastLogIndex).toBe(0)
    await op.remove(leader)
    op.members.push(spare)
  })

  mistake('replaces every disk, and updates only its own entry', async (op, hosts) => {
    for (const host of hosts.slice(0, 3)) {
      await op.remove(host)
      const own = op.newMember(host)
      host.directory = new Directory()
      op.dc.start(host, { own, cluster: FOUNDERS.with(host.number, own) })
      op.members.push(host)
      await op.untilAgreed()
    }
  })
})
