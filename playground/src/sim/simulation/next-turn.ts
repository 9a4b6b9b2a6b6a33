/**
 * Waits for the microtask queue to drain. Browsers clamp timers to 4 ms, whereas a
 * MessageChannel message arrives right after the pending promises.
 */
export function nextTurn(): Promise<void> {
  return new Promise((resolve) => {
    const { port1, port2 } = new MessageChannel()
    port1.onmessage = () => {
      port1.close()
      resolve()
    }
    port2.postMessage(null)
  })
}
