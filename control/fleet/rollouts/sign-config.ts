import type { KeyObject } from 'node:crypto';
import type { PoolClient } from 'pg';
import type { DeviceSettings, Rollout } from '../../../contracts/api/rollouts.ts';
import { formatConfig, type SignedManifest } from '../../../contracts/protocol/management.ts';
import { signText } from '../../../platform/crypto/text-signature.ts';

export interface IssuedConfig {
  readonly settings: DeviceSettings;
  readonly version: number;
}

/** What a rollout currently asks of the device, if anything. */
interface Offer {
  readonly change: Rollout['change'] | undefined;
  readonly image: SignedManifest | null | undefined;
  readonly attemptVersion: number | undefined;
}

/** A configuration is the device's settings plus the change on offer, so a failed change drops out by itself. */
export async function signAndStoreConfig(
  client: PoolClient,
  key: KeyObject,
  device: string,
  { settings, version }: IssuedConfig,
  { change = {}, image, attemptVersion }: Offer,
): Promise<void> {
  const offered = applyChange(settings, change);
  const signed = formatConfig(
    {
      device,
      version,
      sampleRateHz: offered.sample_rate_hz,
      sendIntervalMs: offered.send_interval_ms,
      servers: offered.servers,
      restart: change.restart && attemptVersion,
      firmware: image ?? undefined,
    },
    (text) => signText(key, text),
  );
  await client.query(
    `INSERT INTO device_configs (device_id, settings, version, signed) VALUES ($1, $2, $3, $4)
         ON CONFLICT (device_id) DO UPDATE SET settings = $2, version = $3, signed = $4`,
    [device, settings, version, signed],
  );
}

export function applyChange(settings: DeviceSettings, change: DeviceSettings) {
  const { sample_rate_hz: rate, send_interval_ms: interval, servers } = { ...settings, ...change };
  return { sample_rate_hz: rate ?? undefined, send_interval_ms: interval ?? undefined, servers: servers ?? undefined };
}
