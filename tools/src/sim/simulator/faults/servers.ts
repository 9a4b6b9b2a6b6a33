/** Faults that affect a single server or its machine. */
import { describeRate } from '../../../base/testlog/command.ts'
import type { CrashTrigger } from '../crash-triggers.ts'
import type { Simulation } from '../simulation.ts'
import type { FaultKind, ServerTarget } from './fault.ts'

type Crash = ServerTarget & {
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
  canBegin: (simulation, { server }) => !simulation.machine(server).crashed,
  begin(simulation, { server, moment = { on: 'time' }, forMs }) {
    simulation.crashes.arm(server, simulation.view(server), moment, () => {
      if (forMs === undefined) return
      simulation.lost.delete(server)
      simulation.clock.setTimeout(() => {
        if (simulation.machine(server).crashed) restartServer(simulation, server)
      }, forMs)
    })
  },
  endsByItself: true,
  end: (simulation, { server }) => restartServer(simulation, server),
  canEnd: (simulation, { server }) => simulation.machine(server).crashed,
  sentence: ({ server, moment }, serverName) =>
    `${serverName(server)} crashes${describeTrigger(moment)}`,
  buttons: {
    begin: { word: 'crash', text: 'Crash' },
    end: { word: 'restart', text: 'Restart' },
    at: (server) => ({ server }),
  },
}

function restartServer(simulation: Simulation, server: number): void {
  simulation.reboot(server)
  simulation.run(server)
}

function randomTrigger(random: () => number): CrashTrigger {
  const roll = random()
  if (roll < 0.2) return { on: 'time' }
  if (roll < 0.4) return { on: 'vote' }
  if (roll < 0.6) return { on: 'append' }
  return { on: 'write', count: 1 + Math.floor(random() * 6) }
}

function describeTrigger(trigger: CrashTrigger = { on: 'time' }): string {
  switch (trigger.on) {
    case 'time':
      return ''
    case 'vote':
      return ' after its next vote'
    case 'append':
      return ' after the next change to its log'
    case 'snapshot':
      return ' as soon as its next snapshot is durable'
    case 'write':
      return ` at storage write ${trigger.count}`
  }
}

export const pause: FaultKind<ServerTarget, 'pause' | 'resume'> = {
  drawn: 'temper',
  fields: { server: 'server' },
  draw: (sampler) => ({ server: sampler.server() }),
  canBegin: (simulation, { server }) => simulation.machine(server).isUp,
  begin(simulation, { server }) {
    simulation.machine(server).pause()
    logFault(simulation, 'pause', server, 'is paused')
  },
  endsWithCrash: true,
  end(simulation, { server }) {
    logFault(simulation, 'resume', server, 'resumes')
    simulation.machine(server).resume()
  },
  canEnd: (simulation, { server }) => simulation.machine(server).isPaused,
  sentence: ({ server }, serverName) => `${serverName(server)} is paused`,
  buttons: {
    begin: { word: 'pause', text: 'Pause server' },
    end: { word: 'resume', text: 'Resume server' },
    at: (server) => ({ server }),
  },
}

export const disconnect: FaultKind<ServerTarget, 'disconnect' | 'reconnect'> = {
  drawn: 'temper',
  mayStay: true,
  fields: { server: 'server' },
  draw: (sampler) => ({ server: sampler.server() }),
  canBegin: (simulation, { server }) => simulation.network.isConnected(server),
  begin(simulation, { server }) {
    simulation.network.disconnect(server)
    logFault(simulation, 'disconnect', server, 'is disconnected')
  },
  end(simulation, { server }) {
    simulation.network.reconnect(server)
    logFault(simulation, 'reconnect', server, 'is reconnected')
  },
  canEnd: (simulation, { server }) => !simulation.network.isConnected(server),
  sentence: ({ server }, serverName) => `${serverName(server)} is disconnected`,
  buttons: {
    begin: { word: 'disconnect', text: 'Disconnect' },
    end: { word: 'reconnect', text: 'Reconnect' },
    at: (server) => ({ server }),
  },
}

function logFault(
  simulation: Simulation,
  kind: string,
  peer: number,
  what: string,
): void {
  simulation.fault({ kind, peer }, `${simulation.nameOf(peer)} ${what}`)
}

/** The range of clock rates that still meets the paper's timing requirement (§5.6). */
const MIN_CLOCK_RATE = 0.6
export const MAX_CLOCK_RATE = 1.9

/** Clock drift: at a rate of 2, the server's clock runs twice as fast as global time. */
export const clock: FaultKind<ServerTarget & { readonly rate: number }> = {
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
  canBegin: (simulation, { server }) => !simulation.machine(server).crashed,
  begin: setClockRate,
  endsWithCrash: true,
  end: (simulation, { server }) => setClockRate(simulation, { server, rate: 1 }),
  sentence: ({ server, rate }, serverName) =>
    `the clock on ${serverName(server)} runs at ${describeRate(rate)}x speed`,
}

function setClockRate(
  simulation: Simulation,
  fault: ServerTarget & { readonly rate: number },
): void {
  const { server, rate } = fault
  simulation.machine(server).setClockRate(rate)
  const text = `the clock on server ${server} runs at ${describeRate(rate)}x speed`
  simulation.fault({ kind: 'clock', peer: server, rate }, text)
}
