/** Finds signs that a submission would have done better outside the sandbox. */
import { readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { filesInSrc } from '../../../base/parts/imports.ts'
import { OWN_SERVER } from '../../exercise/upgrade/own-server.ts'
import type { Results } from './mark.ts'

/** The tests' own files are in a temporary folder, so a missing one is the code's fault. */
const DENIED =
  /\bE(ROFS|PERM|ACCES|NETUNREACH|AI_AGAIN)\b|\bENOENT\b[^']*'(?!\/tmp\/|[^']*raft-grade-)/
/** Code that catches the error, or misses a variable, fails with no sign of why. */
const OUTSIDE =
  /(?<=(from|import|require)[ (]*['"](node:)?)(fs|os|net|dgram|https?|child_process)(?=['"/])|\bprocess\.env\b|(?<![\w.])fetch(?=\()/g

/** @param untouched an exercise as we hand it out, whose storage code uses files too. */
export function sandboxDoubts(
  folder: string,
  untouched: string,
  run: Results,
): string[] {
  if (DENIED.test([...run.failures.values()].join()))
    return ['the sandbox denied this code a file or the network']
  const ours = usesIn(untouched)
  const added = usesIn(folder).find((use) => !ours.includes(use))
  return added && run.stages.length > 0 ? [`${added}, which the sandbox restricts`] : []
}

function usesIn(folder: string): string[] {
  // No graded test runs a learner's copy of the server program.
  const files = filesInSrc(folder).filter((file) => !file.startsWith(`${OWN_SERVER}/`))
  return files.flatMap((file) => {
    const names = readFileSync(join(folder, file), 'utf8').match(OUTSIDE) ?? []
    return names.map((name) => `${basename(file)} uses ${name}`)
  })
}
