import { readdirSync } from 'node:fs'
import { join } from 'node:path'

/**
 * Lists Markdown files recursively, skipping dependencies, build output and exercises.
 */
export function markdownFiles(root: string, folder = ''): string[] {
  const entries = readdirSync(join(root, folder), { withFileTypes: true })
  return entries
    .flatMap((entry) => {
      const path = join(folder, entry.name)
      const isGenerated = ['node_modules', 'timelines', 'dist', 'exercises'].includes(
        entry.name,
      )
      if (isGenerated || entry.name.startsWith('.')) return []
      if (entry.isDirectory()) return markdownFiles(root, path)
      return entry.name.endsWith('.md') ? [path] : []
    })
    .sort()
}
