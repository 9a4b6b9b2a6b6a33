import { createHash, randomUUID } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import Handlebars from 'handlebars'
import { writeFileAtomic } from '../../../base/cli/atomic-write.ts'
import { escapeControlChars } from '../../logs/shared/text.ts'
import { verdict } from '../../logs/shared/verdict.ts'
import type { TimelineHeader } from '../page-format.ts'
import { type Assets, HISTORY_PAGE, loadAssets, TIMELINE_PAGE } from './assets.ts'
import type { Compressor } from './chunks.ts'
import { writePageFile } from './page-file.ts'
import type { RunBuilder } from './run.ts'

/** A multiple of 3, so that base64 chunks have no padding and can be concatenated. */
const BASE64_CHUNK_BYTES = 3 * 256 * 1024

export interface PageOptions {
  readonly run: RunBuilder
  readonly file: string
  readonly isPrivate: boolean
  readonly packer: Compressor
  /** The shared script and stylesheet, or null to inline them. */
  readonly shared: SharedAssets | null
  /** Relative URL of the index page, if there is one. */
  readonly indexHref: string | null
  /** Relative URL of the chapter that the test belongs to. */
  readonly chapterHref: string | null
}

/** Writes a run's page. @returns the header embedded in it. */
export async function writePage(options: PageOptions): Promise<TimelineHeader> {
  const { run, file, packer } = options
  const { header, packed } = run.finish()
  const data = packer.pack(...withHeader(header, packed.parts))
  const [before, after] = await renderShell(header, options)
  const chunks = async function* () {
    yield before
    yield* base64Comment(await data)
    for (const chunk of run.raw.packed) yield* base64Comment(await chunk)
    yield after
  }
  await writePageFile(file, chunks(), options.isPrivate)
  return header
}

/** Makes a page listen at this URL for notifications of newer runs. */
export function withLiveReload(page: string, url: string): string {
  return page
    .replace('content="default-src', `content="connect-src 'self'; default-src`)
    .replace('<body', `<body data-news="${url}"`)
}

/** Finishes a run and encodes it for the page's script. */
export function encodeRun(run: RunBuilder): {
  readonly header: TimelineHeader
  readonly data: Buffer
} {
  const { header, packed } = run.finish()
  return { header, data: Buffer.concat(withHeader(header, packed.parts)) }
}

function withHeader(header: TimelineHeader, parts: readonly Buffer[]): Buffer[] {
  const text = Buffer.from(JSON.stringify(header), 'utf8')
  const length = Buffer.alloc(4)
  length.writeUInt32LE(text.length)
  return [length, text, ...parts]
}

/**
 * Wraps data in an HTML comment, which browsers parse faster than anything else. The
 * base64 encoding ensures that nothing from the log can be mistaken for markup.
 */
function* base64Comment(bytes: Buffer): Generator<string> {
  yield '<!--'
  for (let start = 0; start < bytes.length; start += BASE64_CHUNK_BYTES) {
    yield bytes.toString(
      'base64',
      start,
      Math.min(start + BASE64_CHUNK_BYTES, bytes.length),
    )
  }
  yield '-->'
}

/** Renders the HTML that goes before and after the data. */
async function renderShell(
  header: TimelineHeader,
  { indexHref, chapterHref, shared }: PageOptions,
): Promise<[string, string]> {
  const placeholder = `data ${randomUUID()}`
  const fields = {
    title: escapeControlChars(header.test),
    status: header.status,
    verdict: verdict(header.status, header.analysis),
    mark: placeholder,
    indexHref,
    chapterHref,
  }
  const html = shared
    ? await renderWith(shared, 'timeline', fields)
    : await render('timeline', fields)
  const [before = '', after = ''] = html.split(placeholder)
  return [before, after]
}

const templates = new Map<string, Handlebars.TemplateDelegate>()

/** Renders a template with its script and stylesheet inlined, and a CSP for them. */
export async function render(
  name: 'timeline' | 'index' | 'history',
  fields: object,
): Promise<string> {
  const assets = await loadAssets(name === 'history' ? HISTORY_PAGE : TIMELINE_PAGE)
  return renderWith(
    { ...assets, policy: contentSecurityPolicy(cspHashes(assets)) },
    name,
    fields,
  )
}

async function renderWith(
  assets: object,
  name: 'timeline' | 'index' | 'history',
  fields: object,
): Promise<string> {
  let template = templates.get(name)
  if (!template) {
    template = await loadTemplate(name)
    templates.set(name, template)
  }
  return template({ ...fields, ...assets })
}

export async function loadTemplate(name: string): Promise<Handlebars.TemplateDelegate> {
  const file = fileURLToPath(new URL(`../templates/${name}.hbs`, import.meta.url))
  return Handlebars.compile(await readFile(file, 'utf8'))
}

/** Links to a script and a stylesheet stored next to the page. */
export interface SharedAssets {
  readonly scriptHref: string
  readonly styleHref: string
  readonly policy: string
}

/** Writes the script and stylesheet to a directory, for many pages to share. */
export async function writeSharedAssets(directory: string): Promise<SharedAssets> {
  const { script, style } = await loadAssets(TIMELINE_PAGE)
  // Use content hashes, since the directory may hold pages from another version.
  const scriptHref = `timeline-${contentHash(script)}.js`
  const styleHref = `timeline-${contentHash(style)}.css`
  await writeFileAtomic(join(directory, scriptHref), [script])
  await writeFileAtomic(join(directory, styleHref), [style])
  // A file: page has an opaque origin, so in some browsers 'self' matches no file.
  const localFiles = "'self' file:"
  return {
    scriptHref,
    styleHref,
    policy: contentSecurityPolicy({ script: localFiles, style: localFiles }),
  }
}

function contentHash(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 12)
}

/** The CSP hashes that allow exactly this script and stylesheet. */
export function cspHashes({ script, style }: Assets): Assets {
  return { script: cspHash(script), style: cspHash(style) }
}

function cspHash(text: string): string {
  return `'sha256-${createHash('sha256').update(text).digest('base64')}'`
}

/** Allows only the page's own scripts and styles, and nothing from other hosts. */
function contentSecurityPolicy({ script, style }: Assets): string {
  return [
    "default-src 'none'",
    `script-src ${script}`,
    `style-src ${style}`,
    'img-src data:',
    'font-src data:',
    "base-uri 'none'",
    "form-action 'none'",
  ].join('; ')
}
