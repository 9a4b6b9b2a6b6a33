/** Typed loosely, because the site and the tests use different versions of Vite. */
export function mistakes(): { name: string; enforce: 'pre' }
