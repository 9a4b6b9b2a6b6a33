import { referenceOnly } from 'tools/harness'
import { ConsensusModule } from '../../src/raft.ts'

/**
 * Older exercises had no `leaseLimitMs`, and their leases need equal election timeouts.
 * That must not cost their readers a grade, even after `becomeLeader` is carried over.
 */
export function predatesFixedPromise(): boolean {
  const becomeLeader = String(Reflect.get(ConsensusModule.prototype, 'becomeLeader'))
  let isOld = !becomeLeader.includes('leaseLimitMs')
  referenceOnly(() => {
    isOld = false
  })
  return isOld
}
