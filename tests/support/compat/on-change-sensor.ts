import assert from 'node:assert/strict';
import type { AcknowledgedReading } from '../../../runtime/audit/ledger.ts';
import { send } from '../../../testbed/protocol/raw-http.ts';
import { SignedDevice } from '../../../testbed/protocol/signed-device.ts';
import { eventually } from '../eventually.ts';
import type { ApiClient } from './api-client.ts';

/** Not `temperature`, which a rule of each town reads on every device. */
export const METRIC = 'air';

/** A thermometer that sends each value once, and nothing in between. */
export class OnChangeSensor {
  readonly acknowledged: AcknowledgedReading[] = [];
  readonly #device: SignedDevice;
  readonly #ingestPort: number;
  #apiKey = '';

  constructor(id: string, ingestPort: number) {
    this.#device = new SignedDevice(id);
    this.#ingestPort = ingestPort;
  }

  get id(): string {
    return this.#device.id;
  }

  async register(api: ApiClient, tag: string): Promise<void> {
    const { api_key: apiKey } = await api.call<{ api_key: string }>('POST', '/devices', {
      id: this.id,
      tags: [tag],
      public_key: Buffer.from(this.#device.key().publicKey).toString('base64url'),
    });
    this.#apiKey = apiKey;
  }

  /** Retries as a device does, until the reading is accepted. */
  async send(celsius: number): Promise<void> {
    const timeMs = Date.now();
    const body = JSON.stringify([{ n: METRIC, u: 'Cel', t: timeMs / 1000, v: celsius }]);
    await eventually(async () => {
      const reply = await send(this.#ingestPort, this.#device.request({ apiKey: this.#apiKey, body }));
      assert.equal(reply.status, 202, reply.body);
    });
    this.acknowledged.push({ device: this.id, metric: METRIC, timeUs: timeMs * 1000, value: celsius });
  }
}
