import { setTimeout as delay } from 'node:timers/promises';
import { parseTransition, TRANSITION_FIELD } from '../../../contracts/alerts/alert-transition.ts';
import { ADMITTED_PACK_FIELD } from '../../../contracts/redis/admitted-pack.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { DEFAULT_SHARD_COUNT, shardOf } from '../../../contracts/redis/shard.ts';
import { streamFieldValue } from '../../../contracts/redis/stream-fields.ts';
import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import type { MetricName } from '../../../core/telemetry/reading.ts';
import { createFleetDevice } from '../../../firmware-sim/fleet/create-device.ts';
import { registerFleet } from '../../../testbed/load/register-fleet.ts';
import { waitForRegistryVersion } from '../bench-stack.ts';
import type { WaveformLoadContext } from './sustained-load.ts';
import { serialiseReadingsAsPack } from '../../../testbed/readings/serialise-readings.ts';

const INTERVAL_MS = 200;
const DEVICE = 'fridge';
const METRIC = 'temperature' as MetricName;
const RULE = ruleSchema.parse({
  kind: 'threshold',
  id: 'too-warm',
  version: 1,
  scope: { metrics: [METRIC] },
  severity: 'Minor',
  status: 'Test',
  headline: 'Too warm',
  when: 'above',
  limit: 8,
  clear_limit: 6,
});

/** Registers a thermometer and a rule that have nothing to do with earthquakes. */
export async function registerOtherRule({ platform, stop }: WaveformLoadContext): Promise<void> {
  const device = createFleetDevice({ id: DEVICE, site: DEVICE, owner: DEVICE, lat: 80, lon: 0 });
  await waitForRegistryVersion(platform.redis, await registerFleet(platform.database, [device], [RULE]), stop);
}

/**
 * Appends readings that raise and clear the rule's alert in turn, and returns their times in Unix milliseconds. They go
 * straight to the log, because ingest would hide a lag by rejecting them.
 */
export async function exerciseOtherRule({ platform }: WaveformLoadContext, seconds: number): Promise<number[]> {
  const stream = redisKeys.readings(shardOf(DEVICE, DEFAULT_SHARD_COUNT));
  const sentMs: number[] = [];
  for (const endMs = Date.now() + seconds * 1000; Date.now() < endMs; await delay(INTERVAL_MS)) {
    const timeUs = Date.now() * 1000;
    const value = sentMs.push(timeUs / 1000) % 2 === 1 ? 10 : 4;
    const origin = { device: DEVICE, key: DEVICE, nonce: timeUs, createdUs: timeUs, receivedUs: timeUs };
    const pack = serialiseReadingsAsPack(origin, [{ metric: METRIC, timeUs, unit: 'Cel', value }]);
    await platform.redis.xadd(stream, '*', ADMITTED_PACK_FIELD, pack);
  }
  return sentMs;
}

/** Seconds from each reading to its transition in the alert stream; NaN if there is none. */
export async function readOtherRuleLags({ platform }: WaveformLoadContext, sentMs: readonly number[]) {
  const publishedMs = new Map<number, number>();
  for (const [id, fields] of await platform.redis.xrange(redisKeys.alerts, String(sentMs[0]), '+')) {
    const transition = parseTransition(streamFieldValue(fields, TRANSITION_FIELD) ?? '');
    if (transition?.rule === RULE.id) publishedMs.set(transition.at_us / 1000, Number.parseInt(id));
  }
  return sentMs.map((ms) => ((publishedMs.get(ms) ?? NaN) - ms) / 1000);
}
