/** Takes a learner's edits along when we have moved a declaration to another file. */
import {
  type Declaration,
  isUnnamed,
  printWithout,
} from '../../../base/source/declarations.ts'
import { withOwnImports } from '../editing/imports.ts'
import { blockOf } from '../editing/parse.ts'
import type { Original } from './archive.ts'
import { normalize } from './merge-lines.ts'
import type { Versions } from './merge-source.ts'

const OLD_VERSIONS = ['own', 'oldGiven', 'oldSolved'] as const

/** Rewrites the old versions as if each edited declaration had always been where it is now. */
export function followMovedDeclarations(
  files: Map<string, Versions<string>>,
  today: Original,
): void {
  let homes: Map<string, string> | undefined
  for (const [file, texts] of [...files]) {
    const isEdited = texts.own !== texts.oldGiven && texts.own !== texts.oldSolved
    if (!isSource(file) || !isEdited || texts.oldSolved === texts.newSolved) continue
    homes ??= homesOf(today)
    for (const own of membersOf(texts.own)) {
      const home = homes.get(own.name)
      const old = home && home !== file && find(texts.oldSolved, own.name)
      if (!old) continue
      if (normalize(old.lead + old.text) !== normalize(own.lead + own.text))
        move(files, today, { name: own.name, from: file, to: home })
    }
  }
}

function move(
  files: Map<string, Versions<string>>,
  today: Original,
  { name, from, to }: Readonly<Record<'name' | 'from' | 'to', string>>,
): void {
  const [given = '', solved = ''] = [today.given.get(to), today.solved.get(to)]
  const fresh = {
    own: given,
    oldGiven: given,
    oldSolved: solved,
    newGiven: given,
    newSolved: solved,
  }
  const source = { ...(files.get(from) as Versions<string>) }
  const target = { ...(files.get(to) ?? fresh) }
  for (const version of OLD_VERSIONS) {
    const [text, moved] = [target[version], find(source[version], name)]
    const code = moved ? moved.lead + moved.text : ''
    const current = find(text, name)
    const replaced = current
      ? text.replace(current.lead + current.text, () => code)
      : `${text}${code}\n`
    target[version] = withOwnImports(replaced, source[version], to)
    source[version] = printWithout(blockOf(source[version], from), [name])
  }
  files.set(from, source).set(to, target)
}

/** The file that has each top-level name, if only one does. */
function homesOf({ solved }: Original): Map<string, string> {
  const homes = new Map<string, string>()
  for (const [file, text] of solved) {
    if (!isSource(file)) continue
    for (const { name } of membersOf(text)) homes.set(name, homes.has(name) ? '' : file)
  }
  return homes
}

function isSource(file: string): boolean {
  return file.startsWith('src/') && file.endsWith('.ts')
}

function membersOf(text: string): Declaration[] {
  return blockOf(text, 'a.ts').members.filter((each) => !isUnnamed(each))
}

function find(text: string, name: string): Declaration | undefined {
  return membersOf(text).find((each) => each.name === name)
}
