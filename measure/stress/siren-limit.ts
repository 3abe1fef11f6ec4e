/** From the write of an earthquake to the siren's webhook. */
export const MAX_SIREN_MS = 250;
/** A run times one call, on cores that it shares with its load, and has taken 267 ms. Half a second fails it. */
export const SIREN_MARGIN = 1;
