import { signal } from '@preact/signals';
import { devicesApi } from '../../contracts/api/endpoints/devices.ts';
import { packsApi } from '../../contracts/api/endpoints/packs.ts';
import { callApi } from '../api/api.ts';
import { serverNowMs } from '../api/clock.ts';
import {
  PHONE_KEY_ID,
  generatePhoneKeyPair,
  signSamples,
  type MotionSample,
  type PhoneSigningKey,
} from './phone-packs.ts';

/** Stores this browser's device credentials in IndexedDB, so that it can resume as the same device after a reload. */

interface PhoneCredentials {
  readonly device: string;
  readonly apiKey: string;
  readonly signer: PhoneSigningKey;
}

const STORE = 'phones';

async function findPhoneCredentials(device: string): Promise<PhoneCredentials | undefined> {
  return (await withStore('readonly', (store) => store.get(device))) as PhoneCredentials | undefined;
}

async function savePhoneCredentials(phone: PhoneCredentials): Promise<void> {
  await withStore('readwrite', (store) => store.put(phone));
}

async function withStore(mode: IDBTransactionMode, operation: (store: IDBObjectStore) => IDBRequest): Promise<unknown> {
  const opening = indexedDB.open('telltale', 1);
  opening.onupgradeneeded = () => opening.result.createObjectStore(STORE, { keyPath: 'device' });
  const database = (await toPromise(opening)) as IDBDatabase;
  try {
    return await toPromise(operation(database.transaction(STORE, mode).objectStore(STORE)));
  } finally {
    database.close();
  }
}

async function toPromise(request: IDBRequest): Promise<unknown> {
  return await new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error ?? new Error('IndexedDB is unavailable'));
  });
}

/** Turns this browser into a device that sends accelerometer readings while the console is open. */

export interface PhoneSensorStatus {
  readonly device: string;
  /** Why ingest rejected the last message; null if it was accepted. */
  readonly refused: string | null;
}

export const phoneSensorStatus = signal<PhoneSensorStatus | undefined>(undefined);

/** The device has no accelerometer, or the browser denies access to it. */
export class MotionUnavailableError extends Error {}

const SAMPLE_MS = 32;
const PACK_MS = 1000;
/** Maximum number of signed envelopes waiting to be sent: one minute of readings. */
const MAX_QUEUED_ENVELOPES = 60;
const MOTION_TIMEOUT_MS = 3000;
/** The first nonce is the Unix time in seconds times this factor; see section 3 of docs/protocol.md. */
const NONCES_PER_S = 2 ** 20;

let stop: (() => void) | undefined;

/** Starts sending readings, first registering this browser as a device if it is not yet one. */
export async function startPhoneSensor(description: { readonly id: string }): Promise<void> {
  const device = description.id;
  await waitForMotion();
  const phone = (await findPhoneCredentials(device)) ?? (await register(description));
  stopPhoneSensor();
  stop = startSending(phone);
  phoneSensorStatus.value = { device, refused: null };
}

export function stopPhoneSensor(): void {
  stop?.();
  stop = undefined;
  phoneSensorStatus.value = undefined;
}

/** @param description fields of `POST /v1/devices` */
async function register(description: { readonly id: string }): Promise<PhoneCredentials> {
  const { signer, publicKey } = await generatePhoneKeyPair();
  const body = { ...description, public_key: publicKey, key_id: PHONE_KEY_ID };
  const { api_key: apiKey } = await callApi(devicesApi.add, { body });
  const phone = { device: description.id, signer, apiKey: apiKey ?? '' };
  await savePhoneCredentials(phone);
  return phone;
}

/** iOS requires a permission request, which must follow a user gesture. */
interface MotionPermissionApi {
  readonly requestPermission?: () => Promise<'granted' | 'denied'>;
}

async function waitForMotion(): Promise<void> {
  if (!('DeviceMotionEvent' in globalThis)) throw new MotionUnavailableError();
  const motionApi = DeviceMotionEvent as unknown as MotionPermissionApi;
  const permission = await motionApi.requestPermission?.();
  if (permission === 'denied') throw new MotionUnavailableError();
  await new Promise<void>((resolve, reject) => {
    const end = (then: () => void): void => {
      removeEventListener('devicemotion', onMotion);
      clearTimeout(timer);
      then();
    };
    // Computers without a sensor fire one motion event with null values.
    const onMotion = (event: DeviceMotionEvent): void => {
      if (valuesOf(event) !== undefined) end(resolve);
    };
    const timer = setTimeout(() => end(() => reject(new MotionUnavailableError())), MOTION_TIMEOUT_MS);
    addEventListener('devicemotion', onMotion);
  });
}

function valuesOf({
  accelerationIncludingGravity: acceleration,
}: DeviceMotionEvent): MotionSample['values'] | undefined {
  const { x, y, z } = acceleration ?? {};
  return typeof x === 'number' && typeof y === 'number' && typeof z === 'number' ? [x, y, z] : undefined;
}

function startSending({ device, signer, apiKey }: PhoneCredentials): () => void {
  let samples: MotionSample[] = [];
  let nonce = Math.floor(serverNowMs() / 1000) * NONCES_PER_S;
  let isSending = false;
  const queue: string[] = [];
  const onMotion = (event: DeviceMotionEvent): void => {
    const [values, atMs] = [valuesOf(event), serverNowMs()];
    // Accept slightly early samples rather than dropping them.
    if (values === undefined || atMs - (samples.at(-1)?.atMs ?? 0) < SAMPLE_MS * 0.8) return;
    samples.push({ atMs, values });
  };
  const send = async (): Promise<void> => {
    if (samples.length > 0) {
      const taken = samples;
      samples = [];
      queue.push(await signSamples(taken, { device, signer, nonce: (nonce += 1), atMs: serverNowMs() }));
      if (queue.length > MAX_QUEUED_ENVELOPES) queue.shift();
    }
    if (isSending) return;
    isSending = true;
    try {
      for (let [envelope] = queue; envelope !== undefined; [envelope] = queue) {
        const body = { api_key: apiKey, envelope };
        const { refused } = await callApi(packsApi.send, { body });
        if (phoneSensorStatus.value !== undefined)
          phoneSensorStatus.value = { device, refused: refused?.detail ?? null };
        // Overload and rate limiting are temporary: keep the envelope for a retry.
        if (refused !== null && (refused.status === 503 || refused.status === 429)) break;
        queue.shift();
      }
    } catch {
      // The envelope stays queued and is retried on the next tick.
    } finally {
      isSending = false;
    }
  };
  addEventListener('devicemotion', onMotion);
  const timer = setInterval(() => void send(), PACK_MS);
  return () => {
    clearInterval(timer);
    removeEventListener('devicemotion', onMotion);
  };
}
