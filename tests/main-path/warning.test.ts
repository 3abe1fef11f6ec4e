import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readRules } from '../../cli/rules-file.ts';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { parseTriggerLogEntry } from '../../contracts/redis/trigger.ts';
import { pointAtBearing } from '../../core/geo/position.ts';
import { encodeSenml } from '../../firmware-sim/envelope/encode-senml.ts';
import { sensorNoiseAt } from '../../firmware-sim/ground-motion/noise.ts';
import type { Quake } from '../../firmware-sim/ground-motion/quake.ts';
import { groundAccelerationAt, S_SPEED_KM_S } from '../../firmware-sim/ground-motion/shaking.ts';
import { createAccelerationPack } from '../../firmware-sim/pack.ts';
import { sumVectors } from '../../firmware-sim/scenarios/field/disturbance.ts';
import { shows } from '../support/console-browser.ts';
import { readTransitions } from '../support/detecting.ts';
import { postToIngest, startEmbeddedPlatform, type EmbeddedPlatform } from '../support/embedded-platform.ts';
import { eventually } from '../support/eventually.ts';
import { startPhones } from '../support/resident-phone.ts';
import { SignedDevice } from '../../testbed/protocol/signed-device.ts';
import { untilAssociated } from '../support/worker-progress.ts';
import { DATA_PLANE_SERVICES } from '../../testbed/stack/data-plane.ts';

const SOURCE = { lat: 16.5, lon: -99, depthKm: 15, magnitude: 7.5, seed: 1 };
/** Far enough for a countdown, and near enough for the alarm by the first, low estimates. */
const TOWN_KM = 100;
const TOWN = pointAtBearing(SOURCE, 0, TOWN_KM * 1000);
/** The P wave reaches the first after 3 s, the second after 6 s, the third after 9 s, and the others after that. */
const STATIONS = [10, 33, 52, 56, 60].map((km, index) => ({
  index,
  position: pointAtBearing(SOURCE, 144 * index, km * 1000),
  sampleUs: 40_000,
  device: new SignedDevice(`station-${index}`),
}));
const SAMPLES_PER_S = 25;
/** About that of an ADXL355. */
const NOISE_MS2 = 0.0005;
/** Seconds after the origin. All of them are past when the first is sent, and none is old enough to be late. */
const TIMELINE_S = { baseline: -30, oneShakes: 5, twoShake: 8, threeShake: 10, end: 16 };
const BASELINE_PACK_S = 10;
/** The stations surround the epicentre, so it is located within a few seconds of the S wave's travel. */
const COUNTDOWN_ERROR_S = 5;

/** Sends each station's samples as signed packs, in the order of their time and without waiting for the clock. */
async function sendMotion(platform: EmbeddedPlatform, quake: Quake, fromS: number, toS: number, packS = 1) {
  const sendPack = async (station: (typeof STATIONS)[number], startS: number): Promise<void> => {
    const samples = Array.from({ length: packS * SAMPLES_PER_S }, (_, sample) => {
      const sinceUs = startS * 1e6 + sample * station.sampleUs;
      const timeUs = quake.originMs * 1000 + sinceUs;
      const noise = sensorNoiseAt(quake.seed, station.index, sinceUs, NOISE_MS2);
      return { timeUs, acceleration: sumVectors([groundAccelerationAt(station, quake, timeUs), noise]) };
    });
    const { device } = station;
    const body = encodeSenml(createAccelerationPack(device.id, samples));
    const reply = await postToIngest(platform, () => device.request({ body }));
    assert.equal(reply.status, 202, `ingest refused a signed pack: ${reply.body}`);
  };
  for (let startS = fromS; startS < toS; startS += packS)
    await Promise.all(STATIONS.map((station) => sendPack(station, startS)));
}

/** What the worker has made of all readings so far. */
async function readDecisions({ connections: { redis } }: EmbeddedPlatform) {
  await untilAssociated(redis);
  const entries = await redis.xrange(redisKeys.triggers, '-', '+');
  const triggers = entries.map(([id, [, json = '']]) => parseTriggerLogEntry(id, json)?.news);
  const raised = (await readTransitions(redis)).filter(({ transition }) => transition.kind === 'raised');
  return {
    triggered: new Set(triggers.flatMap((news) => (news?.kind === 'raised' ? [news.trigger.device] : []))).size,
    // The number of votes tells the quorum from the strong-motion detector, which needs two and warns later.
    alerts: raised.map(({ transition: { status, rule, evidence } }) => `${status} ${rule} by ${evidence.limit} votes`),
  };
}

test('signed readings of an earthquake warn a resident once three stations agree, with a countdown and a siren', async () => {
  await using platform = await startEmbeddedPlatform({
    services: [...DATA_PLANE_SERVICES, 'api'],
    settings: { TELLTALE_API_PUBLIC_PAGE: 'true' },
    register: async (registry) => {
      // Real devices: the alerts of the simulator's are exercises, which reach no resident.
      await registry.registerDevices(STATIONS.map(({ device, position }) => ({ ...device.registration(), position })));
      return await registry.applyRules(readRules('deploy/rules/earthquake.json'));
    },
  });
  await using phones = await startPhones();
  const url = `${platform.consoleUrl}/public?place=Hilltown&lat=${TOWN.lat}&lon=${TOWN.lon}`;
  const phone = await phones.open('resident', url);
  const { page, record } = phone;
  await phone.tap('Use this screen as an alarm');
  await phone.tap('Turn on alarm mode');

  // The phone's time stands still from here, so that a slow machine cannot use up the countdown.
  await phone.skipTo(0);
  const heldMs = Date.now();
  const quake = { ...SOURCE, originMs: heldMs - TIMELINE_S.end * 1000 };
  await phone.skipTo(heldMs);
  await sendMotion(platform, quake, TIMELINE_S.baseline, 0, BASELINE_PACK_S);
  for (const [stations, fromS, toS] of [
    [1, 0, TIMELINE_S.oneShakes],
    [2, TIMELINE_S.oneShakes, TIMELINE_S.twoShake],
  ] as const) {
    await sendMotion(platform, quake, fromS, toS);
    const { triggered, alerts } = await readDecisions(platform);
    assert.equal(triggered, stations, `${triggered} stations triggered while ${stations} shook`);
    assert.deepEqual(alerts, [], `an earthquake was raised by ${stations} of the 3 stations that the quorum needs`);
  }
  assert.ok(!record.all('screen').some(({ isWarning }) => isWarning), 'the page warned before the quorum');
  assert.ok(!record.all('sound').some(({ isLooping }) => isLooping), 'the siren sounded before the quorum');

  await sendMotion(platform, quake, TIMELINE_S.twoShake, TIMELINE_S.threeShake);
  const { triggered, alerts } = await readDecisions(platform);
  const outcome = `${triggered} stations triggered, and the quorum raised ${alerts.join(' and ') || 'no earthquake'}`;
  assert.deepEqual(alerts, ['Actual earthquake by 3 votes'], outcome);

  await sendMotion(platform, quake, TIMELINE_S.threeShake, TIMELINE_S.end);
  await untilAssociated(platform.connections.redis);
  await shows(page, /Drop, cover and hold on.* shaking expected in Hilltown/, 'main.warning');
  await eventually(async () => {
    const { level, hz } = await phone.listen();
    assert.ok(level > 0.8 && hz > 1100 && hz < 1600, `alarm mode plays no siren: level ${level}, ${hz} Hz`);
  });
  const readCountdown = async (): Promise<number> => parseInt(await shows(page, /^\d+ s$/, '[role=timer]'), 10);
  const [shownS, trueS] = [await readCountdown(), TOWN_KM / S_SPEED_KM_S - TIMELINE_S.end];
  const errorS = COUNTDOWN_ERROR_S + record.clockErrorMs / 1000;
  assert.ok(Math.abs(shownS - trueS) < errorS, `the page shows ${shownS} s, and the S wave comes in ${trueS} s`);
  await phone.skipTo(heldMs + 3000);
  await eventually(async () => assert.ok((await readCountdown()) < shownS, 'the page does not count down'));
  assert.deepEqual(phone.faults, []);
});
