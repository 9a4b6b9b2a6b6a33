/**
 * `npm run figures` draws the chapters' figures into docs/public/figures/*.svg.
 *
 * Each SVG is self-contained and works on both light and dark pages. Coordinates are in
 * SVG units, and every figure is 720 wide.
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ARCHITECTURE_FIGURES } from './figures/architecture.ts'
import { BENCHMARK_FIGURES } from './figures/benchmarks.ts'
import { CLIENT_FIGURES } from './figures/clients.ts'
import { ELECTION_FIGURES } from './figures/elections.ts'
import { MEMBERSHIP_FIGURES } from './figures/membership.ts'
import { PERSISTENCE_FIGURES } from './figures/persistence.ts'
import { renderFigure } from './figures/render.ts'
import { REPLICATION_FIGURES } from './figures/replication.ts'

const FIGURES = [
  ...ELECTION_FIGURES,
  ...REPLICATION_FIGURES,
  ...PERSISTENCE_FIGURES,
  ...CLIENT_FIGURES,
  ...MEMBERSHIP_FIGURES,
  ...ARCHITECTURE_FIGURES,
  ...BENCHMARK_FIGURES,
]

const folder = join(import.meta.dirname, '../docs/public/figures')
mkdirSync(folder, { recursive: true })
for (const figure of FIGURES) {
  writeFileSync(join(folder, `${figure.name}.svg`), renderFigure(figure))
}
