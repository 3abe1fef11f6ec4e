import { once } from 'node:events';
import { join } from 'node:path';
import { WebSocket } from 'ws';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { openDatabase } from '../../../testbed/stack/clients.ts';
import { startPostgresServer } from '../../../testbed/stack/postgres-server.ts';
import { startProgram } from '../../../testbed/stack/program.ts';
import { startRedisServer } from '../../../testbed/stack/redis-server.ts';
import { queryNumber } from '../query-number.ts';
import { waitForOutput } from './peer-programs.ts';
import type { Side, SideContext } from './side.ts';
import { overSignedHttp, writePublicKeys } from './signed-requests.ts';

/** The bare server, on a Redis and a PostgreSQL that sync as Telltale's do. */
export async function startBareServer(context: SideContext): Promise<Side> {
  const { parts, onAlert } = context;
  const { folder, supervision } = parts;
  const postgres = parts.use(await startPostgresServer({ durable: true }, supervision));
  const redis = parts.use(await startRedisServer(join(folder, 'redis'), { fsync: 'always' }, supervision));
  const port = await findFreePort();
  const settings = {
    PORT: String(port),
    KEYS_PATH: await writePublicKeys(context),
    REDIS_URL: redis.url,
    DATABASE_URL: postgres.url('postgres'),
  };
  const server = parts.use(
    await startProgram('measure/bench/peers/bare-server.js', [], {
      ...supervision,
      settings,
      untilReady: (running) => waitForOutput({ running }, /^listening$/m),
    }),
  );
  const subscriber = new WebSocket(`ws://127.0.0.1:${port}`);
  parts.use({ [Symbol.asyncDispose]: () => Promise.resolve(subscriber.terminate()) });
  subscriber.on('message', (device: Buffer) => onAlert(device.toString()));
  await once(subscriber, 'open');
  const database = parts.use(openDatabase(settings.DATABASE_URL));
  return {
    ...overSignedHttp(port),
    pids: [server.pid, redis.pid, postgres.pid],
    postgresPids: [postgres.pid],
    countStored: () => queryNumber(database, 'SELECT count(*) FROM readings'),
    compact: async () => ({
      readings: await queryNumber(database, `SELECT pg_total_relation_size('readings')`),
      rollups: 0,
    }),
  };
}
