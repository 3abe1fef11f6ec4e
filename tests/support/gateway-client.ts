import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import * as protocol from '../../contracts/protocol/gateway.ts';
import { addGateway } from '../../control/fleet/gateways/change-gateways.ts';
import { ADMIN, valueOf } from '../../testbed/registry/control.ts';
import type { RunningApi } from './running-api.ts';
import { plantSecret } from './secrets.ts';
import type { SignedDevice } from '../../testbed/protocol/signed-device.ts';

export const HEALTHY_STATUS: protocol.GatewayStatus = {
  version: '1.0.0',
  inputs: [{ kind: 'mqtt', address: 'mqtt://127.0.0.1:1883', connected: true, error: null }],
  queue: {
    readings: 0,
    bytes: 0,
    max_bytes: 1e6,
    backlog_hours: 0,
    capacity_hours: 100,
    dropped: 0,
    last_dropped_at: null,
  },
  ingest_error: null,
  notes: [],
};

export const newGatewaySecret = (): string => `tgs_${randomBytes(32).toString('base64url')}`;

export const heardSensor = (sensor: string, changes: Partial<protocol.HeardSensor> = {}): protocol.HeardSensor => ({
  sensor,
  source: 'tasmota',
  name: null,
  product: null,
  last_seen: Date.now() / 1000,
  values: [{ metric: 'temperature', value: 4, unit: 'Cel' }],
  ...changes,
});

/** A gateway's side of the control protocol, without sensors or a queue. */
export class GatewayClient {
  readonly secret = newGatewaySecret();
  readonly #api: Pick<RunningApi, 'ask'>;

  constructor(api: Pick<RunningApi, 'ask'>) {
    this.#api = api;
    plantSecret(this.secret);
  }

  static async enrol(api: RunningApi, id: string): Promise<GatewayClient> {
    const { token } = valueOf(await addGateway(api.stores, ADMIN, { id }));
    const client = new GatewayClient(api);
    assert.equal((await client.enrol(token)).status, 200);
    return client;
  }

  async enrol(token: string) {
    return await this.#api.ask('POST', protocol.GATEWAY_ENROL_PATH, { body: { token, secret: this.secret } });
  }

  async sync(request: Partial<protocol.GatewaySyncRequest> = {}) {
    const body = { revision: null, status: HEALTHY_STATUS, ...request };
    return await this.#api.ask('POST', protocol.GATEWAY_SYNC_PATH, { token: this.secret, body });
  }

  async announce(...sensors: protocol.HeardSensor[]): Promise<void> {
    assert.equal((await this.sync({ inventory: { sensors, topics: [] } })).status, 200);
  }

  async registerKeys(...devices: readonly SignedDevice[]) {
    const keys = devices.map(({ id, apiKey, keys: [key] }) => ({
      device: id,
      key_id: key?.id,
      api_key: apiKey.text,
      public_key: Buffer.from(key?.publicKey ?? []).toString('base64url'),
    }));
    return await this.#api.ask('POST', protocol.GATEWAY_KEYS_PATH, { token: this.secret, body: { keys } });
  }
}
