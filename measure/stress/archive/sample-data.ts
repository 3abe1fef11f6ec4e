import { createHash } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Pool } from 'pg';
import type { AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import { DEFAULT_SHARD_COUNT } from '../../../contracts/redis/shard.ts';
import { compressIntoChunks } from '../../../core/telemetry/chunk/pack-columns.ts';
import { parseMetricName } from '../../../core/telemetry/reading.ts';
import { readRecording, type RecordedSecond } from '../../../firmware-sim/replay/recording.ts';
import { listSeries } from '../../../platform/postgres/readings/read-series.ts';
import { streamMessages } from '../../../platform/postgres/readings/stream-messages.ts';
import { ReadingsStore } from '../../../services/worker/persist/readings-store.ts';
import { loadSeriesAs } from '../../../control/fleet/readings/series-views.ts';

const METRICS = ['acc_x', 'acc_y', 'acc_z'].flatMap((name) => parseMetricName(name) ?? []);

function toPack({ device_id: device, device_t: lastS, cloud_t: arrivedS, sr, x, y, z }: RecordedSecond): AdmittedPack {
  const [lastUs, receivedUs] = [Math.round(lastS * 1e6), Math.round(arrivedS * 1e6)];
  const timesUs = x.map((_, index) => lastUs - Math.round(((x.length - 1 - index) * 1e6) / sr));
  return compressIntoChunks({
    device,
    key: 'key',
    nonce: lastUs,
    created_us: lastUs,
    received_us: receivedUs,

    metrics: METRICS,
    units: METRICS.map(() => 'm/s2'),
    metric: [x, y, z].flatMap((axis, id) => axis.map(() => id)),
    time_us: [...timesUs, ...timesUs, ...timesUs],
    value: [...x, ...y, ...z].map((gal) => Number((gal / 100).toPrecision(15)) + 0),
  });
}

async function store(database: Pool, seconds: AsyncIterable<RecordedSecond> | Iterable<RecordedSecond>) {
  const [readings, batch] = [new ReadingsStore(database, DEFAULT_SHARD_COUNT), [] as AdmittedPack[]];
  for await (const second of seconds) if (batch.push(toPack(second)) === 500) await readings.store(batch.splice(0));
  await readings.store(batch);
}

/** Stores each recording of a network's folder as a worker would. */
export async function storeRecordings(database: Pool, folder: string): Promise<void> {
  for (const name of await readdir(folder))
    if (name.endsWith('.jsonl.gz')) await store(database, readRecording(join(folder, name)));
}

/** Stores the first hours of a day of a sensor with 300 samples a second: ten minutes of noise, repeated. */
export async function storeNoise(database: Pool, device: string, day: string, hours: number): Promise<void> {
  const axis = () => Array.from({ length: 100 }, () => Math.round(Math.random() * 250) / 100);
  const times = Array.from({ length: 600 }, (_, second) => Date.parse(day) / 1000 + second + 0.99);
  const second = (atS: number) => ({ device_id: device, device_t: atS, cloud_t: atS + Math.random(), sr: 100 });
  await store(
    database,
    times.map((atS) => ({ ...second(atS), x: axis(), y: axis(), z: axis() })),
  );
  await database.query(
    `INSERT INTO chunks SELECT first_at + shift, last_at + shift, received_at + shift, samples, late_samples, held,
       device_id, metrics, data, jitter
     FROM (SELECT n * interval '10 minutes' AS shift FROM generate_series(1, 6 * $2 - 1) n) shifts, chunks WHERE device_id = $1`,
    [device, hours],
  );
  await database.query(`UPDATE chunk_ranges SET to_at = from_at + interval '24 hours' WHERE device_id = $1`, [device]);
}

/** The number of the devices' samples and a hash of their bits, read as FDSN reads them. */
export async function digestSamples(database: Pool, devices: readonly string[]): Promise<string> {
  let [samples, hash] = [0, 0n];
  for (const series of await loadSeriesAs(database, await listSeries(database, devices), 'stored')) {
    for await (const page of streamMessages(database, series, 50_000)) {
      for (const { timesUs, values } of page) {
        samples += values.length;
        const bits = createHash('md5').update(`${series.device} ${series.name}`).update(timesUs).update(values);
        hash += bits.digest().readBigUInt64BE();
      }
    }
  }
  return `${samples} ${hash}`;
}
