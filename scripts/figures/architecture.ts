/** The architecture diagram of the tools. */
import type { Figure } from './render.ts'
import { box, label, straightArrow } from './shapes.ts'

export const ARCHITECTURE_FIGURES: readonly Figure[] = [
  {
    name: 'areas',
    height: 376,
    title: 'The nine areas of the tools: each may import those that its arrows lead to',
    draw: areas,
  },
]

const AREA_HEIGHT = 54
const ROW_HEIGHT = 94

function areas(): string[] {
  /** A box in one of four rows, with an arrow to the row below. `sim` has two. */
  const area = (row: number, x: number, width: number, name: string, job: string) => {
    const [y, middle] = [20 + row * ROW_HEIGHT, x + width / 2]
    return [
      box(x, y, width, AREA_HEIGHT, 'box'),
      label(middle, y + 23, name, 'code strong'),
      label(middle, y + 42, job, 'small'),
      row < 3 && name !== 'sim'
        ? straightArrow(middle, y + AREA_HEIGHT, middle, y + ROW_HEIGHT)
        : '',
    ]
  }
  return [
    ...area(0, 24, 156, 'course', 'a student’s commands'),
    ...area(0, 196, 156, 'live', 'real processes'),
    ...area(0, 368, 156, 'library', 'the npm package'),
    ...area(1, 24, 500, 'sim', 'runs a part in virtual time, and searches for bugs'),
    ...area(1, 540, 156, 'repo', 'maintenance'),
    ...area(2, 24, 156, 'linearizability', 'checks a history'),
    ...area(2, 196, 156, 'log-readers', 'any log into events'),
    ...area(2, 392, 304, 'visualizer', 'events into a timeline'),
    straightArrow(392, 235, 352, 235),
    straightArrow(102, 168, 102, 208),
    straightArrow(446, 168, 446, 208),
    ...area(
      3,
      24,
      672,
      'base',
      'the terminal, the log format, parsers and the parts’ files',
    ),
  ]
}
