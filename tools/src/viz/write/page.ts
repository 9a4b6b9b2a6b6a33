import { createHash, randomUUID } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import Handlebars from 'handlebars'
import { writeWhole } from '../../cli/whole.ts'
import type { Header } from '../shared/format.ts'
import { visible } from '../shared/text.ts'
import { type Assets, HISTORY, loadAssets, TIMELINE } from './assets.ts'
import type { Packer } from './chunks.ts'
import type { Run } from './run.ts'

/** A multiple of 3, so that base64 chunks have no padding and can be concatenated. */
const BASE64_PIECE = 3 * 256 * 1024

export interface PageOptions {
  readonly run: Run
  readonly file: string
  readonly packer: Packer
  /** The shared script and stylesheet, or null to inline them. */
  readonly shared: SharedAssets | null
  /** Relative URL of the index page, if there is one. */
  readonly indexHref: string | null
  /** Relative URL of the chapter that the test belongs to. */
  readonly chapterHref: string | null
}

/** Writes a run's page. @returns the header embedded in it. */
export async function writePage(options: PageOptions): Promise<Header> {
  const { run, file, packer } = options
  const { header, data: unpacked } = dataOf(run)
  const data = packer.pack(unpacked)
  const [before, after] = await renderShell(header, options)
  const pieces = async function* () {
    yield before
    yield* comment(await data)
    for (const chunk of run.raw.packed) yield* comment(await chunk)
    yield after
  }
  await writeWhole(file, pieces())
  return header
}

/** Makes a page listen at this URL for notifications of newer runs. */
export function withNews(page: string, address: string): string {
  return page
    .replace('content="default-src', `content="connect-src 'self'; default-src`)
    .replace('<body', `<body data-news="${address}"`)
}

/** Finishes a run and encodes it for the page's script. */
export function dataOf(run: Run): { readonly header: Header; readonly data: Buffer } {
  const { header, packed } = run.finish()
  return { header, data: withHeader(header, packed.parts) }
}

function withHeader(header: Header, parts: readonly Buffer[]): Buffer {
  const text = Buffer.from(JSON.stringify(header), 'utf8')
  const length = Buffer.alloc(4)
  length.writeUInt32LE(text.length)
  return Buffer.concat([length, text, ...parts])
}

/**
 * Wraps data in an HTML comment, which browsers parse faster than anything else. The
 * base64 encoding ensures that nothing from the log can be mistaken for markup.
 */
function* comment(bytes: Buffer): Generator<string> {
  yield '<!--'
  for (let start = 0; start < bytes.length; start += BASE64_PIECE) {
    yield bytes.toString('base64', start, Math.min(start + BASE64_PIECE, bytes.length))
  }
  yield '-->'
}

/** Renders the HTML that goes before and after the data. */
async function renderShell(
  header: Header,
  { indexHref, chapterHref, shared }: PageOptions,
): Promise<[string, string]> {
  const mark = `data ${randomUUID()}`
  const fields = {
    title: visible(header.test),
    status: header.status,
    verdict:
      header.status !== 'fail' && header.analysis?.violations.length
        ? 'violation'
        : header.status,
    mark,
    indexHref,
    chapterHref,
  }
  const html = shared
    ? await renderWith(shared, 'timeline', fields)
    : await render('timeline', fields)
  const [before = '', after = ''] = html.split(mark)
  return [before, after]
}

const templates = new Map<string, Handlebars.TemplateDelegate>()

/** Renders a template with its script and stylesheet inlined, and a CSP for them. */
export async function render(
  name: 'timeline' | 'index' | 'history',
  fields: object,
): Promise<string> {
  const assets = await loadAssets(name === 'history' ? HISTORY : TIMELINE)
  return renderWith({ ...assets, policy: policyFor(digestsOf(assets)) }, name, fields)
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
export async function writeSharedAssets(folder: string): Promise<SharedAssets> {
  const { script, style } = await loadAssets(TIMELINE)
  // Use content hashes, since the directory may hold pages from another version.
  const scriptHref = `timeline-${nameOf(script)}.js`
  const styleHref = `timeline-${nameOf(style)}.css`
  await writeWhole(join(folder, scriptHref), [script])
  await writeWhole(join(folder, styleHref), [style])
  // A file: page has an opaque origin, so in some browsers 'self' matches no file.
  const beside = "'self' file:"
  return { scriptHref, styleHref, policy: policyFor({ script: beside, style: beside }) }
}

function nameOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 12)
}

/** The CSP hashes that allow exactly this script and stylesheet. */
export function digestsOf({ script, style }: Assets): Assets {
  return { script: digestOf(script), style: digestOf(style) }
}

function digestOf(text: string): string {
  return `'sha256-${createHash('sha256').update(text).digest('base64')}'`
}

/** Allows only the page's own scripts and styles, and nothing from other hosts. */
function policyFor({ script, style }: Assets): string {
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
