/** The IDs of the modules that gallery-plugin.ts generates. */
const GENERATED_ID =
  /\0(changed-by|puzzle):|\?bug=|\/playground\/src\/(sim\/(gallery|puzzles)|own\/skeletons)\.ts$/

/**
 * Node loads the configs that import this file directly, so it can't be TypeScript. The
 * real plugin is loaded lazily, because every test run reads a config and few need it.
 */
export function mistakes(readSource) {
  let loaded
  const load = () => {
    loaded ??= loadPlugin(readSource)
    return loaded
  }
  return {
    name: 'gallery',
    enforce: 'pre',
    // These modules are generated from other files, so Vitest must not cache them.
    configureVitest(vitest) {
      vitest.experimental_defineCacheKeyGenerator(({ id }) =>
        GENERATED_ID.test(id) ? false : null,
      )
    },
    async resolveId(id, importer) {
      if (!GENERATED_ID.test(id) && !GENERATED_ID.test(importer)) return null
      const plugin = await load()
      return plugin.resolveId.call(this, id, importer)
    },
    async load(id) {
      if (!GENERATED_ID.test(id)) return null
      const plugin = await load()
      return plugin.load(id)
    },
  }
}

async function loadPlugin(readSource) {
  const { tsImport } = await import('tsx/esm/api')
  const { galleryPlugin } = await tsImport('./gallery-plugin.ts', import.meta.url)
  return galleryPlugin(readSource)
}
