/** The site and the timeline share one palette. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'

const SITE = join(import.meta.dirname, '../../../docs/.vitepress/theme/palette.css')

test('the site imports the timeline’s colors and defines none of its own', () => {
  const css = readFileSync(SITE, 'utf8')
  expect(css).toContain('@import "../../../tools/src/viz/page/colors.css";')
  // Except for VitePress's variables and the light and dark toggles.
  expect(css.match(/--(?!vp-|light|dark)[\w-]+(?=:)/g)).toBeNull()
})
