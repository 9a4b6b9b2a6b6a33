import type { HistoryPicture } from '../../histories/picture.ts'
import { escapeControlChars } from '../../logs/shared/text.ts'
import { render } from './page.ts'
import { writePageFile } from './page-file.ts'

/** Writes a history diagram as a standalone page. */
export async function writeHistoryPage(
  file: string,
  picture: HistoryPicture,
  isPrivate = false,
): Promise<void> {
  const data = JSON.stringify(picture, (_, value) =>
    typeof value === 'string' ? escapeControlChars(value) : value,
  )
  const html = await render('history', {
    title: escapeControlChars(picture.title),
    verdict: picture.verdict,
    // A literal `</script>` in the data would close the script element.
    picture: data.replaceAll('<', '\\u003c'),
  })
  await writePageFile(file, [html], isPrivate)
}
