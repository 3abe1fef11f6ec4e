import assert from 'node:assert/strict';
import { test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { WarnedZoneResolver } from '../../../services/worker/associate/warned-zone-resolver.ts';
import { eventually } from '../../support/eventually.ts';
import { shakingOfMagnitude } from '../../../testbed/alerts/shaking.ts';
import { openWorkerStores } from '../../support/worker-stores.ts';

test('zones are warned by the distance to their nearest point, from the projection as it changes', async () => {
  await using stores = await openWorkerStores();
  const project = async (id: string, west: number, east: number) => {
    const ring = [west, east, east, west, west].map((lon, corner) => [lon, corner === 2 || corner === 3 ? 1 : -1]);
    const area = { type: 'MultiPolygon', coordinates: [[ring]] };
    await stores.redis.hset(redisKeys.zones, id, JSON.stringify({ id, name: id, area }));
  };
  await Promise.all([project('coast', -1, 1), project('city', 2.7, 30), project('island', -30, -6)]);
  await stores.redis.hset(redisKeys.zones, 'damaged', '{');
  const registry = { changes: 0 };
  const warner = new WarnedZoneResolver(stores.redis, registry, stores.log);
  const classesAt = async (magnitude: number) => {
    await warner.refresh();
    const shaking = shakingOfMagnitude({ lat: 0, lon: 0 }, magnitude);
    const evidence = await warner.addWarnedZones({ rule_version: 1, readings: [], shaking });
    return evidence.shaking?.warned_zones?.map(({ zone, intensity }) => `${zone} ${Math.floor(intensity)}`);
  };
  assert.deepEqual(await classesAt(5), ['coast 7']);
  assert.deepEqual(await classesAt(7), ['coast 8', 'city 3']);

  await project('island', -30, -1);
  await stores.redis.hdel(redisKeys.zones, 'city');
  registry.changes += 1;
  await eventually(async () => assert.deepEqual(await classesAt(7), ['coast 8', 'island 5']));

  await stores.redis.del(redisKeys.zones, redisKeys.registryVersion);
  registry.changes += 1;
  assert.deepEqual(await classesAt(7), ['coast 8', 'island 5'], 'a lost projection does not erase the shapes');
});
