/**
 * `npm run figures` draws the chapters' figures into docs/public/figures/*.svg.
 *
 * Each SVG is self-contained and works on both light and dark pages. Coordinates are in
 * SVG units.
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ARCHITECTURE_FIGURES } from './architecture.ts'
import { BENCHMARK_FIGURES } from './benchmarks.ts'
import { CLIENT_FIGURES } from './clients.ts'
import { ELECTION_FIGURES } from './elections.ts'
import { LEADERSHIP_FIGURES } from './leadership.ts'
import { MEMBERSHIP_FIGURES } from './membership.ts'
import { PERSISTENCE_FIGURES } from './persistence.ts'
import { PROBLEM_FIGURES } from './problems/figures.ts'
import { renderFigure } from './render.ts'
import { REPLICATION_FIGURES } from './replication.ts'

const FIGURES = [
  ...ELECTION_FIGURES,
  ...REPLICATION_FIGURES,
  ...PERSISTENCE_FIGURES,
  ...CLIENT_FIGURES,
  ...MEMBERSHIP_FIGURES,
  ...LEADERSHIP_FIGURES,
  ...PROBLEM_FIGURES.values(),
  ...ARCHITECTURE_FIGURES,
  ...BENCHMARK_FIGURES,
]

const folder = join(import.meta.dirname, '../../docs/public/figures')
mkdirSync(folder, { recursive: true })
for (const figure of FIGURES) {
  writeFileSync(join(folder, `${figure.name}.svg`), renderFigure(figure))
}
