/** Wraps text at words, and continues each line under its own column. */
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { stripVTControlCharacters } from 'node:util'
import type { Help } from 'commander'
import { slashed } from '../platform.ts'
import { STYLE_CODE } from './styles.ts'

/** Indentation, including a diff's sign or an excerpt's line number. */
const MARGIN = /^[ >]*\d+ \| *|^[+-](?![+-]) *|^ *(?:[+-] +)?/
/** Takes the sign's place in the rest of a changed line. */
const CONTINUATION = '↳'
/** With less room than this, the text goes below its label, near the left edge. */
const MIN_TEXT_WIDTH = 20
const NARROW_COLUMN = 8
/** One character, with the codes that style it. */
const CELL = `(?:${STYLE_CODE}*[^\u001b])`
/** A Unicode noncharacter, which stands in for the spaces that must not break. */
const GLUE = '\ufdd0'

const unbreakable = new Set<string>()

/**
 * Keeps a command or a path in one piece wherever it is printed, so that it can be copied.
 * The text comes back unchanged, since it may also go into JSON or an error's message.
 */
export function unbroken(text: string): string {
  if (text.includes(' ')) unbreakable.add(text)
  return text
}

/**
 * @param text has no escape codes other than our styles.
 * @param column where the first line's own text begins, if it follows a label.
 */
export function wrapText(text: string, width: number, column?: number): string {
  return text
    .split('\n')
    .map((line, i) => wrapLine(line, width, i === 0 ? column : undefined))
    .join('\n')
}

function wrapLine(line: string, width: number, labelWidth?: number): string {
  const plain = stripVTControlCharacters(line)
  if (plain.length <= width) return line
  const margin = labelWidth ?? MARGIN.exec(plain)?.[0].length ?? 0
  const isCramped = width - margin < MIN_TEXT_WIDTH
  const column = isCramped ? NARROW_COLUMN : margin
  const room = width - column
  if (room < MIN_TEXT_WIDTH) return line
  const glued = glueSpaces(line)
  const [label = ''] = new RegExp(`^${CELL}{${margin}}`, 'u').exec(glued) ?? []
  const words = glued.slice(label.length).replace(/\S+/g, (word) => fitWord(word, room))
  const rows = loadWrapper().boxWrap(words, room).split('\n')
  // With a sign, that row would pass for another change, and with none, for context.
  const [, beforeSign] = /^( *)[+-] *$/.exec(plain.slice(0, column)) ?? []
  const mark = beforeSign === undefined ? '' : beforeSign + CONTINUATION
  const indent = mark.padEnd(column)
  const start = isCramped ? `${label.trimEnd()}\n${indent}` : label
  return (start + rows.join(`\n${indent}`)).replaceAll(GLUE, ' ')
}

/** A path gets its spaces from an argument, or from one of these two directories. */
function glueSpaces(line: string): string {
  const paths = [...process.argv, process.cwd(), tmpdir()].filter((each) =>
    /\/|\.\w+$/.test(slashed(each)),
  )
  return [...unbreakable, ...paths]
    .filter((text) => line.includes(text))
    .sort((a, b) => b.length - a.length)
    .reduce((glued, text) => glued.split(text).join(text.replaceAll(' ', GLUE)), line)
}

/** Splits a long value, such as an RPC's entries. A path, link or command runs over. */
function fitWord(word: string, room: number): string {
  const isPath = slashed(word).includes('/') && !word.includes('{')
  if (word.length <= room || isPath || word.includes(GLUE)) return word
  return (
    word.match(new RegExp(`${CELL}{1,${room}}${STYLE_CODE}*`, 'gu'))?.join(' ') ?? word
  )
}

let wrapper: Help | undefined

/**
 * Every command has loaded Commander already, whereas wrap-ansi takes over 0.1 s to load.
 * Worker threads wrap nothing, so they don't load it.
 */
function loadWrapper(): Help {
  if (wrapper) return wrapper
  const commander: typeof import('commander') = createRequire(import.meta.url)(
    'commander',
  )
  wrapper = new commander.Help()
  wrapper.minWidthToWrap = MIN_TEXT_WIDTH
  return wrapper
}
