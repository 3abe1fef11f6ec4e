import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { AlertMapCache } from '../../../../services/notifier/map/alert-map-cache.ts';
import type { MapRenderRequest } from '../../../../services/notifier/map/map-request.ts';

const version = (lat: number): MapRenderRequest => ({
  centre: { lat, lon: 0 },
  isEpicentre: true,
  footprints: [],
  votes: [],
  named: [],
});

function openMaps() {
  const started: { readonly lat: number; readonly finish: () => void }[] = [];
  const render = async ({ centre: { lat } }: MapRenderRequest) =>
    await new Promise<Buffer>((resolve) => started.push({ lat, finish: () => resolve(Buffer.of(lat)) }));
  return { maps: new AlertMapCache(render, 300), started };
}

test('emails go without a map that is over its budget, wait for it only once, and get it when it is ready', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const { maps, started } = openMaps();
  const first = maps.find('quake', version(1));
  t.mock.timers.tick(300);
  assert.equal(await first, undefined);
  assert.equal(await maps.find('quake', version(1)), undefined);
  started[0]?.finish();
  await nextTurn();
  assert.deepEqual(await maps.find('quake', version(1)), Buffer.of(1));
  assert.equal(started.length, 1);
});

test('of a changing earthquake only the newest waiting map is rendered, and never for another audience', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const { maps, started } = openMaps();
  const found = [...[1, 2, 3, 4].map((lat) => maps.find('staff', version(lat))), maps.find('public', version(9))];
  for (const index of [0, 1, 2]) {
    assert.equal(started.length, index + 1);
    started[index]?.finish();
    await nextTurn();
  }
  assert.deepEqual(
    (await Promise.all(found)).map((png) => png?.[0]),
    [1, 4, 4, 4, 9],
  );
});

test('an email goes without a map rather than with one of other intensities', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const { maps } = openMaps();
  const stronger = { ...version(3), footprints: [{ lat: 3, lon: 0, rings: [{ intensity: 6, radius_m: 9000 }] }] };
  const [, replaced] = [version(1), version(2), stronger].map((request) => maps.find('staff', request));
  assert.equal(await Promise.race([replaced, nextTurn('waits')]), undefined);
});
