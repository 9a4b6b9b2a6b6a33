// @module-tag slow
// @module-tag real-time
import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, onTestFinished, test } from 'vitest'
import { HttpTransport } from '../../../../server/src/http/transport.ts'
import { readSecrets } from '../../../../server/src/tls.ts'
import { CertificateAuthority } from '../../../../server/test/support/certificates.ts'
import { ROOT } from '../../../src/base/cli/root.ts'
import { planCluster } from './fixtures.ts'

const POLLING = { timeout: 30_000, interval: 5 }

test('the libraries print nothing, add no process listener, and let the program end', async () => {
  const { ids, options, http } = await planCluster(3)
  const args = [
    JSON.stringify(ids.map((id) => options(id))),
    http(3).split(':')[1] as string,
  ]
  const program = join(import.meta.dirname, 'guest.ts')
  const { all } = await execa({
    all: true,
    timeout: 60_000,
  })`node --import tsx ${program} ${args}`
  expect(all).toBe('')
})

async function counterProcesses(hasTls: boolean) {
  const plan = await planCluster(3)
  const authority = await CertificateAuthority.create(plan.directory, 'ca')
  const files = await authority.issue('operator')
  const transport = new HttpTransport(hasTls ? readSecrets(files) : null)
  const children: ChildProcess[] = []
  const counts: number[] = []
  const kill = async (id: number) => {
    if (children[id]?.kill('SIGKILL')) await once(children[id], 'exit')
  }
  onTestFinished(
    async () => void (await Promise.all([transport.close(), ...plan.ids.map(kill)])),
  )
  return {
    ...plan,
    counts,
    kill,
    flags: hasTls
      ? ['--tls-ca', files.tlsCa, '--tls-cert', files.tlsCert, '--tls-key', files.tlsKey]
      : [],
    async start(id: number) {
      const {
        tlsCa: ca,
        tlsCert: cert,
        tlsKey: key,
      } = await authority.issue(`raft-server-${id}`)
      const options = { ...plan.options(id), ...(hasTls && { tls: { ca, cert, key } }) }
      const child = fork(
        join(import.meta.dirname, 'child.ts'),
        [JSON.stringify(options)],
        { execArgv: ['--import', 'tsx'] },
      )
      children[id] = child
      await once(child, 'message')
      child.on('message', (count: number) => counts.push(count))
    },
    async increment(ids: number[], times: number) {
      const total = counts.length + ids.length * times
      for (const id of ids) children[id]?.send(times)
      await expect.poll(() => counts.length, POLLING).toBe(total)
    },
    async ask(id: number, method: 'GET' | 'POST', path: string) {
      const { body } = await transport.request(plan.http(id), { method, path })
      return (await body.json()) as { leader: number | null; snapshotIndex: number }
    },
  }
}

for (const hasTls of [true, false])
  test(`3,000 increments count once through kills and restarts, ${hasTls ? 'with' : 'without'} TLS`, {
    tags: 'exhaustive',
  }, async () => {
    const { ids, counts, start, kill, increment, ask, ...plan } =
      await counterProcesses(hasTls)
    await Promise.all(ids.map(start))
    await increment(ids, 50)
    for (const round of [1, 2, 3]) {
      let leader = null
      while (leader === null) ({ leader } = await ask(0, 'GET', '/status'))
      const survivors = ids.filter((id) => id !== leader)
      const before = counts.length
      const load = increment(survivors, 400)
      await expect.poll(() => counts.length, POLLING).toBeGreaterThan(before + 50)
      await kill(leader)
      expect(counts.length).toBeLessThan(before + 800)
      await load
      if (round === 1) for (const id of survivors) await ask(id, 'POST', '/snapshot')
      await start(leader)
      await increment([leader], 100)
      // It took none itself, so this one was transferred.
      await expect
        .poll(async () => (await ask(leader, 'GET', '/status')).snapshotIndex, POLLING)
        .toBeGreaterThan(0)
    }
    await Promise.all(ids.map(kill))
    await Promise.all(ids.map(start))
    await increment(ids, 50)
    expect(counts.sort((a, b) => a - b)).toEqual(
      Array.from({ length: 3000 }, (_, i) => i + 1),
    )

    const backup = join(plan.directory, 'backup')
    await execa`${ROOT}/raft.sh part7 backup ${backup} --server ${plan.http(1)} ${plan.flags}`
    await Promise.all(ids.map(kill))
    for (const id of ids) rmSync(plan.options(id).data, { recursive: true })
    await execa`${ROOT}/raft.sh part7 restore ${backup} --id 0 --data ${plan.options(0).data}`
    await start(0)
    await start(1)
    await increment([1], 1)
    expect(counts.at(-1)).toBe(3001)
  })
