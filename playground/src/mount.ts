/** Mounts the playground. @returns a function that unmounts it. */
import './style.css'
import { protectDrafts } from './own/drafts.ts'
import { fromHash, LinkError } from './sim/link.ts'
import { fetchPart } from './sim/part.ts'
import { findScene, OPENING } from './sim/scenes/scenes.ts'
import { App, type AppOptions } from './view/app.ts'

export async function mountPlayground(
  root: HTMLElement,
  options: AppOptions,
): Promise<() => void> {
  protectDrafts()
  await Promise.all(
    [OPENING.recording.part, ...partsInLink(window.location.hash)].map(fetchPart),
  )
  const app = new App(options)
  root.replaceChildren(app.element)
  return () => {
    app.dispose()
    root.replaceChildren()
  }
}

/** Empty if the link is invalid or names no run. */
function partsInLink(hash: string): readonly number[] {
  try {
    const target = fromHash(hash)
    if (target === null) return []
    const recording =
      'scene' in target ? findScene(target.scene)?.recording : target.recording
    return recording ? [recording.part] : []
  } catch (error) {
    if (error instanceof LinkError) return []
    throw error
  }
}
