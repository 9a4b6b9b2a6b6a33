import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { onTestFinished } from 'vitest'

/** Responds to every request with `status`, or drops the connection if it's null. */
export async function startFakeServer(
  status: number | null,
  text = '{"error":"some reason"}',
): Promise<string> {
  const server: Server = createServer((incoming, outgoing) => {
    incoming.resume()
    if (incoming.url === '/sessions') outgoing.writeHead(201).end('{"client":1}')
    else if (status === null) incoming.socket.destroy()
    else outgoing.writeHead(status).end(text)
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => {
    server.close()
  })
  return `127.0.0.1:${(server.address() as AddressInfo).port}`
}
