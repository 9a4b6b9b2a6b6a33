const LEADING_HASH = /^[0-9a-f]{12,}(?= )/

/** Shows member names in place of the hashes that some servers go by in their messages. */
export class MemberIds {
  private readonly idByName = new Map<string, string>()

  /**
   * A hash is a server's ID if all its role changes start with it, and nobody else's do.
   *
   * @param roleChanges messages by server name.
   */
  constructor(roleChanges: ReadonlyMap<string, readonly string[]>) {
    const claims = [...roleChanges].map(([name, messages]) => ({
      name,
      ids: new Set(messages.map((message) => LEADING_HASH.exec(message)?.[0])),
    }))
    for (const { name, ids } of claims) {
      const [id] = ids
      if (id === undefined || ids.size > 1) continue
      const isShared = claims.some((other) => other.name !== name && other.ids.has(id))
      if (!isShared) this.idByName.set(name, id)
    }
  }

  /** Also drops the author's ID from the start, since the row already names the author. */
  toNames(message: string, author: string): string {
    const authorId = this.idByName.get(author)
    let text =
      authorId && message.startsWith(`${authorId} `)
        ? message.slice(authorId.length + 1)
        : message
    for (const [name, id] of this.idByName) text = text.replaceAll(id, () => name)
    return text
  }

  /** Translates a search for displayed text back into the words of the log. */
  toIds(query: string): string {
    return query.replace(/[\w.-]+/g, (word) => this.idByName.get(word) ?? word)
  }
}
