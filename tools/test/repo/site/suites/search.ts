/** Browser tests for the site's search. */

import { expect } from 'vitest'
import { pageTest } from '../../../support/page-test.ts'
import { siteAddress } from '../built-site.ts'
import { newPage, openHome } from '../pages.ts'
import { BASE } from '../site.ts'

pageTest('search leads from every glossary term to its chapter and entry', async () => {
  const { page } = await newPage()
  await page.clock.install()
  await page.goto(`${siteAddress()}/glossary.html`)
  await page.waitForFunction('document.querySelector("#app").__vue_app__')
  const entries = await page.evaluate<{ term: string; id: string; link: string }[]>(
    `[...document.querySelectorAll('.vp-doc p > strong:first-child > a')].map((a) => (
      { term: a.textContent, id: a.closest('p').id, link: a.pathname + a.hash }
    ))`,
  )
  expect(entries.length).toBeGreaterThan(80)
  await page.locator('#local-search button').click()
  const input = page.locator('#localsearch-input')
  await input.fill('election')
  await page.locator('.results .result').first().waitFor()
  const topThree = async (query: string) => {
    await input.fill(query)
    // Skips the search box's debounce.
    await page.clock.fastForward(1_000)
    return page.evaluate<string[]>(
      `[...document.querySelectorAll('.result')].slice(0, 3).map((a) => a.pathname + a.hash)`,
    )
  }
  for (const { term, id, link } of entries) {
    const results = await topThree(term)
    expect.soft(results, term).toContain(`${BASE}glossary.html#${id}`)
    if (/part\d\.html#/.test(link)) expect.soft(results, term).toContain(link)
  }
  for (const [query, first] of [
    ['log matching', 'part2.html#accepting-entries'],
    ['commit index', 'part2.html#committing'],
    ['retries', 'part4.html#client-retries'],
    ['terms', 'part1.html#roles-and-terms'],
    ['majority', 'part0.html#majorities-and-quorums'],
    // Several parts' versions have the same score.
    ['commitUpTo', 'source/part'],
    // Stop words, stems, synonyms, an unfinished word and a typo.
    ['what is it that we persist', 'part3.html#when-to-persist'],
    ['compacting', 'part6.html#'],
    ['what if the election is a tie', 'part1.html#election-timeouts'],
    ['netsplit', 'part0.html#why-consensus-is-hard'],
    ['linearizab', 'part4.html#linearizability'],
    ['quorom', 'part0.html#majorities-and-quorums'],
    ['when should I take a snapshot', 'part6.html#when-to-take-a-snapshot'],
    // Nothing but common words, or nearly.
    ['at most once', 'part5.html#sessions'],
    ['What is Raft?', 'part0.html#part-0'],
    ['what Raft does not do', 'part0.html#what-raft-does-not-do'],
    ['Can I use this in production?', 'production.html#raft-in-production'],
    ['how do I mark a class', 'teaching.html#marking-a-class'],
  ] as const)
    expect.soft((await topThree(query))[0], query).toContain(BASE + first)
})

pageTest('search finds a definition in the code and links to its line', async () => {
  const page = await openHome()
  await page.locator('#local-search button').click()
  await page.locator('#localsearch-input').fill('becomeFollower')
  await page
    .locator('.results .result', { hasText: 'part3/src/raft.ts' })
    .first()
    .click()
  const line = page.locator('.linked-line')
  await line.waitFor()
  expect(await line.textContent()).toContain('private becomeFollower(')
})
