/** Puts computed answers into the words that the page uses. */

export function list(items: readonly (string | number)[]): string {
  if (items.length < 2) return `${items[0] ?? 'none'}`
  return `${items.slice(0, -1).join(', ')} and ${items.at(-1)}`
}

export function servers(ids: readonly number[]): string {
  if (ids.length === 0) return 'nobody'
  return `${ids.length === 1 ? 'server' : 'servers'} ${list(ids)}`
}

export function yesOrNo(isTrue: boolean | undefined): string {
  return isTrue ? 'yes' : 'no'
}
