import { HistoryPage } from './history-page.ts'

/** The combined space to the left and right of the operation bars. */
const HORIZONTAL_MARGIN_PX = 122

const container = document.getElementById('history') as HTMLElement
const picture = JSON.parse(document.getElementById('picture')?.textContent ?? '')
new HistoryPage(picture, container.clientWidth - HORIZONTAL_MARGIN_PX).mount(container)
document.body.dataset.ready = 'true'
