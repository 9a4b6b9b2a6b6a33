import { HistoryPage } from './history.ts'

/** The combined space to the left and right of the operation bars. */
const AROUND_FIELD = 122

const history = document.getElementById('history') as HTMLElement
const picture = JSON.parse(document.getElementById('picture')?.textContent ?? '')
new HistoryPage(picture, history.clientWidth - AROUND_FIELD).mount(history)
document.body.dataset.ready = 'true'
