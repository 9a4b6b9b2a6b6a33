import type { Reporter, TestModule } from 'vitest/node'

const MAX_LISTED = 10

/** Lists the slowest test files, so that a new slow one gets noticed right away. */
export default class SlowestFilesReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    if (modules.length <= MAX_LISTED) return
    const files = modules
      .map((module) => ({ name: displayName(module), seconds: durationSeconds(module) }))
      .sort((a, b) => b.seconds - a.seconds)
    const total = files.reduce((sum, { seconds }) => sum + seconds, 0)
    console.log(`\nSlowest files (${total.toFixed(0)} s for all files):`)
    for (const { name, seconds } of files.slice(0, MAX_LISTED)) {
      console.log(`${seconds.toFixed(1).padStart(7)} s  ${name}`)
    }
  }
}

function displayName({ project, relativeModuleId }: TestModule): string {
  return `${project.name}/${relativeModuleId}`
}

function durationSeconds(module: TestModule): number {
  const { collectDuration, duration } = module.diagnostic()
  return (collectDuration + duration) / 1_000
}
