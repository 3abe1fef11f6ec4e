import assert from 'node:assert/strict';
import { test } from 'node:test';
import { notificationRouteSchema } from '../../../../contracts/operations/routes.ts';
import { adaptRouteToDrill } from '../../../../core/notifications/earthquake/drill-routing.ts';
import { getsDrillsByDefault } from '../../../../core/residents/audience.ts';
import { createDrillTransition, drillEndsMs } from '../../../../core/residents/drill.ts';
import { shakingAt } from '../../../../core/seismology/shaking.ts';

test('wherever the town is, it expects intensity VI in 15 to 20 s, and the drill ends within minutes', () => {
  for (const town of [
    { lat: 16.86, lon: -99.88 },
    { lat: 64.15, lon: -21.94 },
    { lat: -16.8, lon: 179.99 },
  ]) {
    const { evidence } = createDrillTransition(town, new Map(), 0);
    const { intensity = 0, arrivalUs = 0 } = shakingAt(evidence, town) ?? {};
    assert.equal(Math.floor(intensity), 6);
    assert.ok(arrivalUs >= 15e6 && arrivalUs <= 20e6, `arrives after ${arrivalUs} µs`);
    assert.ok(drillEndsMs(evidence) > 60_000 && drillEndsMs(evidence) < 240_000, `${drillEndsMs(evidence)} ms`);
  }
});

test('a drill reaches the channels of a route that opted in, and by default only sirens and apps', () => {
  const channelsOf = (fields: object) =>
    adaptRouteToDrill(
      { ...notificationRouteSchema.parse({ name: 'R', channels: ['webhook', 'mqtt'], ...fields }), all_clear: true },
      { isEarthquakeRule: (id) => id === 'quake', isDefaultChannel: (kind) => getsDrillsByDefault({ kind }) },
    )?.channels;
  assert.deepEqual(channelsOf({}), ['mqtt']);
  assert.deepEqual(channelsOf({ rules: ['doors', 'quake'] }), ['mqtt']);
  assert.deepEqual(channelsOf({ drills: true }), ['webhook', 'mqtt']);
  assert.deepEqual(channelsOf({ status: ['Exercise'] }), ['webhook', 'mqtt']);
  for (const fields of [{ drills: false }, { status: ['Test'] }, { drills: true, rules: ['doors'] }])
    assert.equal(channelsOf(fields), undefined);
});
