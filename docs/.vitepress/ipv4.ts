import { type AddressInfo, createServer } from 'node:net'
import type { Plugin } from 'vitepress'

/**
 * `localhost` may resolve to ::1, but a dev container forwards 127.0.0.1. Setting Vite's
 * `host` would change the URL that it prints, and browsers store puzzle progress by origin.
 */
export function alsoListenOnIpv4(): Plugin {
  return {
    name: 'also-listen-on-ipv4',
    configureServer({ httpServer, config }) {
      httpServer?.once('listening', () => {
        const { address, port } = httpServer.address() as AddressInfo
        if (address !== '::1') return
        const ipv4 = createServer((socket) => httpServer.emit('connection', socket))
        ipv4.on('error', ({ message }) =>
          config.logger.warn(`The site is only available over IPv6: ${message}`),
        )
        ipv4.listen(port, '127.0.0.1')
        httpServer.once('close', () => ipv4.close())
      })
    },
  }
}
