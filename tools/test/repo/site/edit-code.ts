/** Changes part 1's code in the playground's editor. */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { expect } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { quote } from '../../support/quote.ts'

export const MAJORITY_EXPR = quote('part1', 'Math.floor(servers / 2) + 1')

/** Fills the editor with part 1's source, with one replacement. */
export async function editCode(page: Page, from: string, to: string): Promise<void> {
  const text = readFileSync(join(ROOT, 'part1/src/raft.ts'), 'utf8')
  expect(text).toContain(from)
  const changed = text.replace(from, to)
  const editor = page.locator('.cm-content')
  await editor.click()
  await page.keyboard.press('Control+a')
  // Paste all but the end, since typing everything takes ten times as long.
  await editor.evaluate(paste, changed.slice(0, -TYPED_CHARS))
  await page.keyboard.insertText(changed.slice(-TYPED_CHARS))
}

const TYPED_CHARS = 2

/** Simulates a paste without touching the real clipboard. */
const paste = new Function(
  'element',
  'text',
  `const clipboardData = new DataTransfer()
  clipboardData.setData('text/plain', text)
  const options = { clipboardData, bubbles: true, cancelable: true }
  element.dispatchEvent(new ClipboardEvent('paste', options))`,
) as (element: unknown, text: string) => void
