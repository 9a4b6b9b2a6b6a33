/** The user's own code change, either written in the editor or loaded from a link. */

import { canModelCheck } from 'tools/model-check/presets'
import { button, h } from 'tools/web/dom'
import { ChangeConflict } from '../../own/change.ts'
import { ignoredEdits } from '../../own/ignored-edits.ts'
import {
  type CodeChange,
  createChange,
  createEditedPart,
  decodeChange,
  originalSource,
  raftFilePath,
} from '../../own/index.ts'
import type { LoadProblem } from '../../own/protocol.ts'
import type { Recording } from '../../sim/action.ts'
import { fromHash } from '../../sim/link.ts'
import runs from '../../sim/runs.json' with { type: 'json' }
import { Editor } from './editor.ts'
import { ModelCheckPanel } from './model-check-panel.ts'
import type { Variant } from './variant.ts'
import { renderDiff } from './variant-card.ts'

/** How long a run continues after its last action, so that the liveness check fires. */
const SETTLE_MS = 6_000
const WITHOUT_BUG = 'The gallery bug isn’t in this code, and Run replaces it. '

export interface CodeEditingActions {
  /** Shows the part with a change. */
  readonly show: (variant: Variant) => void
  /** Returns to the original code. */
  readonly leave: () => Promise<void>
}

export class CodeEditing {
  readonly element = h('div')
  private readonly actions: CodeEditingActions
  private readonly editor: Editor
  private readonly consentDialog = h('dialog', {
    class: 'consent',
    'aria-label': 'Code change in this link',
  })

  constructor(actions: CodeEditingActions) {
    this.actions = actions
    this.editor = new Editor({
      run: (part, text) => this.run(part, text),
      leave: actions.leave,
    })
    this.element.append(this.editor.element, this.consentDialog)
  }

  /** @param variant the code that is running beside the original. */
  edit(part: number, variant: Variant | null): void {
    this.editor.open(
      part,
      raftFilePath(part),
      originalSource(part),
      variant?.text ?? null,
    )
    if (variant?.text === null) this.editor.status.prepend(WITHOUT_BUG)
  }

  /**
   * Asks for consent before running anything. @returns null if declined.
   * @throws LinkError
   */
  async confirmChange(packed: string, part: number): Promise<Variant | null> {
    const change = await decodeChange(packed, part).catch((error: unknown) => {
      if (error instanceof ChangeConflict) this.showConflict(error.difference, part)
      throw error
    })
    const isAllowed = await new Promise<boolean>((resolve) => {
      const decide = (allowed: boolean) => {
        resolve(allowed)
        this.consentDialog.close()
      }
      this.consentDialog.onclose = () => resolve(false)
      this.consentDialog.replaceChildren(
        h('h3', {}, 'This link contains a code change'),
        h(
          'p',
          {},
          `It changes ${change.file}, and runs only if you allow it. It will run ` +
            'in a sandbox in your browser, with no access to this page or the network.',
        ),
        renderDiff(change.difference, 'Your change'),
        h(
          'div',
          { class: 'row' },
          button('Run', () => decide(true), { class: 'primary' }),
          button('Cancel', () => decide(false)),
        ),
      )
      this.consentDialog.showModal()
    })
    return isAllowed ? this.toVariant(change) : null
  }

  private showConflict(diff: string, part: number): void {
    this.consentDialog.replaceChildren(
      h('h3', {}, 'The change in this link cannot be applied'),
      h(
        'p',
        {},
        `It was made for a different version of ${raftFilePath(part)}, and none of it has run. ` +
          'To try it, copy the lines you need into the editor.',
      ),
      renderDiff(diff, 'Your change'),
      h(
        'div',
        { class: 'row' },
        button('Close', () => this.consentDialog.close()),
      ),
    )
    this.consentDialog.showModal()
  }

  private async run(part: number, text: string): Promise<LoadProblem | null> {
    const change = await createChange(part, text)
    if (!change) {
      void this.actions.leave()
      return null
    }
    const { problem, close } = await createEditedPart(change)
    close()
    if (!problem) this.actions.show(this.toVariant(change))
    return problem
  }

  private toVariant(change: CodeChange): Variant {
    const { part, difference, packed, text } = change
    const ignored = ignoredEdits(originalSource(part), text)
    return {
      part,
      linkParams: { change: packed },
      title: 'Your change',
      description: '',
      note: 'It runs in a separate worker, beside the original code.',
      ...(ignored.length > 0 && { warning: describeIgnored(ignored, change) }),
      difference,
      run: null,
      text,
      load: () => createEditedPart(change),
      search: () => findFailingRun(change),
      ...(canModelCheck(`part${part}`) && {
        startModelCheck: (actions) => new ModelCheckPanel(change, actions),
      }),
    }
  }
}

function describeIgnored(names: readonly string[], { part, file }: CodeChange): string {
  return (
    `Your edit to ${names.join(' and ')} has no effect here, because the playground ` +
    `sets its own timing. To try it, make the edit in ${file} in your clone, and run:\n` +
    `./dotest.sh part${part} --quick\n(On Windows, type node dotest for ./dotest.sh.)`
  )
}

/** Replays the runs that expose gallery bugs until one fails with this change. */
async function findFailingRun(
  change: CodeChange,
): Promise<{ readonly found: Recording | null; readonly tried: number }> {
  const edited = await createEditedPart(change)
  const targets = Object.values(runs).map(({ link }) => fromHash(link))
  const recordings = targets.flatMap((target) => {
    return target && 'recording' in target && target.recording.part === change.part
      ? [target.recording]
      : []
  })
  try {
    for (const [i, { mistake: _, ...recording }] of recordings.entries()) {
      const run = edited.begin(recording)
      for (const action of recording.actions) {
        await run.runTo(action.at)
        run.perform(action)
      }
      await run.runTo((recording.actions.at(-1)?.at ?? 0) + SETTLE_MS)
      if (run.violation) return { found: recording, tried: i + 1 }
    }
    return { found: null, tried: recordings.length }
  } finally {
    edited.close()
  }
}
