import type { FastifyInstance } from 'fastify';

/** A constant stream of new connections delays a request for no longer than this. */
const MAX_HOLD_MS = 250;

/**
 * Holds requests back while connections are waiting to be accepted. libuv accepts one connection per turn of the event
 * loop, so with long turns the last of a few hundred simultaneous clients would wait for seconds.
 */
export function acceptConnectionsFirst(server: FastifyInstance): void {
  let held: (() => void)[] | undefined;
  let hasAccepted = false;

  const releaseWhenDrained = (untilMs: number): void => {
    if (hasAccepted && performance.now() < untilMs) {
      hasAccepted = false;
      setImmediate(releaseWhenDrained, untilMs);
      return;
    }
    const released = held ?? [];
    held = undefined;
    for (const proceed of released) proceed();
  };

  server.server.on('connection', () => {
    hasAccepted = true;
    if (held !== undefined) return;
    held = [];
    setImmediate(releaseWhenDrained, performance.now() + MAX_HOLD_MS);
  });
  server.addHook('onRequest', (_request, _reply, done) => {
    if (held === undefined) done();
    else held.push(done);
  });
}
