import { setTimeout as delay } from 'node:timers/promises';
import type { Pool } from 'pg';
import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { waitUntilReady } from '../../../runtime/process/wait-until-ready.ts';
import type { BenchContext } from '../bench.ts';
import { SensorLoad } from './sensor-load.ts';
import { MAX_NETWORKS, type PlacedSensor } from './sensor-networks.ts';
import { uncompressedPoint } from '../../../firmware-sim/fleet/manifest.ts';
import { openDatabase } from '../../../testbed/stack/clients.ts';
import { startPostgresServer } from '../../../testbed/stack/postgres-server.ts';
import { startProgram } from '../../../testbed/stack/program.ts';

/** Initial load, meant to saturate the baseline; doubled for as long as the baseline keeps up. */
const FIRST_NETWORKS = 24;
const WARM_UP_MS = 6000;
const MEASURED_MS = 12_000;
const READY_WITHIN_MS = 20_000;

/** Readings per second that the naive baseline server stores at saturation, with the same sensors. */
export async function measureNaiveBaseline(
  sensors: readonly PlacedSensor[],
  { guard, stop, durable }: BenchContext,
): Promise<number> {
  await using cluster = await startPostgresServer({ durable }, { guard });
  const databaseUrl = cluster.url('postgres');
  await using database = openDatabase(databaseUrl);
  await writeKeys(
    database,
    sensors.map(({ device }) => device),
  );
  const countStored = async (): Promise<number> =>
    Number((await database.query<{ rows: string }>('SELECT count(*)::text AS rows FROM readings')).rows[0]?.rows);
  const port = await findFreePort();
  const isListening = async (): Promise<boolean> => (await fetch(`http://127.0.0.1:${port}/`)).status === 404;
  await using server = await startProgram('measure/bench/path/obvious-server.js', [], {
    settings: { NODE_ENV: 'production', DATABASE_URL: databaseUrl, PORT: String(port) },
    untilReady: (running) => waitUntilReady(running, isListening, READY_WITHIN_MS),
    guard,
  });
  const ended = new AbortController();
  const load = new SensorLoad(port, sensors);
  const running = load.run(ended.signal);
  try {
    for (let networks = FIRST_NETWORKS; ; networks *= 2) {
      load.networks = Math.min(networks, MAX_NETWORKS);
      await delay(WARM_UP_MS, undefined, { signal: stop });
      const [stored, beganMs] = [await countStored(), performance.now()];
      await delay(MEASURED_MS, undefined, { signal: stop });
      const perS = (((await countStored()) - stored) * 1000) / (performance.now() - beganMs);
      if (load.retried.size > 0) throw server.running.failure('rejected packs that the platform accepts');
      if (load.waiting > load.sensors || networks >= MAX_NETWORKS) return perS;
    }
  } finally {
    ended.abort();
    await running;
  }
}

async function writeKeys(database: Pool, devices: readonly FleetDevice[]): Promise<void> {
  await database.query('CREATE TABLE devices (id text PRIMARY KEY, public_key bytea NOT NULL)');
  await database.query('INSERT INTO devices SELECT * FROM unnest($1::text[], $2::bytea[])', [
    devices.map(({ id }) => id),
    devices.map(({ key }) => uncompressedPoint(key.private_key)),
  ]);
}
