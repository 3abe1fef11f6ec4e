import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Alert } from '../../contracts/api/alerts.ts';
import { pointAtBearing, distanceM, type Position } from '../../core/geo/position.ts';
import { encodeSenml } from '../../firmware-sim/envelope/encode-senml.ts';
import { sensorNoiseAt } from '../../firmware-sim/ground-motion/noise.ts';
import type { Quake } from '../../firmware-sim/ground-motion/quake.ts';
import { S_SPEED_KM_S, groundAccelerationAt, type SensorSite } from '../../firmware-sim/ground-motion/shaking.ts';
import { createAccelerationPack, type AccelerationSample } from '../../firmware-sim/pack.ts';
import { AlarmScreen } from '../support/alarm-screen.ts';
import { ApiClient } from '../support/compat/api-client.ts';
import { eventually } from '../support/eventually.ts';
import { HookReceiver, jsonOf } from '../support/hook-receiver.ts';
import { startPlatform } from '../support/platform.ts';
import { send } from '../../testbed/protocol/raw-http.ts';
import { SignedDevice } from '../../testbed/protocol/signed-device.ts';

const CITY = { lat: 19, lon: -99 };
const DISTANCE_KM = 300;
const S_WAVE_MS = (DISTANCE_KM / S_SPEED_KM_S) * 1000;
/** On opposite sides of the city, so that both earthquakes can happen at once. */
const LARGE_AT = pointAtBearing(CITY, 180, DISTANCE_KM * 1000);
const SMALL_AT = pointAtBearing(CITY, 0, DISTANCE_KM * 1000);
const STATIONS = 6;
const SAMPLE_US = 40_000;
/** About that of an ADXL355, which resolves the P wave of the M5 at every station. */
const NOISE_MS2 = 0.0005;
const PACK_US = 1_000_000;
/** Sent at once, for the trigger's baseline. */
const HISTORY_US = 30_000_000;
/** By then the S wave of the M5 has passed all its stations, and its magnitude is final. */
const SMALL_OBSERVED_MS = 14_000;

interface Station extends SensorSite {
  readonly device: SignedDevice;
  readonly apiKey: string;
}

async function registerNetwork(admin: ApiClient, name: string, centre: Position): Promise<readonly Station[]> {
  const stations: Station[] = [];
  for (let index = 0; index < STATIONS; index += 1) {
    const device = new SignedDevice(`${name}-${index}`);
    const position = pointAtBearing(centre, (360 * index) / STATIONS, 10_000 + 3000 * index);
    const { api_key: apiKey } = await admin.call<{ api_key: string }>('POST', '/devices', {
      id: device.id,
      position: { type: 'Point', coordinates: [position.lon, position.lat] },
      public_key: Buffer.from(device.key().publicKey).toString('base64url'),
    });
    stations.push({ index, position, sampleUs: SAMPLE_US, device, apiKey });
  }
  return stations;
}

async function sendMotion(port: number, station: Station, quake: Quake, fromUs: number, toUs: number): Promise<void> {
  const samples: AccelerationSample[] = [];
  for (let timeUs = fromUs; timeUs < toUs; timeUs += SAMPLE_US) {
    const sinceUs = timeUs - quake.originMs * 1000;
    const [x, y, z] = groundAccelerationAt(station, quake, timeUs);
    const [nx, ny, nz] = sensorNoiseAt(quake.seed, station.index, sinceUs, NOISE_MS2);
    samples.push({ timeUs, acceleration: [x + nx, y + ny, z + nz] });
  }
  const { device, apiKey } = station;
  const body = encodeSenml(createAccelerationPack(device.id, samples));
  await eventually(async () => {
    const reply = await send(port, device.request({ apiKey, body }));
    assert.equal(reply.status, 202, reply.body);
  });
}

async function routeCityTo(admin: ApiClient, url: string): Promise<void> {
  const [west, south, east, north] = [CITY.lon - 0.1, CITY.lat - 0.1, CITY.lon + 0.1, CITY.lat + 0.1];
  const ring = [west, east, east, west, west].map((lon, corner) => [lon, corner === 2 || corner === 3 ? north : south]);
  const content = Buffer.from(JSON.stringify({ type: 'Polygon', coordinates: [ring] })).toString('base64');
  await admin.call('POST', '/zones/imports', { name: 'city.geojson', content });
  await admin.call('POST', '/channels', { id: 'siren', kind: 'webhook', name: 'Siren', url });
  await admin.call('PATCH', '/channels/siren', { zones: ['city'] });
  await admin.call('POST', '/routes', { id: 'city', zones: ['city'], channels: ['siren'] });
}

test('a phone and a zone without sensors are warned of an M7.5 at 300 km before its S wave, and hear nothing of an M5', async () => {
  await using platform = await startPlatform({ TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1' });
  await Promise.all([platform.start('api'), platform.start('notifier')]);
  const admin = await new ApiClient(platform.consoleUrl).signInByLink(await platform.createWelcomeLink());
  await using siren = await new HookReceiver().start();
  const postedAtMs: number[] = [];
  siren.respond = () => (postedAtMs.push(Date.now()), { status: 204 });
  await routeCityTo(admin, siren.url);
  const [south, north] = [
    await registerNetwork(admin, 'south', LARGE_AT),
    await registerNetwork(admin, 'north', SMALL_AT),
  ];
  await platform.applyRules('deploy/rules/earthquake.json');
  using phone = new AlarmScreen(platform.alertsUrl, CITY);
  await eventually(() => assert.ok(phone.isConnected, 'the phone is not connected'));

  const startMs = Math.floor(Date.now() / 1000) * 1000;
  const large: Quake = { ...LARGE_AT, originMs: startMs - 2000, depthKm: 15, magnitude: 7.5, seed: 1 };
  const small: Quake = { ...SMALL_AT, originMs: startMs - 4000, depthKm: 15, magnitude: 5, seed: 2 };
  const port = Number(new URL(platform.ingestUrl).port);
  let sentUs = startMs * 1000 - HISTORY_US;
  await eventually(async () => {
    // Stations send each second of samples once it has passed.
    while (sentUs + PACK_US <= Date.now() * 1000) {
      const fromUs = sentUs;
      sentUs += sentUs < startMs * 1000 - 10 * PACK_US ? 5 * PACK_US : PACK_US;
      await Promise.all([
        ...south.map((station) => sendMotion(port, station, large, fromUs, sentUs)),
        ...north.map((station) => sendMotion(port, station, small, fromUs, sentUs)),
      ]);
    }
    assert.ok(sentUs / 1000 >= small.originMs + SMALL_OBSERVED_MS, 'the M5 is not over yet');
    assert.ok(phone.vibratedAtMs.length > 0, 'the phone was not warned');
    assert.ok(postedAtMs.length > 0, 'the zone was not warned');
  }, S_WAVE_MS);

  const { items } = await admin.call<{ items: Alert[] }>('GET', '/alerts');
  const idsNear = (epicentre: Position) =>
    items
      .filter(({ position }) => {
        const [lon = 0, lat = 0] = position?.coordinates ?? [];
        return distanceM(epicentre, { lat, lon }) < 50_000;
      })
      .map(({ id }) => id);
  assert.deepEqual([idsNear(LARGE_AT).length, idsNear(SMALL_AT).length, items.length], [1, 1, 2]);
  const posted = siren.posts.map((post) => (jsonOf(post) as { data: { alert: Alert } }).data.alert.id);
  assert.deepEqual([...new Set(posted)], idsNear(LARGE_AT));
  assert.deepEqual([...phone.shownAlertIds], idsNear(LARGE_AT));
  assert.ok(Math.max(phone.vibratedAtMs[0]!, postedAtMs[0]!) < large.originMs + S_WAVE_MS);
  assert.doesNotMatch(siren.posts.map(({ body }) => body.toString()).join(), /south-\d/);
});
