import assert from 'node:assert/strict';
import { generateKeyPairSync, randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { TELEMETRY_PATH } from '../../../contracts/protocol/http-signature.ts';
import { setGatewayTrust } from '../../../control/fleet/gateways/change-gateways.ts';
import { createApiKey } from '../../../core/identity/api-key.ts';
import { signPack } from '../../../platform/crypto/sign-pack.ts';
import { eventually } from '../../../testbed/eventually.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { withClasses } from '../../../testbed/report/figures.ts';
import { GatewaySite } from '../../../testbed/stack/gateway-site.ts';
import { apiKeyRegistration, deviceRegistration, keyRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import {
  COUNTS_PER_M_S2,
  EXCERPT_FRAMES,
  findFreeUdpPort,
  frameOf,
  readRecordedStations,
  ShakeSender,
  type Counts,
  type RecordedStation,
} from './shake-stations.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { referenceSignatures } from '../calibration.ts';
import { playFrames, type GatewayStage } from './gateway-stage.ts';

const MAX_DELAY_SIGNATURES = referenceSignatures(500);
/** Separates the two copies of the network, so that each has its own quorum. */
const LONGITUDE_SHIFT = 60;
const METRICS: Readonly<Record<string, string>> = { ENE: 'acc_x', ENN: 'acc_y', ENZ: 'acc_z' };

/** Plays one recording in real time through a trusted gateway and, at the same moments, straight to ingest. */
export async function measureDetectionDelay(stage: GatewayStage, recordings: string): Promise<Report> {
  const port = await findFreeUdpPort();
  const stations = await Promise.all(
    (await readRecordedStations(recordings)).map(async (station, index) => ({
      ...station,
      shake: await ShakeSender.open(index, port),
      post: await registerDirectDevice(stage, `direct-${index}`, station),
    })),
  );
  await using site = await GatewaySite.open(stage, 'seismic', [
    '--shake-port',
    `${port}`,
    '--ingest-url',
    stage.ingestUrl,
  ]);
  valueOf(await setGatewayTrust(stage.stores, ADMIN, site.id, true));
  await site.adopt(
    stations.map(({ shake: { sensor }, lat, lon }, index) => ({
      sensor,
      device: `relayed-${index}`,
      model: 'RS4D',
      lat,
      lon,
    })),
    () => Promise.resolve(stations.forEach(({ shake, counts }) => shake.send(Date.now() / 1000, frameOf(counts, 0)))),
  );
  await playFrames(EXCERPT_FRAMES, stage.stop, (frame, timeS) => {
    for (const { shake, post, counts } of stations) {
      post(timeS, frameOf(counts, frame));
      shake.send(timeS, frameOf(counts, frame));
    }
  });
  const raisedAtMs = (prefix: string) =>
    eventually(() => {
      const alert = stage.alerts.find(({ rule, devices }) => rule === 'earthquake' && devices[0]?.startsWith(prefix));
      return alert?.atMs ?? assert.fail(`the ${prefix} stations raised no warning`);
    });
  const delayMs = Math.round((await raisedAtMs('relayed')) - (await raisedAtMs('direct')));
  const fields = { detection_stations: stations.length, detection_delay_ms: delayMs };
  const maxDelayMs = Math.floor(stage.calibration.toMs(MAX_DELAY_SIGNATURES));
  return withClasses({ fields }, { information: { detection_delay_ms: { atMost: maxDelayMs } } });
}

/** Returns a function that posts a frame as the device's own firmware would, one request at a time. */
async function registerDirectDevice({ stores, ingestUrl }: GatewayStage, id: string, { lat, lon }: RecordedStation) {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const apiKey = createApiKey(randomBytes).text;
  await new Registry(stores.database).registerDevices([
    deviceRegistration(id, {
      position: { lat, lon: lon + LONGITUDE_SHIFT },
      keys: [keyRegistration(id, '1', publicKey.export({ type: 'spki', format: 'der' }))],
      apiKeys: [apiKeyRegistration(apiKey)],
    }),
  ]);
  let posting: Promise<unknown> = Promise.resolve();
  return (timeS: number, frame: Counts): void => {
    const body = JSON.stringify(
      Object.entries(frame).map(([channel, counts]) => ({
        n: METRICS[channel],
        u: 'm/s2',
        t: timeS,
        dt_: 0.01,
        e_: -7,
        vi_: counts.map((count) => Math.round((count / COUNTS_PER_M_S2) * 1e7)),
      })),
    );
    posting = posting.then(async () => {
      const { headers } = signPack(body, { name: `${id}/1`, key: privateKey }, Date.now() * 1000);
      const request = { method: 'POST', headers: { ...headers, 'X-API-Key': apiKey }, body };
      let response = await fetch(ingestUrl + TELEMETRY_PATH, request);
      while (response.status === 503) {
        await response.text();
        await delay(Number(response.headers.get('retry-after') ?? 1) * 1000);
        response = await fetch(ingestUrl + TELEMETRY_PATH, request);
      }
      assert.equal(response.status, 202, await response.text());
    });
  };
}
