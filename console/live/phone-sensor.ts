import { signal } from '@preact/signals';
import { addedDeviceSchema } from '../../contracts/api/devices.ts';
import { packResultSchema } from '../../contracts/api/packs.ts';
import { ask } from '../api/api.ts';
import { nowMs } from '../api/clock.ts';
import { findPhone, keepPhone, type KnownPhone } from './phone-keys.ts';
import { KEY_ID, makePhoneKey, signSamples, type Sample } from './phone-packs.ts';

/** This browser as a device: it measures while the console is open. */

export interface Measuring {
  readonly device: string;
  /** Why the last pack was refused; null while all is well. */
  readonly refused: string | null;
}

export const measuring = signal<Measuring | undefined>(undefined);

/** Nothing here can be felt: no sensor, or the browser does not let the page have it. */
export class NoMotion extends Error {}

const SAMPLE_MS = 32;
const PACK_MS = 1000;
/** Signed ones that wait for ingest: a minute of them. */
const MOST_KEPT = 60;
const FELT_WITHIN_MS = 3000;
/** Nonces of a second begin here: as section 3 of docs/protocol.md has it. */
const NONCES_PER_S = 2 ** 20;

let stop: (() => void) | undefined;

/** Registers this browser as a device when it is new, and begins. */
export async function measureHere(device: string, at: { readonly lat: number; readonly lon: number }): Promise<void> {
  await untilFelt();
  const phone = (await findPhone(device)) ?? (await register(device, at));
  stopMeasuring();
  stop = begin(phone);
  measuring.value = { device, refused: null };
}

export function stopMeasuring(): void {
  stop?.();
  stop = undefined;
  measuring.value = undefined;
}

async function register(device: string, { lat, lon }: { lat: number; lon: number }): Promise<KnownPhone> {
  const { signer, publicKey } = await makePhoneKey();
  const position = { type: 'Point', coordinates: [lon, lat] };
  const body = { id: device, position, public_key: publicKey, key_id: KEY_ID };
  const { api_key: apiKey } = await ask(addedDeviceSchema, '/v1/devices', { method: 'POST', body });
  const phone = { device, signer, apiKey: apiKey ?? '' };
  await keepPhone(phone);
  return phone;
}

/** Browsers of iPhones ask whoever holds it, and only after a tap. */
interface Asking {
  readonly requestPermission?: () => Promise<'granted' | 'denied'>;
}

async function untilFelt(): Promise<void> {
  if (!('DeviceMotionEvent' in globalThis)) throw new NoMotion();
  const asking = DeviceMotionEvent as unknown as Asking;
  const answer = await asking.requestPermission?.();
  if (answer === 'denied') throw new NoMotion();
  await new Promise<void>((resolve, reject) => {
    const end = (then: () => void): void => {
      removeEventListener('devicemotion', feel);
      clearTimeout(timer);
      then();
    };
    // Computers without a sensor tell of one motion without any values.
    const feel = (event: DeviceMotionEvent): void => {
      if (valuesOf(event) !== undefined) end(resolve);
    };
    const timer = setTimeout(() => end(() => reject(new NoMotion())), FELT_WITHIN_MS);
    addEventListener('devicemotion', feel);
  });
}

function valuesOf({ accelerationIncludingGravity: felt }: DeviceMotionEvent): Sample['values'] | undefined {
  const { x, y, z } = felt ?? {};
  return typeof x === 'number' && typeof y === 'number' && typeof z === 'number' ? [x, y, z] : undefined;
}

function begin({ device, signer, apiKey }: KnownPhone): () => void {
  let samples: Sample[] = [];
  let nonce = Math.floor(nowMs() / 1000) * NONCES_PER_S;
  let isSending = false;
  const waiting: string[] = [];
  const feel = (event: DeviceMotionEvent): void => {
    const [values, atMs] = [valuesOf(event), nowMs()];
    // A little early is better than a sample that is left out.
    if (values === undefined || atMs - (samples.at(-1)?.atMs ?? 0) < SAMPLE_MS * 0.8) return;
    samples.push({ atMs, values });
  };
  const send = async (): Promise<void> => {
    if (samples.length > 0) {
      const taken = samples;
      samples = [];
      waiting.push(await signSamples(taken, { device, signer, nonce: (nonce += 1), atMs: nowMs() }));
      if (waiting.length > MOST_KEPT) waiting.shift();
    }
    if (isSending) return;
    isSending = true;
    try {
      for (let [envelope] = waiting; envelope !== undefined; [envelope] = waiting) {
        const body = { api_key: apiKey, envelope };
        const { refused } = await ask(packResultSchema, '/v1/packs', { method: 'POST', body });
        if (measuring.value !== undefined) measuring.value = { device, refused: refused?.detail ?? null };
        // Those are sent again, as they are.
        if (refused !== null && (refused.status === 503 || refused.status === 429)) break;
        waiting.shift();
      }
    } catch {
      // It is sent with the next one.
    } finally {
      isSending = false;
    }
  };
  addEventListener('devicemotion', feel);
  const timer = setInterval(() => void send(), PACK_MS);
  return () => {
    clearInterval(timer);
    removeEventListener('devicemotion', feel);
  };
}
