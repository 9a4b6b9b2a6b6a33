/**
 * devalue writes a typed array's whole buffer, which may be Node's pool of unrelated
 * memory. This gives it a substitute buffer, with only the bytes that some view shows.
 */

/** Stands for any typed array. */
type View = Uint8Array

/** Where a view's bytes are in its substitute buffer. */
export interface Placement {
  readonly buffer: ArrayBuffer
  readonly byteOffset: number
}

/**
 * Views that share a buffer get the same substitute, and overlap as before. A buffer needs
 * none if all its bytes are shown, as they are when it is itself in the value.
 *
 * @param objects all the objects in a value.
 * @param hidden what to do with the bytes that no view shows.
 */
export function placeViews(
  objects: ReadonlySet<object>,
  hidden: 'zero' | 'trim',
): Map<object, Placement> {
  const placements = new Map<object, Placement>()
  for (const [original, views] of viewsByBuffer(objects)) {
    const isAllShown = views.some((view) => view.byteLength === original.byteLength)
    // devalue can't write a SharedArrayBuffer.
    if (isAllShown && original instanceof ArrayBuffer) continue
    const offsets = hidden === 'trim' ? pack(views) : null
    const buffer = new ArrayBuffer(offsets ? offsets.size : original.byteLength)
    const bytes = new Uint8Array(buffer)
    for (const view of views) {
      const byteOffset = offsets?.byView.get(view) ?? view.byteOffset
      bytes.set(new Uint8Array(original, view.byteOffset, view.byteLength), byteOffset)
      placements.set(view, { buffer, byteOffset })
    }
  }
  return placements
}

function viewsByBuffer(objects: ReadonlySet<object>): Map<ArrayBufferLike, View[]> {
  const groups = new Map<ArrayBufferLike, View[]>()
  for (const object of objects) {
    if (!ArrayBuffer.isView(object) || objects.has(object.buffer)) continue
    const group = groups.get(object.buffer) ?? []
    group.push(object as View)
    groups.set(object.buffer, group)
  }
  return groups
}

/** Closes the gaps between the views of one buffer, as far as alignment allows. */
function pack(views: readonly View[]): { byView: Map<View, number>; size: number } {
  const alignment = views.reduce((max, view) => Math.max(max, view.BYTES_PER_ELEMENT), 1)
  const byView = new Map<View, number>()
  let end = 0
  let removed = 0
  for (const view of views.toSorted((a, b) => a.byteOffset - b.byteOffset)) {
    const gap = view.byteOffset - end
    if (gap > 0) removed += gap - (gap % alignment)
    byView.set(view, view.byteOffset - removed)
    end = Math.max(end, view.byteOffset + view.byteLength)
  }
  return { byView, size: end - removed }
}
