/** Mounts the puzzles. @returns a function that unmounts them. */
import './style.css'
import './puzzles.css'
import { fetchPart } from './sim/part.ts'
import { Puzzles, type PuzzlesOptions } from './view/puzzles/puzzles.ts'

export async function mountPuzzles(
  root: HTMLElement,
  options: PuzzlesOptions,
): Promise<() => void> {
  await fetchPart(Puzzles.first.part)
  const puzzles = new Puzzles(options)
  root.replaceChildren(puzzles.element)
  return () => {
    puzzles.dispose()
    root.replaceChildren()
  }
}
