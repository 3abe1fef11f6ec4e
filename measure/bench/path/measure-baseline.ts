import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import pg from 'pg';
import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import { compiledProgramPath } from '../../../runtime/settings/compiled.ts';
import { withoutTelltaleSettings } from '../../../runtime/settings/environment.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { startProcess } from '../../../runtime/process/running-process.ts';
import { waitUntilReady } from '../../../runtime/process/wait-until-ready.ts';
import type { BenchContext } from '../bench.ts';
import { openBenchPostgres } from '../private-database.ts';
import { SensorLoad } from './sensor-load.ts';
import { MAX_NETWORKS, type PlacedSensor } from './sensor-networks.ts';
import { uncompressedPoint } from '../../../firmware-sim/fleet/manifest.ts';

/** Initial load, meant to saturate the baseline; doubled for as long as the baseline keeps up. */
const FIRST_NETWORKS = 24;
const WARM_UP_MS = 6000;
const MEASURED_MS = 12_000;
const READY_WITHIN_MS = 20_000;
const STOP_WITHIN_MS = 10_000;

/** Readings per second that the naive baseline server stores at saturation, with the same sensors. */
export async function measureNaiveBaseline(
  sensors: readonly PlacedSensor[],
  { folder, guard, stop, durable }: BenchContext,
): Promise<number> {
  await using cluster = await openBenchPostgres({ guard, durable });
  const databaseUrl = cluster.url('postgres');
  const database = new pg.Client({ connectionString: databaseUrl });
  await database.connect();
  await writeKeys(
    database,
    sensors.map(({ device }) => device),
  );
  const countStored = async (): Promise<number> =>
    Number((await database.query<{ rows: string }>('SELECT count(*)::text AS rows FROM readings')).rows[0]?.rows);
  const port = await findFreePort();
  const server = await startProcess(
    {
      name: 'obvious',
      command: process.execPath,
      args: [compiledProgramPath('measure/bench/path/obvious-server.js')],
      env: {
        ...withoutTelltaleSettings(process.env),
        NODE_ENV: 'production',
        DATABASE_URL: databaseUrl,
        PORT: String(port),
      },
      logPath: join(folder, 'obvious.log'),
    },
    guard,
  );
  const ended = new AbortController();
  const load = new SensorLoad(port, sensors);
  let running: Promise<void> | undefined;
  try {
    const isListening = async (): Promise<boolean> => (await fetch(`http://127.0.0.1:${port}/`)).status === 404;
    await waitUntilReady(server, isListening, READY_WITHIN_MS);
    running = load.run(ended.signal);
    for (let networks = FIRST_NETWORKS; ; networks *= 2) {
      load.networks = Math.min(networks, MAX_NETWORKS);
      await delay(WARM_UP_MS, undefined, { signal: stop });
      const [stored, beganMs] = [await countStored(), performance.now()];
      await delay(MEASURED_MS, undefined, { signal: stop });
      const perS = (((await countStored()) - stored) * 1000) / (performance.now() - beganMs);
      if (load.retried.size > 0) throw server.failure('rejected packs that the platform accepts');
      if (load.waiting > load.sensors || networks >= MAX_NETWORKS) return perS;
    }
  } finally {
    ended.abort();
    await running;
    await server.stop(STOP_WITHIN_MS);
    await database.end();
  }
}

async function writeKeys(database: pg.Client, devices: readonly FleetDevice[]): Promise<void> {
  await database.query('CREATE TABLE devices (id text PRIMARY KEY, public_key bytea NOT NULL)');
  await database.query('INSERT INTO devices SELECT * FROM unnest($1::text[], $2::bytea[])', [
    devices.map(({ id }) => id),
    devices.map(({ key }) => uncompressedPoint(key.private_key)),
  ]);
}
