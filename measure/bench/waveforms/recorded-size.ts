import { ADMITTED_PACK_FIELD, serialiseAdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { DEFAULT_SHARD_COUNT, shardOf } from '../../../contracts/redis/shard.ts';
import { compressIntoChunks } from '../../../core/telemetry/chunk/pack-columns.ts';
import { parseMetricName } from '../../../core/telemetry/reading.ts';
import { ACCELERATION_METRICS, ACCELERATION_UNIT } from '../../../firmware-sim/pack.ts';
import { ReplayClock } from '../../../firmware-sim/replay/replay-clock.ts';
import type { RecordedQuake } from '../detection/network-folder.ts';
import { loadRecording } from '../detection/replay-recording.ts';
import type { PlacedSensor } from '../path/sensor-networks.ts';
import { readDatabaseBytes } from '../unit-cost/stored-bytes.ts';
import { waitForPipelineDrain, type WaveformLoadContext } from './sustained-load.ts';

const METRICS = ACCELERATION_METRICS.flatMap((name) => parseMetricName(name) ?? []);

/**
 * Stores the recordings, each moved to end now, and returns the bytes per sample in both tables, which must be empty.
 * The messages go straight into the log, because ingest would limit each device's rate.
 */
export async function measureStoredBytesPerSample(
  context: WaveformLoadContext,
  quakes: readonly RecordedQuake[],
  sensors: readonly PlacedSensor[],
): Promise<number> {
  const { redis, database, countStored } = context.platform;
  const unused = sensors.map(({ device }) => device.id);
  for (const path of new Set(quakes.map((quake) => quake.path))) {
    const recording = await loadRecording({ path });
    const [originS, startUs] = [recording.at(-1)?.cloud_t ?? 0, Date.now() * 1000];
    const clock = new ReplayClock({ originS, startUs, speed: 1 });
    const devices = new Map([...new Set(recording.map(({ device_id: id }) => id))].map((id) => [id, unused.pop()]));
    const pipeline = redis.pipeline();
    for (const [nonce, second] of recording.entries()) {
      const device = devices.get(second.device_id);
      if (device === undefined) throw new Error(`the recordings have more than ${sensors.length} devices`);
      const samples = clock.samplesOf(second);
      const receivedUs = startUs + Math.round((second.cloud_t - originS) * 1e6);
      const pack = compressIntoChunks({
        device,
        key: 'bench',
        nonce,
        created_us: receivedUs,
        received_us: receivedUs,
        metrics: METRICS,
        units: METRICS.map(() => ACCELERATION_UNIT),
        metric: samples.flatMap(() => [0, 1, 2]),
        time_us: samples.flatMap(({ timeUs }) => [timeUs, timeUs, timeUs]),
        value: samples.flatMap(({ acceleration }) => acceleration),
      });
      const stream = redisKeys.readings(shardOf(device, DEFAULT_SHARD_COUNT));
      pipeline.xadd(stream, '*', ADMITTED_PACK_FIELD, serialiseAdmittedPack(pack));
    }
    await pipeline.exec();
  }
  await waitForPipelineDrain(context);
  return (await readDatabaseBytes(database)).readings / (await countStored());
}
