import type { AxeResults } from 'axe-core'
import type { Page } from 'playwright-core'

/** The serious and critical accessibility violations that axe-core finds. */
export async function seriousAccessibilityProblems(
  page: Page,
  selector = 'html',
): Promise<string[]> {
  const { default: axe } = await import('axe-core')
  // Inject with evaluate(), since the page's CSP blocks script tags.
  if (!(await page.evaluate<boolean>("'axe' in window"))) await page.evaluate(axe.source)
  const { violations } = await page.evaluate<AxeResults>(
    `axe.run('${selector}', { resultTypes: ['violations'] })`,
  )
  return violations
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .map(({ id, nodes }) => `${id}: ${nodes.map(({ target }) => target).join(', ')}`)
}
