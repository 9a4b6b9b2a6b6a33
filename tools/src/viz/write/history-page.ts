import { writeWhole } from '../../cli/whole.ts'
import type { Picture } from '../../histories/picture.ts'
import { visible } from '../shared/text.ts'
import { render } from './page.ts'

/** Writes a history diagram as a standalone page. */
export async function writeHistoryPage(file: string, picture: Picture): Promise<void> {
  const data = JSON.stringify(picture, (_, value) =>
    typeof value === 'string' ? visible(value) : value,
  )
  const html = await render('history', {
    title: visible(picture.title),
    verdict: picture.verdict,
    // A literal `</script>` in the data would close the script element.
    picture: data.replaceAll('<', '\\u003c'),
  })
  await writeWhole(file, [html])
}
