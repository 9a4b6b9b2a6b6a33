/** A person's own change to the code: written here, or brought by a link. */

import { canBeSearched } from 'tools/every/worlds'
import { button, h } from 'tools/viz/page/dom'
import { ChangeConflict } from '../own/change.ts'
import {
  type Change,
  changeIn,
  changeTo,
  fileOf,
  originalOf,
  partWith,
} from '../own/index.ts'
import type { Problem } from '../own/protocol.ts'
import type { Recording } from '../sim/action.ts'
import { fromHash } from '../sim/link.ts'
import runs from '../sim/runs.json' with { type: 'json' }
import { Editor } from './editor.ts'
import { EveryOrder } from './every.ts'
import { differenceLines } from './mistakes.ts'
import type { Variant } from './variant.ts'

/** Time for a cluster to show that it works, once nothing disturbs it. */
const PEACE_MS = 6_000

export interface OwnActions {
  /** Shows the part with a change. */
  readonly show: (variant: Variant) => void
  /** Goes back to the part without a change. */
  readonly leave: () => void
}

export class Own {
  readonly element = h('div')
  private readonly actions: OwnActions
  private readonly editor: Editor
  private readonly consent = h('dialog', {
    class: 'consent',
    'aria-label': 'A change that a link carries',
  })

  constructor(actions: OwnActions) {
    this.actions = actions
    this.editor = new Editor({ run: (part, text) => this.run(part, text) })
    this.element.append(this.editor.element, this.consent)
  }

  /** @param text the changed raft.ts to continue from; null for the original. */
  edit(part: number, text: string | null): void {
    const original = originalOf(part)
    this.editor.open(part, fileOf(part), original, text ?? original)
  }

  /** Asks before any of the change runs. @returns null if refused. @throws LinkError */
  async ask(packed: string, part: number): Promise<Variant | null> {
    const change = await changeIn(packed, part).catch((error: unknown) => {
      if (error instanceof ChangeConflict) this.showConflict(error.difference, part)
      throw error
    })
    const isAllowed = await new Promise<boolean>((resolve) => {
      const answer = (is: boolean) => {
        resolve(is)
        this.consent.close()
      }
      this.consent.onclose = () => resolve(false)
      this.consent.replaceChildren(
        h('h3', {}, 'This link carries a change to the code'),
        h(
          'p',
          {},
          `Somebody has changed ${change.file}. Nothing of it has run. If you let it, it runs ` +
            'in your browser, apart from this page, and reaches nothing beyond.',
        ),
        differenceLines(change.difference, 'The change'),
        h(
          'div',
          { class: 'row' },
          button('Run it', () => answer(true), { class: 'primary' }),
          button('Leave it', () => answer(false)),
        ),
      )
      this.consent.showModal()
    })
    return isAllowed ? this.variantOf(change) : null
  }

  private showConflict(difference: string, part: number): void {
    this.consent.replaceChildren(
      h('h3', {}, 'The change in this link cannot be applied'),
      h(
        'p',
        {},
        `It was made for a different version of ${fileOf(part)}, and none of it has run. ` +
          'To try it, copy the lines you need into the editor.',
      ),
      differenceLines(difference, 'The change'),
      h(
        'div',
        { class: 'row' },
        button('Close', () => this.consent.close()),
      ),
    )
    this.consent.showModal()
  }

  private async run(part: number, text: string): Promise<Problem | null> {
    const change = await changeTo(part, text)
    if (!change) {
      this.actions.leave()
      return null
    }
    const own = await partWith(change)
    const problem = await own.check()
    own.close()
    if (!problem) this.actions.show(this.variantOf(change))
    return problem
  }

  private variantOf(change: Change): Variant {
    const { part, difference, packed, text } = change
    return {
      part,
      inLink: { change: packed },
      title: 'The change',
      story: '',
      note: 'It runs in a worker of its own, beside the part as it stands.',
      difference,
      run: null,
      text,
      load: () => partWith(change),
      search: () => search(change),
      ...(canBeSearched(`part${part}`) && {
        tryEvery: (play) => new EveryOrder(change, play),
      }),
    }
  }
}

/** Tries runs in which the gallery's mistakes break a rule, until this change does. */
async function search(
  change: Change,
): Promise<{ readonly found: Recording | null; readonly tried: number }> {
  const own = await partWith(change)
  const targets = Object.values(runs).map((run) => fromHash(run))
  const recordings = targets.flatMap((target) => {
    return target && 'recording' in target && target.recording.part === change.part
      ? [target.recording]
      : []
  })
  try {
    for (const [i, { mistake: _, ...recording }] of recordings.entries()) {
      const run = own.begin(recording)
      for (const action of recording.actions) {
        await run.runTo(action.at)
        run.perform(action)
      }
      await run.runTo((recording.actions.at(-1)?.at ?? 0) + PEACE_MS)
      if (run.violation) return { found: recording, tried: i + 1 }
    }
    return { found: null, tried: recordings.length }
  } finally {
    own.close()
  }
}
