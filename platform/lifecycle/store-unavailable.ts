/** Codes of transient errors: broken connections, and a database that is starting, read-only or out of connections. */
const TRANSIENT_CODES = /^(ECONN|EPIPE|ETIMEDOUT|ENOTFOUND|57P0|53300|08|25006)/;
/** Transient errors that have only a message, such as all Redis errors. */
const TRANSIENT_MESSAGES =
  /timeout|timed out|Connection (terminated|is closed)|Stream isn't writeable|max retries per request|^(LOADING|READONLY|CLUSTERDOWN) /i;

export function isStoreUnavailable(error: Error & { readonly code?: string }): boolean {
  return TRANSIENT_CODES.test(error.code ?? '') || TRANSIENT_MESSAGES.test(error.message);
}
