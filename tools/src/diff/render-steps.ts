/** Prepares the steps of a lesson for page.hbs. */
import { basename } from 'node:path'
import type { Change } from './changes.ts'
import { type Annotation, renderRows } from './fold.ts'
import { escapeCode } from './highlight.ts'
import { fileAnchor } from './links.ts'
import type { Grouping, Pointer, Step } from './steps.ts'

/** Few enough for a method and its callers to fit on one screen. */
const CONTEXT_LINES = 2

export function renderSteps(
  { steps, other }: Grouping,
  cite: (heading: string) => string,
): { steps: object[]; other: object[] } {
  return {
    steps: steps.map((step) => ({
      ...step,
      chapterHtml: cite(step.chapter),
      files: [...new Set(step.pointers.map(({ path }) => path))].map((path) => ({
        name: basename(path),
        id: fileAnchor(path),
        pointers: step.pointers
          .filter((pointer) => pointer.path === path)
          .map((pointer) => ({ ...pointer, id: pointerAnchor(step, pointer) })),
      })),
      boxes: renderBoxes(
        step.changes,
        steps.filter((each) => each !== step),
      ),
    })),
    other: renderBoxes(other, []),
  }
}

/** Marks the places in a file that the steps link to, with a link back. */
export function stepAnnotations(steps: readonly Step[], path: string): Annotation[] {
  return steps.flatMap((step) =>
    step.pointers
      .filter((pointer) => pointer.path === path)
      .flatMap((pointer) => [
        { ...pointer, html: `<b>${escapeCode(pointer.name)}</b>` },
        {
          ...pointer,
          html:
            `<a id="${pointerAnchor(step, pointer)}" href="#step-${step.number}">` +
            `Step ${step.number}: ${escapeCode(step.title)}</a>`,
        },
      ]),
  )
}

function pointerAnchor({ number }: Step, { path, name }: Pointer): string {
  return `step-${number}-${fileAnchor(`${path}#${name}`)}`
}

function renderBoxes(changes: readonly Change[], otherSteps: readonly Step[]): object[] {
  return mergeFields(changes).map((box) => {
    const [{ path, declaration, isWholeFile }] = box
    const rows = box.flatMap((change) => change.rows)
    const isAll = (kind: string) => rows.every((row) => row.kind === kind)
    const verb = isAll('ins') ? 'adds' : isAll('del') ? 'removes' : 'in'
    return {
      file: basename(path),
      verb: declaration?.isField ? `field${box.length > 1 ? 's' : ''}` : verb,
      names: box.flatMap((change) => change.declaration?.name ?? []),
      isTop: rows.some(({ newLine }) => newLine === 1),
      isWholeFile,
      alsoIn: otherSteps.filter((step) => box.some((one) => step.changes.includes(one))),
      tables: box.map(({ rows }) => renderRows(rows, { contextLines: CONTEXT_LINES })),
    }
  })
}

/** A field is a line or two, so consecutive ones share a box. */
function mergeFields(changes: readonly Change[]): [Change, ...Change[]][] {
  const boxes: [Change, ...Change[]][] = []
  for (const change of changes) {
    const last = boxes.at(-1)
    const followsField = last?.[0].declaration?.isField && last[0].path === change.path
    if (followsField && change.declaration?.isField) last.push(change)
    else boxes.push([change])
  }
  return boxes
}
