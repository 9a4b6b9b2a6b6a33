/** The user's own code change, either written in the editor or loaded from a link. */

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

/** How long a run continues after its last action, so that the liveness check fires. */
const PEACE_MS = 6_000

export interface OwnActions {
  /** Shows the part with a change. */
  readonly show: (variant: Variant) => void
  /** Returns to the original code. */
  readonly leave: () => void
}

export class Own {
  readonly element = h('div')
  private readonly actions: OwnActions
  private readonly editor: Editor
  private readonly consent = h('dialog', {
    class: 'consent',
    'aria-label': 'Code change in this link',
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

  /**
   * Asks for consent before running anything. @returns null if declined.
   * @throws LinkError
   */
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
        h('h3', {}, 'This link contains a code change'),
        h(
          'p',
          {},
          `Someone has modified ${change.file}. None of it has run yet. If you allow it, it will run ` +
            'in a sandbox in your browser, with no access to this page or the network.',
        ),
        differenceLines(change.difference, 'Your change'),
        h(
          'div',
          { class: 'row' },
          button('Run', () => answer(true), { class: 'primary' }),
          button('Cancel', () => answer(false)),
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
      differenceLines(difference, 'Your change'),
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
      title: 'Your change',
      story: '',
      note: 'It runs in a separate worker, beside the original code.',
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

/** Replays the runs that expose gallery bugs until one fails with this change. */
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
