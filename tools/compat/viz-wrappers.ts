// Released names under `tools/viz/read`; see docs/compatibility.md.

import type { LogFormat } from '../src/viz/read/formats/format.ts'
import type { Fields } from '../src/viz/read/ndjson.ts'
import type { Layer } from '../src/viz/read/unwrap/layer.ts'
import { matchTestPrefix } from '../src/viz/read/unwrap/test-prefix.ts'
import { WRAPPERS } from '../src/viz/read/unwrap/wrappers.ts'

export * from '../src/viz/read/unwrap/embedded.ts'
export * from '../src/viz/read/unwrap/wrapper-time.ts'
export {
  /** @deprecated */
  parseWrapperTime as parseSyslogTime,
} from '../src/viz/read/unwrap/wrapper-time.ts'
export type { Prefix } from '../src/viz/read/unwrap/wrappers.ts'

/** @deprecated */
export const PREFIXES = WRAPPERS.filter(
  (wrapper) => 'pattern' in wrapper && wrapper.pattern instanceof RegExp,
)

/** @deprecated */
export function looksLikeFormat(
  format: LogFormat,
  text: string,
  fields: Fields | null,
): boolean {
  return format.recognizes(text, fields, {})
}

/** @deprecated */
export class EnvelopeOpener {
  private readonly state = {}

  open(record: Fields): Layer[] | null {
    for (const wrapper of WRAPPERS) {
      const layers = 'open' in wrapper && wrapper.open(record, this.state)
      if (layers) return [layers].flat()
    }
    return null
  }
}

/** @deprecated */
export class PrefixStripper {
  private readonly state = {}

  remove(line: string): string {
    return line.slice(matchTestPrefix(line, this.state)?.[0].length)
  }
}
