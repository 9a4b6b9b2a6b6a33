/** Checks that the files in deploy/ match the servers' options and metrics. */
import { execFileSync } from 'node:child_process'
import { EventEmitter } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { parseAllDocuments } from 'yaml'
import { SingleServer } from '../../../part7/test/support/single-server.ts'
import { createMetrics } from '../../src/http/metrics.ts'
import { withOriginCheck } from '../../src/http/origin.ts'
import { jsonReply } from '../../src/http/reply.ts'
import type { Incoming } from '../../src/http/request.ts'
import { areAllLoopback, parseMembers } from '../../src/members.ts'

const DEPLOY_DIRECTORY = join(import.meta.dirname, '../../../deploy')

function readDeployFile(name: string): string {
  return readFileSync(join(DEPLOY_DIRECTORY, name), 'utf8')
}

test.each(['compose.yaml', 'kubernetes.yaml'])(
  'the servers in %s share one --cluster list and pass --insecure',
  (name) => {
    const text = readDeployFile(name)
    const lists = [...text.matchAll(/--cluster (\S+)/g)].map(([, list = '']) => list)
    expect(new Set(lists).size).toBe(1)
    const members = parseMembers(lists[0]?.replace(/\$\{ID_\d:-(\d)\}/g, '$1') ?? '')
    expect(members.map(({ id }) => id)).toEqual([0, 1, 2])
    expect(areAllLoopback(members)).toBe(false)
    const serveCount = text.match(/serve\b/g)?.length
    expect(text.match(/--insecure/g)).toHaveLength(serveCount ?? 0)
  },
)

const testWithShell = test.skipIf(process.platform === 'win32')

testWithShell.each([
  [{ ID_2: '3' }, '--id 1 --data'],
  [{ ID_2: '3' }, ',1=raft-1.raft:7000/8000,3=raft-2.raft'],
  [
    { ID_1: '3' },
    '--id 3 --address raft-1.raft:7000/8000 --join raft-clients:8000 --data',
  ],
])('with %o in raft-ids, the pod raft-1 runs with %s', (ids, expected) => {
  const [, lines = ''] =
    />-\n(.*?)\n +env/s.exec(readDeployFile('kubernetes.yaml')) ?? []
  const script = lines.replaceAll('\n', ' ').replace('exec node', 'echo')
  const env = { PATH: process.env.PATH, HOSTNAME: 'raft-1', ...ids }
  expect(execFileSync('sh', ['-c', script], { env, encoding: 'utf8' })).toContain(
    expected,
  )
})

test('the Grafana dashboard only queries metrics that exist', async () => {
  const { service, consensus, clock } = new SingleServer()
  const metrics = createMetrics({
    service,
    report: () => consensus.report(),
    members: () => consensus.configurations.members.length,
    now: () => clock.now(),
  })
  metrics.start('get')('done')
  const exposition = (await metrics.reply()).body
  const dashboard = JSON.parse(readDeployFile('grafana/board.json')) as {
    panels: { targets: { expr: string }[] }[]
  }
  const queries = dashboard.panels.flatMap(({ targets }) =>
    targets.map(({ expr }) => expr),
  )
  const names = queries.flatMap(
    (expr) => expr.match(/\b(raft|kv|process|nodejs)_\w+/g) ?? [],
  )
  expect(names.length).toBeGreaterThan(10)
  for (const name of names) expect(exposition).toContain(`\n${name}`)
})

test.each([
  ['raft-clients', 200],
  ['raft-clients.shop.svc', 200],
  ['raft-clients.shop.svc.cluster.local', 200],
  ['raft-clients.shop.svc.cluster.local.', 200],
  ['raft-clients.other.svc.cluster.local', 403],
])('a pod in the namespace shop answers Host: %s with %i', async (name, status) => {
  const manifest = readDeployFile('kubernetes.yaml')
    .replaceAll('$NAMESPACE', 'shop')
    .replaceAll('$CLUSTER_DOMAIN', 'cluster.local')
  const hosts = manifest.match(/(?<=--allow-host "?)[^\s"]+/g) ?? []
  const app = withOriginCheck({ hosts, origins: [] }, () => jsonReply(200, {}))
  const request = { headers: { host: `${name}:8000` } } as Incoming
  expect((await app(request, new EventEmitter())).status).toBe(status)
})

type Labels = Readonly<Record<string, string>>

interface Selector {
  readonly matchLabels: Labels
}

interface Policy {
  readonly podSelector: Selector
  readonly policyTypes: readonly string[]
  readonly ingress: readonly {
    readonly from?: readonly { podSelector?: Selector; namespaceSelector?: Selector }[]
    readonly ports?: readonly { port: number }[]
  }[]
}

function readResource(name: string, kind: string) {
  return parseAllDocuments(readDeployFile(name))
    .map((document) => document.toJS())
    .find((resource) => resource.kind === kind)
}

function selects(selector: Selector | undefined, labels: Labels): boolean {
  const required = Object.entries(selector?.matchLabels ?? {})
  return required.every(([key, value]) => labels[key] === value)
}

const policy: Policy = readResource('kubernetes.yaml', 'NetworkPolicy').spec
const serverPod = readResource('kubernetes.yaml', 'StatefulSet').spec.template
const restorePod = readResource('kubernetes-restore.yaml', 'Pod')

const namespaceCalled = (name: string) => ({ 'kubernetes.io/metadata.name': name })
const OWN = namespaceCalled('shop')
const OTHER = namespaceCalled('other')
const MONITORING = namespaceCalled('monitoring')
const SERVER: Labels = serverPod.metadata.labels
const CLIENT = { 'raft-client': 'true' }
const PROMETHEUS = { 'app.kubernetes.io/name': 'prometheus' }

/** The names of the server's ports that a pod can reach, by the rules of Kubernetes. */
function reachablePorts(pod: Labels, namespace: Labels): string[] {
  const rules = policy.ingress.filter(
    ({ from = [] }) =>
      from.length === 0 ||
      from.some(
        ({ podSelector, namespaceSelector }) =>
          selects(podSelector, pod) &&
          (namespaceSelector
            ? selects(namespaceSelector, namespace)
            : namespace === OWN),
      ),
  )
  const isOpen = (number: number) =>
    rules.some(
      ({ ports = [] }) =>
        ports.length === 0 || ports.some(({ port }) => port === number),
    )
  const ports: { name: string; containerPort: number }[] =
    serverPod.spec.containers[0].ports
  return ports
    .filter(({ containerPort }) => isOpen(containerPort))
    .map(({ name }) => name)
}

test('the NetworkPolicy covers the servers, and leaves their DNS lookups alone', () => {
  expect(policy.podSelector).toEqual({ matchLabels: SERVER })
  expect(policy.policyTypes).toEqual(['Ingress'])
})

test.each<[string, string[], Labels, Labels]>([
  ['a peer', ['raft', 'http'], SERVER, OWN],
  ['a client', ['http'], CLIENT, OWN],
  ['a client in a labeled namespace', ['http'], CLIENT, { ...OTHER, ...CLIENT }],
  ['the restore pod', ['http'], restorePod.metadata.labels ?? {}, OWN],
  ['Prometheus', ['http'], PROMETHEUS, OWN],
  ['Prometheus in monitoring', ['http'], PROMETHEUS, MONITORING],
  ['an unlabeled pod', [], {}, OWN],
  ['an unlabeled pod in a labeled namespace', [], {}, { ...OTHER, ...CLIENT }],
  ['an unlabeled pod in monitoring', [], {}, MONITORING],
  [
    'a pod elsewhere with every label',
    [],
    { ...SERVER, ...CLIENT, ...PROMETHEUS },
    OTHER,
  ],
])('the NetworkPolicy lets %s reach the ports %j', (_, ports, pod, namespace) => {
  expect(reachablePorts(pod, namespace)).toEqual(ports)
})
