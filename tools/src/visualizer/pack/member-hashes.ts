const LEADING_HASH = /^[0-9a-f]{12,}(?= )/
const SAMPLE_SIZE = 20

/**
 * Finds the hashes that some servers, such as etcd's, go by in their messages. A hash is
 * a server's ID if all its role changes start with it, and nobody else's do.
 */
export class MemberHashes {
  private readonly samples = new Map<number, (string | undefined)[]>()

  addRoleChange(server: number, message: string): void {
    const hashes = this.samples.get(server) ?? []
    if (hashes.length < SAMPLE_SIZE) hashes.push(LEADING_HASH.exec(message)?.[0])
    this.samples.set(server, hashes)
  }

  hashOf(server: number): string | undefined {
    const [hash, ...rest] = this.samples.get(server) ?? []
    const isShared = [...this.samples].some(
      ([other, hashes]) => other !== server && hashes.includes(hash),
    )
    return isShared || rest.some((each) => each !== hash) ? undefined : hash
  }
}
