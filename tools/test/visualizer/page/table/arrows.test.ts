// @module-tag slow
// @module-tag real-time
import { expect } from 'vitest'
import { pageTest as test } from '../../../support/page-test.ts'
import { logOf } from '../../logs.ts'
import { open, usePageFixture, writeTimelinePage } from '../page-fixture.ts'

usePageFixture()

/** Every server sends to every other, so that arrows cross busy cells in each direction. */
function crossingMessages(): string {
  const links = [0, 1, 2].flatMap((from) => [1, 2].map((n) => [from, (from + n) % 3]))
  const lines = ['send', 'end'].flatMap((step) =>
    links.map(([from, to], id) => {
      const event = step === 'send' ? step : id % 3 === 0 ? 'drop' : 'receive'
      return {
        event,
        server: event === 'receive' ? to : from,
        msg: event,
        role: 'Candidate',
        term: 12,
        time: step === 'send' ? 0 : 12_345,
        ...(event === 'drop' && { reason: 'no link' }),
        rpc: {
          id: `${id}`,
          method: 'RequestVote',
          kind: 'request',
          from,
          to,
          args: { term: 12 },
        },
      }
    }),
  )
  return logOf({ event: 'test-start', servers: 3, msg: '' }, ...lines)
}

/** Counts the arrows' pixels, and lists the texts that have any on them. */
function findTextOverlaps(canvas: HTMLCanvasElement): { ink: number; struck: string[] } {
  const origin = canvas.getBoundingClientRect()
  const countPixels = (x: number, y: number, width: number, height: number) => {
    const [left, top] = [x - origin.x, y - origin.y].map((n) => n * devicePixelRatio)
    const [w, h] = [width, height].map((n) => Math.max(1, n * devicePixelRatio))
    const image = canvas
      .getContext('2d')
      ?.getImageData(left ?? 0, top ?? 0, w ?? 1, h ?? 1)
    return image?.data.filter((alpha, i) => i % 4 === 3 && alpha > 0).length ?? 0
  }
  const overlapped: string[] = []
  const body = document.querySelector('.sheet .body') as Element
  const walker = document.createTreeWalker(body, NodeFilter.SHOW_TEXT)
  const range = document.createRange()
  while (walker.nextNode()) {
    const node = walker.currentNode
    range.selectNodeContents(node)
    const { x, y, right, height } = range.getBoundingClientRect()
    const clip = node.parentElement?.closest('.words, .cell')?.getBoundingClientRect()
    if (!clip || y >= clip.bottom || right === x) continue
    if (countPixels(x, y, Math.min(right, clip.right) - x, height) > 0)
      overlapped.push(`${node.textContent}`)
  }
  for (const row of body.querySelectorAll<HTMLElement>('[data-break]')) {
    const { x, y } = row.getBoundingClientRect()
    const label = row.dataset.break ?? ''
    if (countPixels(x + 10, y - 16, 5 * label.length, 10) > 0) overlapped.push(label)
  }
  return {
    ink: countPixels(origin.x, origin.y, origin.width, origin.height),
    struck: overlapped,
  }
}

test.each([
  [1400, 1, 'columns'],
  [700, 1, 'lanes'],
  [390, 3, 'lanes'],
])(
  'no arrow strikes through text at %i px',
  async (width, deviceScaleFactor, viewMode) => {
    const url = await writeTimelinePage('crossing', crossingMessages())
    const page = await open(url, {
      viewport: { width, height: 1200 },
      deviceScaleFactor,
    })
    await page.waitForSelector(`.table[data-look=${viewMode}] canvas[data-arrows="6"]`)
    const { ink, struck } = await page
      .locator('.sheet canvas')
      .evaluate(findTextOverlaps)
    expect(struck).toEqual([])
    expect(ink).toBeGreaterThan(500)
  },
)
