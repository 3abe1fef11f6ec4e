/**
 * Built-in device of the end-to-end health probe. Its readings pass through ingest, detection and the broadcasters, but
 * notify nobody. Users cannot register this id.
 */
export const PROBE_DEVICE_ID = 'telltale:prover';
export const PROBE_KEY_ID = '1';
export const PROBE_METRIC = 'proof';
export const PROBE_UNIT = 'count';

/** Broadcaster route that reports whether a probe has arrived, identified by its envelope's nonce. */
export const probeStatusPath = (nonce: string): string => `/v1/proofs/${nonce}`;
