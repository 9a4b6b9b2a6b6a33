/** The architecture diagram of the tools. */
import type { Figure } from './render.ts'
import { box, label } from './shapes.ts'

export const ARCHITECTURE_FIGURES: readonly Figure[] = [
  {
    name: 'rooms',
    height: 490,
    title: 'The modules of the tools: each depends only on those below it',
    draw: moduleLayers,
  },
]

/** The modules in layers. Each may import from lower layers only. */
function moduleLayers(): string[] {
  const moduleBox = (
    x: number,
    y: number,
    width: number,
    name: string,
    purpose: string,
  ) => [
    box(x, y, width, 54, 'box'),
    label(x + width / 2, y + 23, name, 'code strong'),
    label(x + width / 2, y + 42, purpose, 'small'),
  ]
  return [
    ...moduleBox(24, 20, 288, 'grade exercise', 'exercises and their grader'),
    ...moduleBox(328, 20, 200, 'simulate replica', 'your own state machine'),
    ...moduleBox(24, 86, 136, 'dotest', 'test and timeline'),
    ...moduleBox(176, 86, 136, 'gallery puzzle', 'known bugs'),
    ...moduleBox(328, 86, 200, 'checks diff mutants', 'checks on the parts'),
    ...moduleBox(24, 152, 76, 'harness', 'scenarios'),
    ...moduleBox(108, 152, 176, 'explore model-check', 'seeds, every interleaving'),
    ...moduleBox(292, 152, 104, 'playground', 'in a browser'),
    ...moduleBox(404, 152, 124, 'cluster chaos', 'real processes'),
    ...moduleBox(24, 218, 260, 'diagnose', 'slips in a learner’s code'),
    box(24, 284, 352, 54, 'leader'),
    label(200, 307, 'simulator', 'code strong'),
    label(200, 326, 'time, network, machines, disks, faults, invariants', 'small'),
    ...moduleBox(392, 284, 136, 'viz', 'the timeline'),
    box(24, 350, 504, 54, 'follower'),
    label(276, 373, 'testlog', 'code strong'),
    label(276, 392, 'the event format that runs write and tools read', 'small'),
    ...moduleBox(
      24,
      416,
      504,
      'cli source markdown parts histories browser',
      'shared utilities',
    ),
    box(576, 86, 120, 252, 'candidate'),
    label(636, 146, 'partN', 'code strong'),
    label(636, 174, 'src', 'code'),
    label(636, 192, 'the lesson', 'small'),
    label(636, 224, 'test/lab.ts', 'code'),
    label(636, 242, 'adapts the part', 'small'),
    label(636, 258, 'to the simulator', 'small'),
  ]
}
