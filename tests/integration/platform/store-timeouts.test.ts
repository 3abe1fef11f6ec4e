import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { test, type TestContext } from 'node:test';
import { Redis } from 'ioredis';
import { explainFailure } from '../../../cli/explain-failure.ts';
import { runMain } from '../../../platform/lifecycle/run-main.ts';
import { toLoggableError } from '../../../platform/log/loggable-error.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { closePostgresPool, openPostgresPool } from '../../../platform/postgres/open-postgres.ts';

/** Accepts connections and never answers, like a frozen or overloaded server. */
async function listenSilently(context: TestContext): Promise<number> {
  const server = createServer((socket) => socket.on('error', () => undefined).resume()).listen(0, '127.0.0.1');
  context.after(() => server.close());
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

/** What a start, a service's log and a command say about a failure. */
async function assertExplained(context: TestContext, failing: Promise<unknown>, cause: string): Promise<void> {
  const error = await failing.then(
    () => assert.fail('the server answered'),
    (reason: unknown) => reason,
  );
  assert.ok(error instanceof Error);
  const write = context.mock.method(process.stderr, 'write', () => true);
  await runMain(() => Promise.reject(error));
  write.mock.restore();
  assert.equal(process.exitCode, 1);
  process.exitCode = 0;
  const advice = 'check that it is running and that its machine is not overloaded, then try again';
  assert.deepEqual(write.mock.calls[0]?.arguments, [`Stopped because ${cause}: ${advice}.\n`]);
  assert.ok(toLoggableError(error).message.startsWith(cause));
  assert.equal(explainFailure(error), `${cause}: ${advice}`);
}

test('a timeout says that it waited for the database', async (context) => {
  const url = `postgres://telltale@127.0.0.1:${await listenSilently(context)}/telltale`;
  const options = { url, name: 'test', maxConnections: 1, connectTimeoutMs: 50 };
  const pool = openPostgresPool(options, createLogger('start', 'silent'));
  context.after(() => closePostgresPool(pool));
  await assertExplained(context, pool.query('SELECT'), 'the database did not accept a connection in time');
});

test('a timeout says that it waited for Redis', async (context) => {
  const redis = new Redis({ host: '127.0.0.1', port: await listenSilently(context), commandTimeout: 50 });
  redis.on('error', () => undefined);
  context.after(() => redis.disconnect());
  await assertExplained(context, redis.ping(), 'Redis did not answer a command in time');
});
