import assert from 'node:assert/strict';
import { createPrivateKey } from 'node:crypto';
import { eventually } from '../eventually.ts';
import { send } from '../protocol/raw-http.ts';
import { DeviceKey, SignedDevice } from '../protocol/signed-device.ts';

export interface SensorCredentials {
  readonly apiKey: string;
  /** PEM. */
  readonly privateKey: string;
}

export interface Series {
  readonly metric: string;
  readonly unit?: string;
  readonly values: readonly (number | string | boolean)[];
}

export type SentReading = readonly [
  device: string,
  metric: string,
  unit: string | null,
  timeUs: number,
  value: number | string | boolean,
];

export interface Timing {
  readonly stepMs?: number;
  /** The time of the last value; by default, now. */
  readonly endMs?: number;
}

const fieldOf = (value: unknown): string => (typeof value === 'number' ? 'v' : typeof value === 'string' ? 'vs' : 'vb');

/** A device whose credentials a recording keeps, so that it can go on sending after the upgrade. */
export class Sensor {
  readonly id: string;
  readonly #apiKey: string;
  readonly #key: DeviceKey;
  readonly #nowMs: () => number;

  /** @param nowMs the platform's clock */
  constructor(id: string, { apiKey, privateKey }: SensorCredentials, nowMs: () => number) {
    this.id = id;
    this.#apiKey = apiKey;
    this.#key = Object.assign(new DeviceKey('1'), { privateKey: createPrivateKey(privateKey) });
    this.#nowMs = nowMs;
  }

  /** Sends one message, and retries as a device does until it is accepted. */
  async send(ingestPort: number, series: readonly Series[], timing: Timing = {}): Promise<readonly SentReading[]> {
    const { stepMs = 1000, endMs = this.#nowMs() } = timing;
    const readings = series.flatMap(({ metric, unit = null, values }) =>
      values.map((value, index): SentReading => {
        const timeMs = endMs - (values.length - 1 - index) * stepMs;
        return [this.id, metric, unit, Math.round(timeMs * 1000), value];
      }),
    );
    const body = JSON.stringify(
      readings.map(([, n, u, timeUs, value]) => ({ n, u: u ?? undefined, t: timeUs / 1e6, [fieldOf(value)]: value })),
    );
    await eventually(async () => {
      const nowS = this.#nowMs() / 1000;
      const parts = { apiKey: this.#apiKey, body, createdS: Math.floor(nowS), nonce: Math.floor(nowS * 2 ** 20) };
      const reply = await send(ingestPort, new SignedDevice(this.id, []).request(parts, this.#key));
      assert.equal(reply.status, 202, `${this.id}: ${reply.body}`);
    });
    return readings;
  }
}
