/** Tells readers where to get the code, if the build knows. We never guess a URL. */
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import type { MarkdownRenderer } from 'vitepress'

export interface Repository {
  readonly page: string
  /** The shell commands that clone the repository and enter it. */
  readonly commands: string
}

/** Invisible on a code host, where the reader has already found the repository. */
const CLONE_MARKER = '<!-- clone -->'

/** Null without a web address. An SSH remote doesn't say where its web pages are. */
export function findRepository(root: string, env: NodeJS.ProcessEnv): Repository | null {
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: name } = env
  const remote = server && name ? `${server}/${name}` : originOf(root)
  if (!/^https?:\/\//i.test(remote) || !URL.canParse(remote)) return null
  // The credentials, query and fragment may all hold secrets.
  const { origin, pathname } = new URL(remote)
  const url = origin + pathname.replace(/\/+$/, '')
  const page = url.replace(/\.git$/, '')
  const directory = page.slice(page.lastIndexOf('/') + 1)
  return { page, commands: `git clone ${shellWord(url)}\ncd ${shellWord(directory)}\n` }
}

/** Turns each clone marker into a code block. */
export function showCloneCommands(md: MarkdownRenderer, { commands }: Repository): void {
  md.core.ruler.push('clone-commands', ({ tokens }) => {
    for (const token of tokens) {
      if (token.type !== 'html_block' || token.content.trim() !== CLONE_MARKER) continue
      Object.assign(token, { type: 'fence', info: 'sh', content: commands })
    }
  })
}

function originOf(root: string): string {
  // Without --git-dir, an unpacked archive would use the repository around it.
  const args = ['--git-dir', join(root, '.git'), 'config', 'remote.origin.url']
  return spawnSync('git', args, { encoding: 'utf8' }).stdout?.trim() ?? ''
}

function shellWord(text: string): string {
  return /^[\w%+./:@-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`
}
