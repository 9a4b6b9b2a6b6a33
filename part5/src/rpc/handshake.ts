/**
 * A time limit for new gRPC connections. grpc-js has no option for it, and pings only
 * after the handshake, so it would wait forever for a peer that vanished during one.
 */
import { Socket } from 'node:net'
import type { ChannelCredentials } from '@grpc/grpc-js'

/**
 * A channel's credentials are the only place where grpc-js exposes its sockets. That hook
 * is private, so if a later version changes it, we connect without a time limit.
 */
export function limitHandshakes(credentials: ChannelCredentials, ms: number): void {
  const createConnector = credentials._createSecureConnector
  if (!createConnector) return
  credentials._createSecureConnector = (...args) => {
    const connector = createConnector.apply(credentials, args)
    const connect = connector?.connect
    if (!connect) return connector
    connector.connect = async (socket, ...rest) => {
      if (!(socket instanceof Socket)) return connect.call(connector, socket, ...rest)
      let isSilent = () => true
      setTimeout(() => {
        if (isSilent()) socket.destroy(new Error('the handshake timed out'))
      }, ms).unref()
      socket.on('error', () => {})
      const result = await connect.call(connector, socket, ...rest)
      isSilent = () => result?.socket?.bytesRead === 0
      return result
    }
    return connector
  }
}
