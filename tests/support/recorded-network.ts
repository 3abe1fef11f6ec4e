import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ReplayPack } from '../../core/detection/engine/detection-replay.ts';
import { encodeSenml } from '../../firmware-sim/envelope/encode-senml.ts';
import { createAccelerationPack } from '../../firmware-sim/pack.ts';
import { readRecording, type RecordedSecond } from '../../firmware-sim/replay/recording.ts';
import type { ApiClient } from './compat/api-client.ts';
import { eventually } from './eventually.ts';
import { findRecording } from './find-recording.ts';
import { send } from '../../testbed/protocol/raw-http.ts';
import { SignedDevice } from '../../testbed/protocol/signed-device.ts';
import { alertsOf, earthquakeRules, type Station } from './simulated-stations.ts';

/** The M7.2 near Pinotepa Nacional. Its S wave took 97 s to Mexico City. */
const RECORDING = 'openeew/2018_2_16';
const ORIGIN_S = Date.parse('2018-02-16T23:39:39Z') / 1000;
/** The stations within 220 km. */
const STATIONS = ['006', '008', '009', '001', '011', '014'];
/**
 * Seconds after the origin. Records before `live` are sent at once, for the trigger's baseline. Until 45 s the magnitude
 * wavers around 6.6, at which intensity III only just reaches Mexico City.
 */
const EXCERPT_S = { from: -15, live: 12, to: 52 };

/** Real stations, unlike those of `npm run sim -- --replay`, whose alerts are exercises that reach no resident. */
export async function registerRecordedNetwork(admin: ApiClient, ingestUrl: string) {
  const path = findRecording(RECORDING);
  const listed = JSON.parse(readFileSync(join(dirname(path), 'devices.json'), 'utf8')) as readonly {
    device_id: string;
    latitude: number;
    longitude: number;
  }[];
  const stations = new Map<string, { device: SignedDevice; apiKey: string }>();
  const [registered, accepted] = [new Array<Station>(), new Array<ReplayPack>()];
  for (const { device_id: id, latitude, longitude } of listed.filter((each) => STATIONS.includes(each.device_id))) {
    const device = new SignedDevice(`station-${id}`);
    const { api_key: apiKey } = await admin.call<{ api_key: string }>('POST', '/devices', {
      id: device.id,
      position: { type: 'Point', coordinates: [longitude, latitude] },
      public_key: Buffer.from(device.key().publicKey).toString('base64url'),
    });
    stations.set(id, { device, apiKey });
    const position = { lat: latitude, lon: longitude };
    registered.push({ device: id, index: 0, position, site: null, owner: null, zones: [], tags: [], status: 'Actual' });
  }
  const records: RecordedSecond[] = [];
  for await (const record of readRecording(path)) {
    const sinceS = record.device_t - ORIGIN_S;
    if (!stations.has(record.device_id) || sinceS < EXCERPT_S.from) continue;
    if (sinceS > EXCERPT_S.to) break;
    records.push(record);
  }

  async function post({ device_id: id, device_t: lastS, sr, x, y, z }: RecordedSecond, shiftS: number): Promise<void> {
    const { device, apiKey } = stations.get(id)!;
    const samples = x.map((gal, index) => ({
      timeUs: Math.round((lastS + shiftS - (x.length - 1 - index) / sr) * 1e6),
      acceleration: [gal / 100, y[index]! / 100, z[index]! / 100] as const,
    }));
    const body = encodeSenml(createAccelerationPack(device.id, samples));
    await eventually(async () => {
      const reply = await send(Number(new URL(ingestUrl).port), device.request({ apiKey, body }));
      assert.equal(reply.status, 202, reply.body);
    });
    const readings = samples.flatMap(({ timeUs, acceleration }) =>
      acceleration.map((value, axis) => ({ device: id, metric: `acc_${'xyz'[axis]}`, timeUs, value })),
    );
    accepted.push({ device: id, arrivedUs: Date.now() * 1000, readings });
  }

  return {
    /** The final magnitude that a backtest finds in the readings that were sent. */
    backtestMagnitude(): number | undefined {
      const recording = { stations: registered, motions: [], untilS: 0, startUs: Date.now() * 1000 };
      return alertsOf(recording, earthquakeRules(), accepted)[0]?.at(-1)?.evidence.shaking?.magnitude;
    },
    /** Starts to send the excerpt in real time. Returns the origin time of this replay, and a promise of its end. */
    replay(): { readonly originMs: number; readonly sent: Promise<void> } {
      const shiftS = Date.now() / 1000 - (ORIGIN_S + EXCERPT_S.live);
      const sent = eventually(async () => {
        while (records[0] && records[0].device_t + shiftS <= Date.now() / 1000) await post(records.shift()!, shiftS);
        assert.equal(records.length, 0, 'the recording has not been sent');
      }, 90_000);
      return { originMs: (ORIGIN_S + shiftS) * 1000, sent };
    },
  };
}
