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
    async configureVitest(vitest) {
      const plugin = await load()
      plugin.configureVitest(vitest)
    },
    async resolveId(...args) {
      const plugin = await load()
      return plugin.resolveId.apply(this, args)
    },
    async load(id) {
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
