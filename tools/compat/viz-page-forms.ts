// Names under `tools/viz/page` that take the arguments of both 294ba7f7 and c0376171.

import * as findings from '../src/viz/page/findings.ts'
import * as help from '../src/viz/page/help.ts'
import * as memberIds from '../src/viz/page/member-ids.ts'
import type { Timeline } from '../src/viz/page/timeline.ts'
import type { Analysis } from '../src/viz/shared/analysis.ts'
import type { Lane, TimelineHeader } from '../src/viz/shared/page-format.ts'
import { MemberHashes } from '../src/viz/write/member-hashes.ts'

export { coverage, definitionLine, findingsList } from '../src/viz/page/findings.ts'

type Select = (row: number) => void

export function violationBox(
  ...args:
    | [Pick<Analysis, 'violations' | 'omitted'>, Select]
    | [Timeline, Analysis, Select]
): HTMLElement | null {
  if (args.length === 3) return findings.violationBox(...args)
  // A caller of this form shows the warnings with `warningBox`.
  return findings.violationBox(null, { ...args[0], warnings: [] }, args[1])
}

export function warningBox(
  ...args: [Analysis, Select] | [Timeline, Analysis, Select]
): HTMLElement | null {
  if (args.length === 3) return findings.warningBox(...args)
  return findings.warningBox(null, ...args)
}

export function renderLegend(
  chapter: string | null,
  header:
    | Pick<TimelineHeader, 'lanes' | 'methods' | 'outsiders'>
    | Pick<TimelineHeader, 'methods' | 'operations' | 'outsiders'>,
): HTMLElement {
  if ('operations' in header) return help.renderLegend(chapter, header)
  const hasClients = header.lanes.some(({ kind, id }) => kind === 'client' && id !== -1)
  return help.renderLegend(chapter, { ...header, operations: [] }, hasClients)
}

export class MemberIds extends memberIds.MemberIds {
  /** @param servers their lanes, or the messages of their role changes by name. */
  constructor(servers: ReadonlyMap<string, readonly string[]> | readonly Lane[]) {
    super('get' in servers ? toLanes(servers) : servers)
  }
}

function toLanes(roleChanges: ReadonlyMap<string, readonly string[]>): Lane[] {
  const hashes = new MemberHashes()
  for (const [id, messages] of [...roleChanges.values()].entries())
    for (const message of messages) hashes.addRoleChange(id, message)
  return [...roleChanges.keys()].map((label, id) => {
    const hash = hashes.hashOf(id)
    return { kind: 'server', id, label, ...(hash && { hash }) }
  })
}
