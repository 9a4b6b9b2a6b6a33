/**
 * `tools/http`: the server's HTTP layer, for a part's scenarios that run in real time. It
 * isn't in `tools/testing`, because a part that is copied out gets no `server` folder.
 */
export { Frontend } from '../server/src/http/frontend.ts'
export { HttpTransport } from '../server/src/http/transport.ts'
