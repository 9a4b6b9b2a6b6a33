/** Picks the hint for a bug: which method, what it does wrong, and why that matters. */
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import type { SerializedError } from 'vitest/node'
import { readText } from '../cli/text.ts'
import { describeError } from '../dotest/failure.ts'
import { bodyTexts } from '../exercise/bodies.ts'
import {
  type KnownMistake,
  partsWithExercise,
  placeOf,
  readPlan,
  shortName,
} from '../exercise/plan.ts'
import { translatorFor } from '../exercise/upgrade.ts'
import { findSource } from '../parts/files.ts'

export interface Lesson {
  /** The method's full name: `src/raft.ts#ConsensusModule.requestVote`. */
  readonly symbol: string
  readonly method: string
  /** Where else the bug may be: the method's helpers, and the other suspects. */
  readonly related: readonly string[]
  /** Where it is: `exercises/part1/src/raft.ts:184`. */
  readonly place: string
  /** Describes the bug; null if no known bug matches the symptom. */
  readonly says: string | null
  /** The part whose chapter explains it, its heading, and the sections of the paper. */
  readonly part: string
  readonly chapter: string
  readonly sections: string
  /** Why Raft requires this behavior, in two sentences. */
  readonly reason: string
}

interface Home {
  readonly root: string
  readonly part: string
  readonly exercise: string
  readonly folder: string
}

/** Real timers, clocks and randomness, which the simulator can't control. */
const OF_THE_MACHINE = /(?<![.\w])(setTimeout|setInterval|Math\.random|Date\.now)\b/

const COMMENT = /\/\/.*|\/\*[\s\S]*?\*\//g
const CRASH = /(^|threw )(Type|Reference|Range)Error\b/

/** A failed test or a violated invariant. */
export interface Symptom {
  readonly name: string
  readonly error: SerializedError | undefined
}

/**
 * @param suspects the result of `bisectMethods`. Methods that share a field the student
 * added can only be replaced together, so some of them may be correct.
 */
export function lessonOf(
  home: Home,
  suspects: readonly string[],
  symptom: Symptom,
): Lesson | null {
  const lessons = suspects.flatMap((method) => lessonFor(home, method, symptom) ?? [])
  const lesson = lessons.find(({ says }) => says !== null) ?? lessons[0]
  if (!lesson) return null
  const names = [
    ...suspects.map(shortName).map(translatorFor(home.folder).downgrade),
    ...lessons.flatMap(({ related }) => related),
  ]
  const related = [...new Set(names)].filter((name) => name !== lesson.method)
  return { ...lesson, related }
}

function lessonFor(
  { root, part, exercise, folder }: Home,
  method: string,
  symptom: Symptom,
): Lesson | null {
  const seen = textOf(root, symptom)
  const homes = homesOf(root, part, method)
  const isKnown = ({ when }: KnownMistake) => new RegExp(when, 's').test(seen)
  // Methods from an earlier part are explained there.
  const home = homes.find(({ mistakes = [] }) => mistakes.some(isKnown)) ?? homes[0]
  if (!home) return null
  const known = home.mistakes?.find(isKnown)
  const { file, name } = placeOf(method)
  const own = findSource(folder, file) ?? file
  const { upgrade, downgrade } = translatorFor(folder)
  const text = upgrade(readText(join(folder, own)))
  const bodies = bodyTexts(text, own)
  const body = bodies.get(name) ?? ''
  const given = bodyTexts(readText(join(root, part, file)), file)
  const helpers = helpersOf(
    body,
    new Map([...bodies].filter(([key]) => !given.has(key))),
  )
  const line = text.slice(0, text.indexOf(body)).split('\n').length
  const [machine] = OF_THE_MACHINE.exec(body.replaceAll(COMMENT, '')) ?? []
  return {
    symbol: method,
    method: downgrade(shortName(method)),
    related: helpers,
    place: `${exercise}/${own}:${line}`,
    says: machine
      ? `use the injected clock and random instead of ${machine}, which the simulator can't control`
      : (known?.says ?? null),
    part: home.part,
    chapter: known?.chapter ?? home.chapter,
    sections: home.sections,
    reason: known?.reason ?? home.reason ?? '',
  }
}

/** The names of the `added` functions that a body uses, directly or indirectly. */
function helpersOf(body: string, added: ReadonlyMap<string, string>): string[] {
  const words = new Set(body.match(/#?[\w$]+/g))
  return [...added].flatMap(([key, helperBody]) => {
    const name = key.slice(key.lastIndexOf('.') + 1)
    if (!words.has(name)) return []
    const others = new Map([...added].filter(([other]) => other !== key))
    return [name, ...helpersOf(helperBody, others)]
  })
}

/** The text that hints match against: the test's name, error and failing line. */
function textOf(root: string, { name, error }: Symptom): string {
  if (!error) return name
  const lines = stripVTControlCharacters(describeError(root, error)).split('\n')
  const said = lines.filter((line, at) => at === 0 || /^[>+-] /.test(line))
  // A crash has nothing to do with the requirement that the test is named after.
  if (CRASH.test(said[0] ?? '')) return said[0] ?? ''
  return [name, ...said].join('\n')
}

/** The exercises that ask for the method: this part's first, then earlier ones. */
function homesOf(root: string, part: string, method: string) {
  const parts = partsWithExercise(root)
  return parts
    .slice(0, parts.indexOf(part) + 1)
    .toReversed()
    .flatMap((each) =>
      readPlan(root, each).stages.flatMap(({ write, chapter }) =>
        write
          .filter(({ symbol }) => symbol === method)
          .map((toWrite) => ({
            ...toWrite,
            part: each,
            chapter: toWrite.chapter ?? chapter,
          })),
      ),
    )
}
