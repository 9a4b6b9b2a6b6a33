// Released names under `tools/parts`; see docs/compatibility.md.

export {
  /** @deprecated */
  bugReferenceUrls as sourcesOf,
} from '../src/parts/bug-references.ts'
export {
  /** @deprecated */
  fixTestImports as leadBack,
  fixTestImports,
  /** @deprecated */
  rewriteImportsForCopy as withImportsFor,
  rewriteImportsForCopy,
  sourceInCopy,
} from '../src/parts/copy.ts'
export {
  findSource,
  /** @deprecated */
  listFilesRecursively as filesBelow,
  listFilesRecursively,
} from '../src/parts/files.ts'
export {
  /** @deprecated */
  applyBug as textWith,
  /** @deprecated */
  compileWithBug as compileMistake,
  /** @deprecated */
  findGalleryBug as findMistake,
  type Gallery,
  /** @deprecated */
  type GalleryBug as Mistake,
  /** @deprecated */
  portBugToPart as mistakeIn,
  readGallery,
} from '../src/parts/gallery-bugs.ts'
