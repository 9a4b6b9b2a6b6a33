/** Browser tests for accessibility: axe's rules, the keyboard and reduced motion. */

import { expect } from 'vitest'
import { seriousAccessibilityProblems } from '../../../support/accessibility.ts'
import { pageTest } from '../../../support/page-test.ts'
import { exhaustiveUnless } from '../../../support/sizes.ts'
import { BUILD_TIMEOUT_MS, chapters } from '../built-site.ts'
import {
  clockTime,
  DESKTOP,
  navigate,
  onEachScreen,
  openHome,
  openPlayground,
  PHONE,
} from '../pages.ts'

/** A page of each layout, and a chapter, a guide and a reference among the plain ones. */
const SAMPLE_PAGES = [
  'index',
  'playground',
  'puzzles',
  'gallery',
  'source/part1-src-server-ts',
  'part1',
  'exploring',
  'http',
]
const OTHER_PAGES = [
  ...chapters().filter((name) => !SAMPLE_PAGES.includes(name)),
  ...['architecture', 'exercises', 'own-machine', 'extend', 'production'],
  ...['algorithm', 'glossary', 'cli'],
]

// Color and layout problems are independent, so two combinations cover both.
for (const [colorScheme, device] of [
  ['light', 'desk'],
  ['dark', 'phone'],
] as const)
  for (const pages of [SAMPLE_PAGES, OTHER_PAGES]) {
    const subject = pages === SAMPLE_PAGES ? 'each kind of page' : 'every other page'
    const isSample = pages === SAMPLE_PAGES && device === 'phone'
    pageTest(
      `${subject} is accessible in ${colorScheme} mode on a ${device}`,
      { timeout: BUILD_TIMEOUT_MS, ...exhaustiveUnless(isSample) },
      async () => {
        const options = device === 'desk' ? DESKTOP : PHONE
        const page = await openHome({ ...options, colorScheme })
        const allProblems: string[] = []
        for (const name of pages) {
          await navigate(page, name)
          const problems = await seriousAccessibilityProblems(page)
          allProblems.push(...problems.map((problem) => `${name}: ${problem}`))
        }
        expect(allProblems).toEqual([])
      },
    )
  }

pageTest('the search dialog is accessible', async () => {
  const page = await openHome()
  await page.keyboard.press('Control+k')
  await page.locator('#localsearch-input').fill('election')
  await page.locator('.results .result').first().waitFor()
  expect(await seriousAccessibilityProblems(page, '.VPLocalSearchBox')).toEqual([])
})

onEachScreen('the playground is accessible', async (options) => {
  const { page, press } = await openPlayground('scene=stale-read', options)
  for (let i = 0; i < 4; i += 1) await press('Next')
  await page.locator('.alarm').waitFor()
  const overflowScript = 'document.documentElement.scrollWidth - window.innerWidth'
  expect(await page.evaluate<number>(overflowScript)).toBeLessThanOrEqual(0)
  expect(await seriousAccessibilityProblems(page, '.VPDoc')).toEqual([])
})

pageTest('the playground works by keyboard alone', async () => {
  const { page } = await openPlayground('part=3&servers=3&seed=1')
  await page.locator('.node').nth(2).focus()
  await page.keyboard.press('Enter')
  expect(await page.locator('.server h3').textContent()).toBe(
    'Server 2: Follower in term 0',
  )
  await page.keyboard.press('ArrowRight')
  const firstStepTime = await clockTime(page)
  expect(firstStepTime).toBeGreaterThan(0)
  await page.keyboard.press('ArrowRight')
  await page.keyboard.press('ArrowLeft')
  expect(await clockTime(page)).toBe(firstStepTime)
  await page.keyboard.press('+')
  expect(await page.locator('.speed').textContent()).toBe('5× slower')
  await page.getByRole('button', { name: 'Disconnect', exact: true }).focus()
  await page.keyboard.press('Enter')
  expect(await page.locator('.node').nth(2).getAttribute('class')).toContain(
    'disconnected',
  )
  const announcements = page.locator('.playground .unseen[aria-live]')
  await announcements.filter({ hasText: 'Server 2 is disconnected, at' }).waitFor({
    state: 'attached',
  })
})

/** Directed links between five servers. */
const LINK_COUNT = 5 * 4

pageTest('messages stay still with reduced motion', async () => {
  const { page, press } = await openPlayground('part=1', {
    ...DESKTOP,
    reducedMotion: 'reduce',
  })
  await press('Time out now')
  await press('Play')
  // Messages sit at the midpoints of their links, so few positions are possible.
  const positionCount = await page.evaluate<number>(`new Promise((resolve) => {
    const places = new Set()
    let frames = 0
    requestAnimationFrame(function look() {
      for (const mark of document.querySelectorAll('.stage .messages .at')) {
        places.add(mark.getAttribute('transform'))
      }
      frames += 1
      if (frames < 120) requestAnimationFrame(look)
      else resolve(places.size)
    })
  })`)
  expect(positionCount).toBeGreaterThan(0)
  expect(positionCount).toBeLessThanOrEqual(LINK_COUNT)
})
