/** Faults that affect a single server or its machine. */
import type { CrashTrigger } from '../crash-triggers.ts'
import { nodeName, type Simulation } from '../simulation.ts'
import type { FaultKind } from './fault.ts'

interface AtServer {
  readonly server: number
}

type Crash = AtServer & {
  /** Immediately by default. */
  readonly moment?: CrashTrigger
  /** How long until the server restarts. If omitted, it stays down. */
  readonly forMs?: number
}

export const crash: FaultKind<Crash, 'crash' | 'restart'> = {
  drawn: 'temper',
  appliesTo: (part) => part.storage !== undefined,
  fields: { server: 'server', moment: 'crash moment?' },
  draw: (sampler) => ({
    server: sampler.server(),
    moment: randomTrigger(sampler.random),
  }),
  canBegin: (world, { server }) => !world.machine(server).crashed,
  begin(world, { server, moment = { on: 'time' }, forMs }) {
    world.crashes.arm(server, world.view(server), moment, () => {
      if (forMs === undefined) return
      world.lost.delete(server)
      world.clock.setTimeout(() => {
        if (world.machine(server).crashed) restartServer(world, server)
      }, forMs)
    })
  },
  endsByItself: true,
  end: (world, { server }) => restartServer(world, server),
  canEnd: (world, { server }) => world.machine(server).crashed,
  sentence: ({ server, moment }, serverName) =>
    `${serverName(server)} crashes${describeTrigger(moment)}`,
  buttons: {
    begin: { word: 'crash', text: 'Crash' },
    end: { word: 'restart', text: 'Restart' },
    at: (server) => ({ server }),
  },
}

function restartServer(world: Simulation, server: number): void {
  world.reboot(server)
  world.run(server)
}

function randomTrigger(random: () => number): CrashTrigger {
  const roll = random()
  if (roll < 0.2) return { on: 'time' }
  if (roll < 0.4) return { on: 'vote' }
  if (roll < 0.6) return { on: 'append' }
  return { on: 'write', count: 1 + Math.floor(random() * 6) }
}

function describeTrigger(moment: CrashTrigger = { on: 'time' }): string {
  switch (moment.on) {
    case 'time':
      return ''
    case 'vote':
      return ' after its next vote'
    case 'append':
      return ' after the next change to its log'
    case 'snapshot':
      return ' as soon as its next snapshot is durable'
    case 'write':
      return ` at storage write ${moment.count}`
  }
}

export const pause: FaultKind<AtServer, 'pause' | 'resume'> = {
  drawn: 'temper',
  fields: { server: 'server' },
  draw: (sampler) => ({ server: sampler.server() }),
  canBegin: (world, { server }) => world.machine(server).isUp,
  begin(world, { server }) {
    world.machine(server).pause()
    world.fault({ kind: 'pause', peer: server }, `server ${server} is paused`)
  },
  endsWithCrash: true,
  end(world, { server }) {
    world.fault({ kind: 'resume', peer: server }, `server ${server} resumes`)
    world.machine(server).resume()
  },
  canEnd: (world, { server }) => world.machine(server).isPaused,
  sentence: ({ server }, serverName) => `${serverName(server)} is paused`,
  buttons: {
    begin: { word: 'pause', text: 'Pause server' },
    end: { word: 'resume', text: 'Resume server' },
    at: (server) => ({ server }),
  },
}

export const disconnect: FaultKind<AtServer, 'disconnect' | 'reconnect'> = {
  drawn: 'temper',
  mayStay: true,
  fields: { server: 'server' },
  draw: (sampler) => ({ server: sampler.server() }),
  canBegin: (world, { server }) => world.network.isConnected(server),
  begin(world, { server }) {
    world.network.disconnect(server)
    world.fault(
      { kind: 'disconnect', peer: server },
      `${nodeName(server)} is disconnected`,
    )
  },
  end(world, { server }) {
    world.network.reconnect(server)
    const text = `${nodeName(server)} is reconnected`
    world.fault({ kind: 'reconnect', peer: server }, text)
  },
  canEnd: (world, { server }) => !world.network.isConnected(server),
  sentence: ({ server }, serverName) => `${serverName(server)} is disconnected`,
  buttons: {
    begin: { word: 'disconnect', text: 'Disconnect' },
    end: { word: 'reconnect', text: 'Reconnect' },
    at: (server) => ({ server }),
  },
}

/** The range of clock rates that still meets the paper's timing requirement (§5.6). */
const MIN_CLOCK_RATE = 0.6
export const MAX_CLOCK_RATE = 1.9

/** Clock drift: at a rate of 2, the server's clock runs twice as fast as global time. */
export const clock: FaultKind<AtServer & { readonly rate: number }> = {
  drawn: 'temper',
  mayStay: true,
  fields: { server: 'server', rate: 'clock rate' },
  draw(sampler) {
    const server = sampler.server()
    const isSlow = sampler.random() < 0.5
    return {
      server,
      rate: sampler.between(isSlow ? MIN_CLOCK_RATE : 1, isSlow ? 1 : MAX_CLOCK_RATE),
    }
  },
  canBegin: (world, { server }) => !world.machine(server).crashed,
  begin: setRate,
  endsWithCrash: true,
  end: (world, { server }) => setRate(world, { server, rate: 1 }),
  sentence: ({ server, rate }, serverName) =>
    `the clock on ${serverName(server)} runs at ${rate}x speed`,
}

function setRate(world: Simulation, fault: AtServer & { readonly rate: number }): void {
  const { server, rate } = fault
  world.machine(server).setClockRate(rate)
  const text = `the clock on server ${server} runs at ${rate}x speed`
  world.fault({ kind: 'clock', peer: server, rate }, text)
}
