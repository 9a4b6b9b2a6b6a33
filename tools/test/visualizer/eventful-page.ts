import { type DecodedPage, pageOf } from './logs.ts'
import { eventfulLog } from './real-logs.ts'

let page: Promise<DecodedPage> | undefined

/** The page of `eventfulLog`. Tests only read it, so they share one. */
export function eventfulPage(): Promise<DecodedPage> {
  page ??= pageOf(eventfulLog())
  return page
}
