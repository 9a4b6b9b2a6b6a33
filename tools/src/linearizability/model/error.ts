/** A file or one of its events is not a valid history. */
export class HistoryError extends Error {}
