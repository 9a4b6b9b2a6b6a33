/** Name resolution for tests, since a machine's own names may have only one address. */
import dns from 'node:dns/promises'
import { syncBuiltinESMExports } from 'node:module'
import { onTestFinished, vi } from 'vitest'

/** Until the test ends, a name that a server listens under has these addresses. */
export function resolveNamesTo(addresses: readonly string[]): void {
  const found = addresses.map((address) => ({ address, family: 4 }))
  const lookup = vi.spyOn(dns, 'lookup').mockResolvedValue(found as never)
  syncBuiltinESMExports()
  onTestFinished(() => {
    lookup.mockRestore()
    syncBuiltinESMExports()
  })
}
