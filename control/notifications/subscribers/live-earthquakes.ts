import { parseAlertRecord } from '../../../contracts/alerts/alert-record.ts';
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import type { PublicAlert } from '../../../contracts/api/public.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { isEarthquake, isEarthquakeRule } from '../../../core/alerts/earthquake.ts';
import type { Place } from '../../../core/places/place.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { readRules } from '../../../platform/redis/read-projection.ts';
import { toPublicAlert } from './public-alert.ts';

const SCAN_COUNT = 5000;

/** Actual earthquakes that are active or ended within the last hour, from Redis alone. */
export async function readLiveEarthquakes(redis: Redis, named: readonly Place[]): Promise<readonly PublicAlert[]> {
  const rules = await readRules(redis);
  const scans = [...rules.values()].filter(isEarthquakeRule).map(({ id }) => scanRule(redis, id));
  const earthquakes = (await Promise.all(scans))
    .flat()
    .filter((transition) => transition.status === 'Actual' && isEarthquake(transition, rules.get(transition.rule)));
  return earthquakes.map((transition) => toPublicAlert(transition, rules.get(transition.rule), named));
}

/** Filters in Redis, so that a storm of other alerts is neither transferred nor parsed. */
async function scanRule(redis: Redis, ruleId: string): Promise<readonly Transition[]> {
  const transitions: Transition[] = [];
  let cursor = '0';
  do {
    const [next, flat] = await redis.hscan(redisKeys.alertRecords, cursor, 'MATCH', `${ruleId}|*`, 'COUNT', SCAN_COUNT);
    const values = flat.filter((_, index) => index % 2 === 1);
    transitions.push(...values.flatMap((json) => parseAlertRecord(json)?.transition ?? []));
    cursor = next;
  } while (cursor !== '0');
  return transitions;
}
