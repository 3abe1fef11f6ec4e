import assert from 'node:assert/strict';
import { generateKeyPairSync, hash } from 'node:crypto';
import { after, before, describe, test } from 'node:test';
import {
  formatConfig,
  formatManifest,
  type DeviceConfig,
  type DeviceStatus,
} from '../../../contracts/protocol/management.ts';
import { ManagedTransport } from '../../../firmware-sim/device/managed-transport.ts';
import { createSigner } from '../../../firmware-sim/envelope/create-signer.ts';
import { createFleetDevice } from '../../../firmware-sim/fleet/create-device.ts';
import { NonceCounter } from '../../../firmware-sim/fleet/nonce-counter.ts';
import { createAccelerationPack } from '../../../firmware-sim/pack.ts';
import { abortableSleep } from '../../../firmware-sim/pause.ts';
import { publicKeyTextOf, signText } from '../../../platform/crypto/text-signature.ts';
import * as management from '../../../platform/redis/device-management.ts';
import { toRegistrations } from '../../../testbed/load/register-fleet.ts';
import { eventually } from '../../support/eventually.ts';
import { openIngestPlatform, type IngestPlatform } from '../../support/ingest-platform.ts';
import { seededBytes } from '../../support/seeded.ts';

const createKey = () => generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;
const [configKey, firmwareKey] = [createKey(), createKey()];
let platform: IngestPlatform;
before(async () => {
  platform = await openIngestPlatform();
  await management.publishConfigKey(platform.stores.redis, publicKeyTextOf(configKey));
});
after(() => platform[Symbol.asyncDispose]());

/** A device that sends ten readings a second. A short trial is only for changes that cannot succeed. */
async function startDevice(id: string, config: Partial<DeviceConfig>, trialMs = 60_000) {
  const { redis } = platform.stores;
  const device = createFleetDevice({ id, site: id, owner: id, lat: 0, lon: 0 });
  await platform.registry.register(...toRegistrations([device]).map((each) => ({ registration: () => each })));
  const text = formatConfig({ device: id, version: 5, ...config }, (signed) => signText(configKey, signed));
  await management.publishConfig(redis, id, 5, text);
  const nowS = () => Math.floor(Date.now() / 1000);
  const nonces = new NonceCounter(nowS(), -1, () => undefined);
  const transport = new ManagedTransport(device, nonces, {
    url: new URL(`http://127.0.0.1:${platform.port}`),
    firmwareKey: publicKeyTextOf(firmwareKey),
    trialMs,
    rebootMs: 100,
    sampleRateHz: 10,
    sendIntervalMs: 100,
  });
  const [stop, signer] = [new AbortController(), createSigner('http-signature', device)];
  const send = async () => {
    while (!stop.signal.aborted) {
      const pack = createAccelerationPack(id, [{ timeUs: Date.now() * 1000, acceleration: [0, 0, 0] }]);
      await transport.deliver(signer.sign(pack, nowS(), nonces.take()), stop.signal);
      await abortableSleep(100, stop.signal);
    }
  };
  const running = Promise.all([transport.manage(stop.signal), send()]);
  return {
    reports: (expected: Partial<DeviceStatus>) =>
      eventually(async () => {
        const status = (await management.readStatuses(redis, [id])).get(id)?.status;
        assert.deepEqual({ update: undefined, ...status }, { ...status, update: undefined, ...expected });
      }),
    [Symbol.asyncDispose]: async () => {
      stop.abort();
      await running;
      transport[Symbol.dispose]();
    },
  };
}

async function offer(image: Buffer, served = image) {
  const manifest = { board: 'sim', version: '1.1.0', size: image.length, sha256: hash('sha256', image) };
  await management.publishImage(platform.stores.redis, manifest.sha256, served);
  return { firmware: { ...manifest, signature: signText(firmwareKey, formatManifest(manifest)) } };
}

const failed = (reason: string) => ({ firmware: '1.0.0', update: { version: '1.1.0', state: 'failed', reason } });

describe('a managed simulated device', { concurrency: true }, () => {
  test('updates itself', async () => {
    await using device = await startDevice('good', await offer(seededBytes(40_000)));
    await device.reports({ firmware: '1.1.0', reset_cause: 'update', config: 5 });
  });

  test('rolls back an image that sends nothing', async () => {
    await using device = await startDevice('broken', await offer(Buffer.from('broken image')), 3000);
    await device.reports(failed('rolled-back'));
  });

  test('refuses a tampered, a truncated and a forged image', async () => {
    const [whole, { firmware }] = [seededBytes(100), await offer(seededBytes(100))];
    await using tampered = await startDevice('tampered', await offer(seededBytes(100), seededBytes(100)));
    await using truncated = await startDevice('truncated', await offer(whole, whole.subarray(0, 50)));
    const signature = signText(configKey, formatManifest(firmware));
    await using forged = await startDevice('forged', { firmware: { ...firmware, signature } });
    await tampered.reports(failed('hash'));
    await truncated.reports(failed('hash'));
    await forged.reports(failed('signature'));
  });

  test('restarts on request', async () => {
    await using device = await startDevice('restart', { restart: 5 });
    await device.reports({ reset_cause: 'restart', config: 5 });
  });

  test('returns from a server that does not accept its readings', async () => {
    await using device = await startDevice('moved', { servers: [platform.ingest.adminUrl] }, 500);
    await device.reports({ config: 0, config_failed: { version: 5, reason: 'unreachable' } });
  });
});
