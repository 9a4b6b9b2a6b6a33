// Released names under `tools/explore`; see docs/compatibility.md.

export {
  /** @deprecated */
  type DirectoryScenario as FolderStory,
  /** @deprecated */
  type DirectoryStep as FolderStep,
  /** @deprecated */
  generateDirectoryScenario as drawFolderStory,
  /** @deprecated */
  type OpenDirectory as OpenFolder,
  /** @deprecated */
  runDirectoryScenario as runFolderStory,
} from '../src/explore/directory-scenario.ts'
