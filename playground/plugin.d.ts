/** Typed loosely, because the site and the tests use different versions of Vite. */
export function mistakes(readSource?: (path: string) => string): {
  name: string
  enforce: 'pre'
}
