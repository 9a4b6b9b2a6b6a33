/**
 * In a compiled part, the source map follows this. Node ignores such a comment, so the
 * map costs nothing until a server throws.
 */
export const SOURCE_MAP_MARKER = '\n// source map: '
