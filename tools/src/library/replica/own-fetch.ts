/**
 * Node's `fetch` and the undici package share a global dispatcher, which the first of them
 * to load supplies. Node 20's `fetch` breaks on ours, so import this file before undici.
 */

// This makes Node load its `fetch`. A bundler may drop a mere read of the global.
globalThis.Response?.error()
