/**
 * A time limit for new gRPC connections. grpc-js has no option for it, and pings only
 * after the handshake, so it would wait forever for a peer that vanished during one.
 */
import type { Socket } from 'node:net'
import type { ChannelCredentials } from '@grpc/grpc-js'

/** A channel's credentials are the only place where grpc-js exposes its sockets. */
export function limitHandshakes(credentials: ChannelCredentials, ms: number): void {
  const createConnector = credentials._createSecureConnector
  credentials._createSecureConnector = (...args) => {
    const connector = createConnector.apply(credentials, args)
    const { connect } = connector
    connector.connect = async (socket) => {
      let secured: Socket | undefined
      setTimeout(() => {
        if (!secured?.bytesRead) socket.destroy(new Error('the handshake timed out'))
      }, ms).unref()
      const result = await connect.call(
        connector,
        socket.on('error', () => {}),
      )
      secured = result.socket
      return result
    }
    return connector
  }
}
