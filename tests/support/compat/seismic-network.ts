import assert from 'node:assert/strict';
import type { AcknowledgedReading } from '../../../runtime/audit/ledger.ts';
import { eventually } from '../eventually.ts';
import { send } from '../../../testbed/protocol/raw-http.ts';
import { SignedDevice } from '../../../testbed/protocol/signed-device.ts';
import type { ApiClient } from './api-client.ts';

const STATIONS = 8;
/** About 11 km, on the equator. */
const RADIUS_DEGREES = 0.1;
/** 8 Hz, so that sample times are exact in binary. */
const STEP_S = 0.125;
const QUIET_S = 15;
const SHAKING_SAMPLES = 8;

/** Stations in a ring around an epicentre, for the rules in tests/fixtures/0.2.0/files/earthquake.json. */
export class SeismicNetwork {
  readonly acknowledged: AcknowledgedReading[] = [];
  readonly #stations: { readonly device: SignedDevice; readonly apiKey: string }[] = [];
  readonly #ingestPort: number;

  constructor(ingestPort: number) {
    this.#ingestPort = ingestPort;
  }

  async register(api: ApiClient, name: string, longitude: number): Promise<void> {
    for (let index = 0; index < STATIONS; index += 1) {
      const device = new SignedDevice(`${name}-${index}`);
      const angle = (2 * Math.PI * index) / STATIONS;
      const coordinates = [longitude + RADIUS_DEGREES * Math.cos(angle), RADIUS_DEGREES * Math.sin(angle)];
      const { api_key: apiKey } = await api.call<{ api_key: string }>('POST', '/devices', {
        id: device.id,
        tags: [name],
        position: { type: 'Point', coordinates },
        public_key: Buffer.from(device.key().publicKey).toString('base64url'),
      });
      this.#stations.push({ device, apiKey });
    }
  }

  /** Sends enough background for the STA/LTA window, then a second of strong motion. */
  shake(): Promise<void> {
    const quietSamples = QUIET_S / STEP_S;
    const sample = (index: number): number => (index < quietSamples ? 0.001 : 0.2) * (index % 4 < 2 ? 1 : -1);
    return this.send(
      'ground',
      Array.from({ length: quietSamples + SHAKING_SAMPLES }, (_, index) => sample(index)),
    );
  }

  /** Every station sends these samples, ending now, and retries as a device does until they are accepted. */
  async send(metric: string, values: readonly number[]): Promise<void> {
    const startS = Math.floor(Date.now() / 1000) - values.length * STEP_S;
    const records = values.map((v, index) => ({ n: metric, u: 'm/s2', t: startS + index * STEP_S, v }));
    const sent = this.#stations.map(async ({ device, apiKey }) => {
      await eventually(async () => {
        const reply = await send(this.#ingestPort, device.request({ apiKey, body: JSON.stringify(records) }));
        assert.equal(reply.status, 202, reply.body);
      });
      this.acknowledged.push(
        ...records.map(({ n, t, v }) => ({ device: device.id, metric: n, timeUs: t * 1e6, value: v })),
      );
    });
    await Promise.all(sent);
  }
}
