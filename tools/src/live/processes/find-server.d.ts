/** Finds the server program that runs the code in a part's or an exercise's folder. */
export function findServer(folder: string): {
  readonly entry: string
  /** The folder that has its `http/transport.ts`. */
  readonly sources: string
  /** Set if this folder must replace the part that `entry` imports. */
  readonly copy?: string
}
