import type { ClusterView } from '../page-data.ts'
import { Dashboard } from './dashboard.ts'
import { LiveTimeline } from './live-timeline.ts'

const dashboardElement = document.getElementById('desk')
const app = document.getElementById('app')
if (dashboardElement && app) main(dashboardElement, app)

function main(dashboardRoot: HTMLElement, appRoot: HTMLElement): void {
  const liveTimeline = new LiveTimeline(appRoot)
  const dashboard = new Dashboard()
  dashboardRoot.replaceChildren(dashboard.element, liveTimeline.bar)
  const source = new EventSource('seen')
  source.onmessage = ({ data }) => {
    const state = JSON.parse(data) as ClusterView
    dashboard.show(state)
    liveTimeline.setEventCount(state.events)
    liveTimeline.bar.hidden = false
    document.body.dataset.ready = 'true'
  }
  // The command has exited or is restarting.
  source.onerror = () => {
    dashboard.showDisconnected()
    liveTimeline.bar.hidden = true
  }
}
