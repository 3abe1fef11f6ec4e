import { createECDH, createPrivateKey, randomBytes } from 'node:crypto';
import { z } from 'zod';
import {
  syncedAdoptionSchema,
  type Adoption,
  type GatewayKeysRequest,
  type GatewaySyncReply,
  type SyncedAdoption,
} from '../../../contracts/protocol/gateway.ts';
import { createApiKey } from '../../../core/identity/api-key.ts';
import { isVoided } from '../../../core/records/voids.ts';
import { StateFile } from '../data-directory.ts';
import type { BinaryState } from '../forward/binary-states.ts';
import type { DeviceCredential } from '../forward/device-sender.ts';
import type { DecoderSettings } from '../sources/decoder.ts';

const keySchema = z.object({
  keyId: z.string(),
  /** Base64url: the private scalar, and the uncompressed public point. */
  privateKey: z.string(),
  publicKey: z.string(),
  apiKey: z.string(),
  isRegistered: z.boolean(),
});
type DeviceKey = z.output<typeof keySchema>;

const deviceSchema = syncedAdoptionSchema.extend({
  address: z.string().optional(),
  key: keySchema,
  /** When this gateway learned that the device has other hardware. */
  hardwareSinceUs: z.number().optional(),
});
export type AdoptedDevice = z.output<typeof deviceSchema>;

/** A sensor that was not adopted before, or new hardware under an adopted sensor's id. */
export interface AdoptionChange {
  readonly adopted: AdoptedDevice;
  readonly isNewSensor: boolean;
  readonly isReplacement: boolean;
}

const fileSchema = z.object({
  devices: z.array(deviceSchema),
  votingMetrics: z.array(z.string()).optional(),
  ruleRevisions: z.record(z.string(), z.number()).optional(),
});

function generateKey(): DeviceKey {
  const pair = createECDH('prime256v1');
  const publicKey = pair.generateKeys('base64url');
  return {
    keyId: `gw-${randomBytes(6).toString('hex')}`,
    privateKey: Buffer.from(pair.getPrivateKey('hex').padStart(64, '0'), 'hex').toString('base64url'),
    publicKey,
    apiKey: createApiKey(randomBytes).text,
    isRegistered: false,
  };
}

function toCredential({ device, key }: AdoptedDevice): DeviceCredential {
  const point = Buffer.from(key.publicKey, 'base64url');
  const [x, y] = [point.toString('base64url', 1, 33), point.toString('base64url', 33)];
  return {
    name: `${device}/${key.keyId}`,
    key: createPrivateKey({ format: 'jwk', key: { kty: 'EC', crv: 'P-256', d: key.privateKey, x, y } }),
    apiKey: key.apiKey,
  };
}

/** Keeps a key that the platform has, or has yet to get. Replaces one that the platform has dropped. */
function keyFor({ key_id: registeredId }: Adoption, known: DeviceKey | undefined): DeviceKey {
  if (known?.keyId === registeredId) return Object.assign(known, { isRegistered: true });
  return known === undefined || known.isRegistered ? generateKey() : known;
}

/** A gateway of release 0.7.0 saved no `replaced_at`. */
const isReplaced = (known: AdoptedDevice, { sensor, replaced_at: replacedAt }: SyncedAdoption): boolean =>
  known.sensor !== sensor || (known.replaced_at !== undefined && (replacedAt ?? 0) > (known.replaced_at ?? 0));

/** The adopted devices and their keys. Saved, so that the gateway forwards while the API is down. */
export class Adoptions {
  /** False until the list has been read from the file or the platform. */
  isKnown = false;
  /** The rule revisions for which alarms have been restated. */
  ruleRevisions: GatewaySyncReply['rule_revisions'];
  readonly #file: StateFile<z.output<typeof fileSchema>>;
  readonly #credentials = new WeakMap<DeviceKey, DeviceCredential>();
  #bySensor = new Map<string, AdoptedDevice>();
  #byDevice = new Map<string, AdoptedDevice>();
  #votingMetrics: readonly string[] | undefined;

  constructor(directory: string) {
    this.#file = new StateFile(directory, 'devices.json', fileSchema);
  }

  async load(onDamaged: (path: string) => void): Promise<void> {
    const saved = await this.#file.read(onDamaged);
    if (saved === undefined) return;
    this.#index(saved.devices);
    this.#votingMetrics = saved.votingMetrics;
    this.ruleRevisions = saved.ruleRevisions;
  }

  async save(): Promise<void> {
    await this.#file.write({
      devices: [...this.#byDevice.values()],
      votingMetrics: this.#votingMetrics?.slice(),
      ruleRevisions: this.ruleRevisions,
    });
  }

  get devices(): AdoptedDevice[] {
    return [...this.#byDevice.values()];
  }

  isWatched(metric: string): boolean {
    return this.ruleRevisions === undefined || Object.hasOwn(this.ruleRevisions, metric);
  }

  get registeredCount(): number {
    return [...this.#byDevice.values()].filter(({ key }) => key.isRegistered).length;
  }

  deviceOf(sensor: string): string | undefined {
    return this.#bySensor.get(sensor)?.device;
  }

  fieldsOf(sensor: string): Adoption['fields'] {
    return this.#bySensor.get(sensor)?.fields ?? null;
  }

  /** While the list is unknown, no device's queued readings may be discarded. */
  mayBeAdopted(device: string): boolean {
    return !this.isKnown || this.#byDevice.has(device);
  }

  /** Whether the platform has deleted the newest reading of the state, or the one that it restates. */
  isDeleted({ device, metric, timeUs, restatedUs = 0 }: BinaryState): boolean {
    const voided = this.#byDevice.get(device)?.voided;
    return isVoided(voided, metric, timeUs) || isVoided(voided, metric, Math.max(timeUs, restatedUs));
  }

  /** Whether the state comes from hardware that has been replaced. Its queued readings can still bring it back. */
  isOfFormerHardware({ device, timeUs }: BinaryState): boolean {
    const { hardwareSinceUs = 0, replaced_at: replacedAt } = this.#byDevice.get(device) ?? {};
    return timeUs < Math.max(hardwareSinceUs, (replacedAt ?? 0) * 1e6);
  }

  canVote(metric: string): boolean {
    return this.#votingMetrics?.includes(metric) ?? true;
  }

  credentialOf(device: string): DeviceCredential | undefined {
    const adopted = this.#byDevice.get(device);
    if (adopted?.key.isRegistered !== true) return undefined;
    const credential = this.#credentials.get(adopted.key) ?? toCredential(adopted);
    this.#credentials.set(adopted.key, credential);
    return credential;
  }

  /** @returns whether they changed */
  setVotingMetrics(metrics: GatewaySyncReply['voting_metrics']): boolean {
    const isChanged = JSON.stringify(metrics) !== JSON.stringify(this.#votingMetrics);
    this.#votingMetrics = metrics;
    return isChanged;
  }

  replace(
    adopted: readonly SyncedAdoption[],
    addressOf: (sensor: string) => string | undefined,
    nowUs: number,
  ): AdoptionChange[] {
    const changes = adopted.map((adoption): AdoptionChange => {
      const known = this.#byDevice.get(adoption.device);
      const isReplacement = known !== undefined && isReplaced(known, adoption);
      const own = {
        address: addressOf(adoption.sensor) ?? this.#bySensor.get(adoption.sensor)?.address,
        key: keyFor(adoption, known?.key),
        hardwareSinceUs: isReplacement ? nowUs : known?.hardwareSinceUs,
      };
      return { adopted: { ...adoption, ...own }, isNewSensor: !this.#bySensor.has(adoption.sensor), isReplacement };
    });
    this.#index(changes.map((change) => change.adopted));
    return changes.filter(({ isNewSensor, isReplacement }) => isNewSensor || isReplacement);
  }

  /** Learns the addresses of adopted seismometers, such as after the loss of the data directory. Returns whether it did. */
  learnAddresses(addressOf: (sensor: string) => string | undefined): boolean {
    const unknown = [...this.#byDevice.values()].filter(
      ({ model, address }) => model !== null && address === undefined,
    );
    for (const device of unknown) device.address = addressOf(device.sensor);
    return unknown.some(({ address }) => address !== undefined);
  }

  unregisteredKeys(): GatewayKeysRequest['keys'] {
    return [...this.#byDevice.values()]
      .filter(({ key }) => !key.isRegistered)
      .map(({ device, key }) => ({ device, key_id: key.keyId, public_key: key.publicKey, api_key: key.apiKey }));
  }

  markRegistered(device: string): void {
    const adopted = this.#byDevice.get(device);
    if (adopted !== undefined) adopted.key.isRegistered = true;
  }

  decoderSettings(): DecoderSettings {
    const devices = [...this.#byDevice.values()];
    return {
      adopted: devices.map(({ sensor }) => sensor),
      shakes: Object.fromEntries(
        devices.flatMap(({ sensor, model, address }) =>
          model === null || address === undefined ? [] : [[address, { device: sensor, model }]],
        ),
      ),
      fields: Object.fromEntries(devices.flatMap(({ sensor, fields }) => (fields === null ? [] : [[sensor, fields]]))),
      storedMetrics: Object.fromEntries(devices.flatMap(({ sensor, metrics }) => (metrics ? [[sensor, metrics]] : []))),
      origins: Object.fromEntries(
        devices.map(({ sensor, origin = null, metric_origins: metrics = {}, replaced_at: replacedAt }) => {
          const isNewHardware = typeof replacedAt === 'number' && Object.keys(metrics).length === 0;
          return [sensor, { sensor: origin, metrics, isNewHardware }];
        }),
      ),
    };
  }

  #index(devices: readonly AdoptedDevice[]): void {
    this.#bySensor = new Map(devices.map((device) => [device.sensor, device]));
    this.#byDevice = new Map(devices.map((device) => [device.device, device]));
    this.isKnown = true;
  }
}
