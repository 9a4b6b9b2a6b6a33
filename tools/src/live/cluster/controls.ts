/** Decides which of a server's controls can work, so that the page offers no others. */
import type { ServerView } from './page-data.ts'

/** Killing or restarting a server always works, and so do faults on its links. */
export function usableControls(server: ServerView, peers: readonly ServerView[]) {
  const { processState, status, isBlocked, standing } = server
  const responds = status !== null
  const isMember = standing === 'member'
  return {
    pauseOrResume: processState === 'running' || processState === 'paused',
    // A server isolates and reconnects itself, on request.
    isolateOrReconnect: responds,
    makeLeader: isMember && responds && !isBlocked && status.role !== 'Leader',
    // The leader does the removing, so this is also how to replace a dead server.
    remove: isMember && peers.some((peer) => peer.standing === 'member'),
  }
}
