/**
 * Edited code runs in a locked-down worker, which only the built site has. These tests
 * compare it with the same code running in the page.
 */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { deflateRawSync } from 'node:zlib'
import { createPatch } from 'diff'
import type { Page } from 'playwright-core'
import { expect } from 'vitest'
import runs from '../../../../../playground/src/sim/runs.json' with { type: 'json' }
import { ROOT } from '../../../../src/base/cli/root.ts'
import { listParts } from '../../../../src/base/parts/find.ts'
import { readGallery } from '../../../../src/base/parts/gallery-bugs.ts'
import { pageTest } from '../../../support/page-test.ts'
import { exhaustiveUnless } from '../../../support/sizes.ts'
import { openPlayground } from '../pages.ts'

/** Each part ignores the actions that it lacks. */
const ACTIONS = [
  '0,timeout,1;200,submit,1,a;300,ask,put,x,1;500,disconnect,1;550,submit,1,b',
  '700,timeout,0;900,reconnect,1;1000,snapshot,0;1100,remove,2;1200,ask,get,x,',
  '1300,crash,3',
].join(';')
const END_MS = 1_500
/** The list has only the latest events, so it must be read often. */
const STEP_MS = 50
const SAMPLED_PARTS = ['part1', 'part4', 'part7']
const SAMPLED_BUGS = ['leader-times-out', 'truncate-always', 'learners-counted']

async function runChange(page: Page, link: string, diff: string): Promise<void> {
  const hash = `${link}&change=${deflateRawSync(diff).toString('base64url')}`
  await page.evaluate(`location.hash = ${JSON.stringify(hash)}`)
  await page.locator('.consent').getByRole('button', { name: 'Run' }).click()
  await page.locator('figcaption', { hasText: 'With your change' }).waitFor()
}

/** Resolves to what the page shows of each of its two clusters, moment by moment. */
const READ_CLUSTERS = `(async () => {
  const $ = (selector, i = 0) => document.querySelectorAll('.playground ' + selector)[i]
  const until = async (selector, text) => {
    for (let tries = 0; !$(selector).textContent.startsWith(text); tries += 1) {
      if (tries === 5000) throw new Error($(selector).textContent + ' is not ' + text)
      await new Promise(setTimeout)
    }
  }
  const shown = [[], []]
  $('.events input').click()
  for (let time = 0; time <= ${END_MS}; time += ${STEP_MS}) {
    $('[type=range]').value = time
    $('[type=range]').dispatchEvent(new Event('input'))
    await until('.clock', time + '.0 ms')
    for (const [i, name] of [' (original)', ' (with your change)'].entries()) {
      $('.stage', i).querySelector('.node').dispatchEvent(new MouseEvent('click'))
      await until('.events h3', 'Events' + name)
      shown[i].push({
        time,
        events: [...$('.events ol').children].map((item) => item.textContent),
        servers: [...$('.stage', i).querySelectorAll('.node')].map((n) => n.ariaLabel),
        logs: $('.pair:not([hidden]) table', i)?.innerHTML,
        requests: $('.responses').textContent,
      })
    }
  }
  return shown
})()`

for (const part of listParts(ROOT)) {
  const options = exhaustiveUnless(SAMPLED_PARTS.includes(part))
  pageTest(`${part}: adding a comment changes nothing shown`, options, async () => {
    const file = `${part}/src/raft.ts`
    const source = readFileSync(join(ROOT, file), 'utf8')
    const setup = `part=${part.slice('part'.length)}&servers=4&seed=3`
    const { page, errors } = await openPlayground(setup)
    const diff = createPatch(file, source, `// Mine.\n${source}`)
    await runChange(page, `${setup}&t=${END_MS}&do=${ACTIONS}`, diff)
    const [original, edited] = await page.evaluate<object[][]>(READ_CLUSTERS)
    const landmarks = ['becomes Leader', 'of 4 votes']
    for (const text of part === 'part1' ? landmarks : [...landmarks, 'matchIndex: 1'])
      expect(JSON.stringify(original)).toContain(text)
    expect(edited).toEqual(original)
    // This would show a violation in either cluster.
    expect(await page.locator('.lamps summary').innerText()).toContain('invariants hold')
    expect(errors).toEqual([])
  })
}

for (const { name, path, diff } of readGallery().bugs) {
  const run = runs[name as keyof typeof runs]
  if (!run || !path.endsWith('/raft.ts')) continue
  const options = exhaustiveUnless(SAMPLED_BUGS.includes(name))
  pageTest(`${name} gets the same verdict as an edit`, options, async () => {
    const { page, errors, press } = await openPlayground(run.link)
    const verdict = async (label: string) => {
      await page.locator('figcaption', { hasText: label }).waitFor()
      await press('Run until it breaks')
      const text = await page.locator('.alarm:visible, .problem:visible').innerText()
      // Only edited code knows the line of an exception.
      return text.replace(label, '').replace(/\.?, at part\d\S+\d/, '')
    }
    const expected = await verdict('With the bug')
    expect(expected).toContain(run.invariant)
    await runChange(page, run.link.replace(`&mistake=${name}`, ''), diff)
    expect(await verdict('With your change')).toBe(expected)
    expect(errors).toEqual([])
  })
}
