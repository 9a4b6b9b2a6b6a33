/** Visualizes histories: client operations and a linearization of them. */
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { CheckedHistory } from '../histories/picture.ts'
import { buildHistoryPicture } from '../histories/picture.ts'
import { FileNames } from './write/file-names.ts'
import { writeHistoryPage } from './write/history-page.ts'

/** Writes each history to a uniquely named page in a directory. */
export class HistoryPages {
  private readonly outDir: string
  private readonly names = new FileNames()

  constructor(outDir: string) {
    this.outDir = outDir
  }

  /** @returns the page's URL. */
  async draw(title: string, history: CheckedHistory): Promise<string> {
    const file = resolve(join(this.outDir, this.names.take(title, 'history')))
    await writeHistoryPage(file, buildHistoryPicture(title, history))
    return pathToFileURL(file).href
  }
}
