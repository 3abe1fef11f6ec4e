import type { Pool } from 'pg';
import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { waitUntilReady } from '../../../runtime/process/wait-until-ready.ts';
import type { BenchContext } from '../bench.ts';
import { PresignedLoad } from '../waveforms/presigned-load.ts';
import type { SensorProfile } from '../waveforms/waveform-messages.ts';
import { queryNumber } from '../query-number.ts';
import type { PlacedSensor } from './sensor-networks.ts';
import { uncompressedPoint } from '../../../firmware-sim/fleet/manifest.ts';
import { openDatabase } from '../../../testbed/stack/clients.ts';
import { startPostgresServer } from '../../../testbed/stack/postgres-server.ts';
import { startProgram } from '../../../testbed/stack/program.ts';

/** Initial load, meant to saturate the baseline; doubled for as long as the baseline keeps up. */
const FIRST_SENSORS = 240;
const WARM_UP_S = 6;
const MEASURED_S = 12;
const READY_WITHIN_MS = 20_000;

/** Readings per second that the naive baseline server stores at saturation, with the same sensors. */
export async function measureNaiveBaseline(
  sensors: readonly PlacedSensor[],
  profile: SensorProfile,
  { guard, stop, durable }: BenchContext,
): Promise<number> {
  await using cluster = await startPostgresServer({ durable }, { guard });
  const databaseUrl = cluster.url('postgres');
  await using database = openDatabase(databaseUrl);
  await writeKeys(
    database,
    sensors.map(({ device }) => device),
  );
  const countStored = () => queryNumber(database, 'SELECT count(*) FROM readings');
  const port = await findFreePort();
  const isListening = async (): Promise<boolean> => (await fetch(`http://127.0.0.1:${port}/`)).status === 404;
  await using server = await startProgram('measure/bench/path/obvious-server.js', [], {
    settings: { NODE_ENV: 'production', DATABASE_URL: databaseUrl, PORT: String(port) },
    untilReady: (running) => waitUntilReady(running, isListening, READY_WITHIN_MS),
    guard,
  });
  using load = new PresignedLoad(port, sensors, stop, profile);
  for (let count = FIRST_SENSORS; ; count *= 2) {
    await load.prepare([{ sensors: count, seconds: WARM_UP_S + MEASURED_S }]);
    await load.play(WARM_UP_S);
    const [stored, beganMs] = [await countStored(), performance.now()];
    await load.play(WARM_UP_S + MEASURED_S);
    const perS = (((await countStored()) - stored) * 1000) / (performance.now() - beganMs);
    if (load.retried.size > 0) throw server.running.failure('rejected packs that the platform accepts');
    if (load.waiting > count || count >= sensors.length) return perS;
    await load.settle();
  }
}

async function writeKeys(database: Pool, devices: readonly FleetDevice[]): Promise<void> {
  await database.query('CREATE TABLE devices (id text PRIMARY KEY, public_key bytea NOT NULL)');
  await database.query('INSERT INTO devices SELECT * FROM unnest($1::text[], $2::bytea[])', [
    devices.map(({ id }) => id),
    devices.map(({ key }) => uncompressedPoint(key.private_key)),
  ]);
}
