import { alertsSchema } from '../../../contracts/api/alerts.ts';
import { addDeviceResponseSchema } from '../../../contracts/api/devices.ts';
import { savedLimitSchema } from '../../../contracts/api/limits.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import type { AcknowledgedReading } from '../../../runtime/audit/ledger.ts';
import { waitUntil } from '../../../testbed/load/timing.ts';
import { send } from '../../../testbed/protocol/raw-http.ts';
import { SignedDevice } from '../../../testbed/protocol/signed-device.ts';
import type { LocalRun } from '../../../testbed/stack/local-run.ts';
import { signIn } from '../../bench/api/busy-console.ts';

const LIMIT = { metric: 'temperature', unit: 'Cel', above: 30 };
/** Each message also has late readings, which give packing its closed days. */
const AGES_DAYS = [0, 3, 4, 5];
const ALERT_WAIT = { withinMs: 60_000, everyMs: 250 };

interface Sensor {
  readonly device: SignedDevice;
  readonly apiKey: string;
}

/** Sends readings and changes to an installation, and records those that it has confirmed. */
export class Workload {
  readonly readings: AcknowledgedReading[] = [];
  /** Such as `device <id>`, `limit <rule>` and `revocation <device>`. */
  readonly changes: string[] = [];
  /** The latest device that got a limit. */
  limited: Sensor | undefined;
  revoked: Sensor | undefined;
  #ports: LocalRun['ports'] = {};
  #token = '';
  #devices = 0;

  async connect(ports: LocalRun['ports'], link: string): Promise<void> {
    this.#ports = ports;
    this.#token = await signIn(new URL(link));
  }

  /** Adds a device with a limit, and another whose key it revokes. */
  async change(): Promise<void> {
    await this.addLimitedDevice();
    const lost = await this.#addDevice();
    await this.#call('DELETE', `devices/${lost.device.id}/keys/1`);
    this.changes.push(`revocation ${lost.device.id}`);
    this.revoked = lost;
  }

  async addLimitedDevice(): Promise<Sensor> {
    const sensor = await this.#addDevice();
    const { rule } = savedLimitSchema.parse(await this.#call('PUT', 'limits', { ...LIMIT, device: sensor.device.id }));
    this.changes.push(`limit ${rule}`);
    this.limited = sensor;
    return sensor;
  }

  /** Returns the status of the reply. */
  async post({ device, apiKey }: Sensor, value = Math.random() * LIMIT.above): Promise<number> {
    const { metric, unit } = LIMIT;
    const timesMs = AGES_DAYS.map((days) => Date.now() - days * DAY_MS);
    const body = JSON.stringify(timesMs.map((ms) => ({ n: metric, u: unit, v: value, t: ms / 1000 })));
    const { status } = await send(Number(this.#ports['TELLTALE_INGEST_PORT']), device.request({ apiKey, body }));
    if (status === 202)
      this.readings.push(...timesMs.map((ms) => ({ device: device.id, metric, timeUs: ms * 1000, value })));
    return status;
  }

  raisesAlert(sensor: Sensor): Promise<boolean> {
    return waitUntil(async () => {
      await this.post(sensor, LIMIT.above + 1);
      const { items } = alertsSchema.parse(await this.#call('GET', `alerts?state=active&device=${sensor.device.id}`));
      return items.length > 0;
    }, ALERT_WAIT);
  }

  async #addDevice(): Promise<Sensor> {
    const device = new SignedDevice(`fridge-${(this.#devices += 1)}`);
    const body = { id: device.id, public_key: Buffer.from(device.key().publicKey).toString('base64url') };
    const added = addDeviceResponseSchema.parse(await this.#call('POST', 'devices', body));
    this.changes.push(`device ${device.id}`);
    return { device, apiKey: added.api_key ?? '' };
  }

  async #call(method: string, path: string, body?: object): Promise<unknown> {
    const response = await fetch(`http://127.0.0.1:${this.#ports['TELLTALE_API_PORT']}/v1/${path}`, {
      method,
      headers: { authorization: `Bearer ${this.#token}`, ...(body && { 'content-type': 'application/json' }) },
      body: body ? JSON.stringify(body) : null,
    });
    if (!response.ok) throw new Error(`${method} ${path} was answered ${response.status}: ${await response.text()}`);
    return response.status === 204 ? undefined : await response.json();
  }
}
