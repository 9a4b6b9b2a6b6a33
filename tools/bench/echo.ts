/**
 * A child process for measuring loopback round trips. It reads messages with a 4-byte
 * length prefix and sends a short reply to each.
 */
import { createServer } from 'node:net'

const REPLY = Buffer.alloc(16)

const server = createServer((socket) => {
  socket.setNoDelay()
  let remainingBytes = 0
  socket.on('data', (bytes) => {
    // The sender waits for each reply, so a message never starts mid-chunk.
    remainingBytes =
      remainingBytes === 0
        ? bytes.readUInt32BE() + 4 - bytes.length
        : remainingBytes - bytes.length
    if (remainingBytes === 0) socket.write(REPLY)
  })
})
server.listen(0, '127.0.0.1', () => process.send?.(server.address()))
process.on('disconnect', () => process.exit())
