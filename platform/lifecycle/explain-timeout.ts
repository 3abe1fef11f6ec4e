const CONNECTING_TO_DATABASE = 'the database did not accept a connection in time';

/** The timeouts of `pg` and ioredis have no codes, and their messages do not say which server was silent. */
const TIMEOUTS: readonly (readonly [message: RegExp, explanation: string])[] = [
  [/^timeout expired$/, CONNECTING_TO_DATABASE],
  [/^Connection terminated due to connection timeout$/, CONNECTING_TO_DATABASE],
  [/^timeout exceeded when trying to connect$/, 'no connection to the database became free in time'],
  [/^Query read timeout$/, 'the database did not answer a query in time'],
  [/^(Command timed out$|Socket timeout\. Expecting data)/, 'Redis did not answer a command in time'],
];

/** Says what a timeout of PostgreSQL's or Redis's client waited for. Returns undefined for any other error. */
export function explainTimeout(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  return TIMEOUTS.find(([message]) => message.test(error.message))?.[1];
}

export const TIMEOUT_ADVICE = 'check that it is running and that its machine is not overloaded, then try again';
