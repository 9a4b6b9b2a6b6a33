/** Carries over the files that a student added. */
import { existsSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { copyRecursively } from '../../../base/cli/files/operations.ts'
import { readText } from '../../../base/cli/files/read-text.ts'
import {
  findSource,
  listFilesRecursively,
  listFolder,
} from '../../../base/parts/files.ts'
import { basePartName } from '../../../base/parts/find.ts'
import {
  filesInSrc,
  importedFiles,
  isScript,
  replaceImports,
  resolveImport,
  specifierFor,
} from '../../../base/parts/imports.ts'
import { fingerprintsOfFile } from '../given-code.ts'

interface Folders {
  readonly earlierFolder: string
  readonly earlierPartDir: string
  /** The new exercise. */
  readonly folder: string
}

export class OwnModules {
  private readonly folders: Folders
  private readonly oldFiles: readonly string[]
  private readonly newFiles: readonly string[]
  /** Each added file's new path, which differs only if the later part uses its name. */
  private readonly newPaths: ReadonlyMap<string, string>

  /** @param given the fingerprints of our code. */
  constructor(folders: Folders, given: ReadonlySet<string>) {
    const { earlierFolder, folder } = folders
    const newPathOf = (file: string): string =>
      existsSync(join(folder, file))
        ? file.replace(/(\.\w+)?$/, `-from-${basePartName(earlierFolder)}$&`)
        : file
    this.folders = folders
    this.oldFiles = filesInSrc(earlierFolder)
    this.newPaths = new Map(
      addedSources(folders, given).map((file) => [file, newPathOf(file)]),
    )
    this.newFiles = [...filesInSrc(folder), ...this.oldFiles, ...this.newPaths.values()]
  }

  /** Reads an old file, and rewrites the imports that would find another file from `to`. */
  read(from: string, to: string): string {
    const { earlierFolder, folder } = this.folders
    return replaceImports(readText(join(earlierFolder, from)), (specifier) => {
      const old =
        resolveImport(this.oldFiles, from, specifier) ??
        resolveImport(this.newFiles, from, specifier)
      const target = old && (this.newPaths.get(old) ?? findSource(folder, old))
      return target && target !== resolveImport(this.newFiles, to, specifier)
        ? specifierFor(to, target)
        : specifier
    })
  }

  /** Copies the missing files that a file of the new exercise imports, and their imports. */
  copyImportsOf(file: string, adapt: (text: string, file: string) => string): void {
    const { earlierFolder, folder } = this.folders
    for (const path of importedFiles(
      this.newFiles,
      file,
      readText(join(folder, file)),
    )) {
      const [oldPath = path] = [...this.newPaths].find(([, to]) => to === path) ?? []
      const target = join(folder, path)
      if (existsSync(target)) continue
      // Through a copied symlink, our edits would change the student's original.
      copyRecursively(join(earlierFolder, oldPath), target, { dereference: true })
      if (!isScript(path)) continue
      writeFileSync(target, adapt(this.read(oldPath, path), path))
      this.copyImportsOf(path, adapt)
    }
  }

  renamed(): [from: string, to: string][] {
    return [...this.newPaths].filter(([from, to]) => from !== to && this.isCarried(from))
  }

  leftBehind(): string[] {
    const { earlierFolder, earlierPartDir } = this.folders
    // By name, since the folder may be older than a move of our tests.
    const ours = new Set(filesOutsideSrc(earlierPartDir).map((file) => basename(file)))
    return [
      ...[...this.newPaths.keys()].filter((file) => !this.isCarried(file)),
      ...filesOutsideSrc(earlierFolder).filter((file) => !ours.has(basename(file))),
    ]
  }

  private isCarried(file: string): boolean {
    return existsSync(join(this.folders.folder, this.newPaths.get(file) ?? file))
  }
}

function addedSources(
  { earlierFolder, earlierPartDir }: Folders,
  given: ReadonlySet<string>,
): string[] {
  const ours = filesInSrc(earlierPartDir).flatMap((file) => [
    file,
    findSource(earlierFolder, file),
  ])
  const isFromOldRelease = (file: string): boolean => {
    if (!file.endsWith('.ts')) return false
    const fingerprints = fingerprintsOfFile(readText(join(earlierFolder, file)), file)
    return fingerprints.length > 0 && fingerprints.every((each) => given.has(each))
  }
  return filesInSrc(earlierFolder).filter(
    (file) => !ours.includes(file) && !isFromOldRelease(file),
  )
}

/** Lists the files in `test`, but only the names of other subfolders. */
function filesOutsideSrc(folder: string): string[] {
  return listFolder(folder)
    .filter((name) => !/^(\..*|src|node_modules)$/.test(name))
    .flatMap((name) =>
      name === 'test'
        ? listFilesRecursively(join(folder, name)).map((file) => `test/${file}`)
        : name,
    )
}
