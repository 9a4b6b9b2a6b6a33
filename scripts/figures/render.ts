/** Wraps a figure's shapes in a standalone SVG with light and dark styles. */

/** Roles and terms use the timeline's colors, so they look the same everywhere. */
const STYLE = `
  svg { color-scheme: light dark }
  .card { fill: #ffffff; stroke: #d5d9e0 }
  .box { fill: #f3f5f8; stroke: #8a93a3 }
  .none { fill: none; stroke: #8a93a3; stroke-dasharray: 4 3 }
  .wire { fill: none; stroke: #5b6474; stroke-width: 1.5 }
  .mark { fill: none; stroke: #c2410c; stroke-width: 2 }
  .tip { fill: #5b6474 }
  text { font: 14px system-ui, sans-serif; fill: #1d2430 }
  .small { font-size: 12px; fill: #4d5666 }
  .code { font-family: ui-monospace, monospace; font-size: 13px }
  .strong { font-weight: 600 }
  .note { fill: #b03a08; font-size: 12px }
  .t1 { fill: #f6e3a1; stroke: #94761a } .t2 { fill: #bfe5cb; stroke: #3a8055 }
  .t3 { fill: #f4c9b0; stroke: #ad6238 } .t4 { fill: #dccbec; stroke: #7d5aa6 }
  .follower { fill: #dfeaf8; stroke: #7d9dc2 } .candidate { fill: #f6d28a; stroke: #b06f00 }
  .leader { fill: #92d5b8; stroke: #0b6e4b }
  @media (prefers-color-scheme: dark) {
    .card { fill: #16191f; stroke: #343a46 }
    .box { fill: #232830; stroke: #77808f }
    .none { stroke: #77808f }
    .wire { stroke: #a5aebd } .tip { fill: #a5aebd }
    .mark { stroke: #fb923c }
    text { fill: #e8ebf0 } .small { fill: #b3bbc8 } .note { fill: #fdba74 }
    .t1 { fill: #5c4c12; stroke: #cbb04f } .t2 { fill: #1f5233; stroke: #6fbf8d }
    .t3 { fill: #663821; stroke: #d99a76 } .t4 { fill: #4a3466; stroke: #b095d6 }
    .follower { fill: #1f3654; stroke: #6d96c9 } .candidate { fill: #5d4512; stroke: #e5ab3b }
    .leader { fill: #14583e; stroke: #52c797 }
  }`

export interface Figure {
  readonly name: string
  /** 720 by default. */
  readonly width?: number
  readonly height: number
  /** Alt text for screen readers. */
  readonly title: string
  readonly draw: () => string[]
}

export function renderFigure({ width = 720, height, title, draw }: Figure): string {
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img" aria-label="${title}">`,
    `<title>${title}</title>`,
    `<style>${STYLE}\n</style>`,
    `<rect class="card" x="0.5" y="0.5" width="${width - 1}" height="${height - 1}" rx="8"/>`,
    ...draw(),
    '</svg>\n',
  ].join('\n')
}
