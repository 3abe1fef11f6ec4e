/** The requests of the page and its service worker to contracts/api/endpoints/public-push.ts. */
import { coarsenResidentPosition } from '../../../core/geo/coarsen.ts';
import type { Preferences } from '../../../core/place-warning/decide.ts';
import type { ResidentLanguage } from '../../../core/residents/wording.ts';
import type { Push, ResidentPlace } from '../seams.ts';

export interface PushWish {
  readonly place: ResidentPlace;
  readonly language: ResidentLanguage;
  /** Absent if release 0.4.0 stored the wish. */
  readonly preferences?: Preferences;
}

export const KEY_PATH = '/v1/public/push/key';
const SUBSCRIPTION_PATH = '/v1/public/push/subscription';
const TIMEOUT_MS = 15_000;

type Failure = NonNullable<Push['failure']['value']>;

const FAILURES: Readonly<Record<string, Failure>> = {
  'too-many-subscribers': 'full',
  'push-service-unknown': 'unknown-service',
};

export class PushError extends Error {
  readonly failure: Failure;

  constructor(failure: Failure) {
    super(`Push request failed: ${failure}`);
    this.failure = failure;
  }
}

/** Subscribes the browser if necessary, and stores or renews the subscription on the server. */
export async function register(manager: PushManager, { place, language, preferences }: PushWish): Promise<void> {
  const { public_key: encoded } = (await (await request('GET', KEY_PATH)).json()) as { public_key: string };
  const key = Uint8Array.from(atob(encoded.replaceAll('-', '+').replaceAll('_', '/')), (byte) => byte.charCodeAt(0));
  // A browser refuses to subscribe while it has a subscription for another key.
  const existing = await manager.getSubscription();
  const existingKey = existing?.options.applicationServerKey;
  if (existingKey && new Uint8Array(existingKey).join() !== key.join()) await existing.unsubscribe();
  const subscription = await manager.subscribe({ userVisibleOnly: true, applicationServerKey: key });
  // The exact position never leaves the device.
  const { lat, lon } = coarsenResidentPosition(place);
  await request('PUT', SUBSCRIPTION_PATH, {
    ...identify(subscription),
    position: { type: 'Point', coordinates: [lon, lat] },
    language,
    min_intensity: preferences?.minIntensity,
    drills: preferences?.drills,
  });
}

export const requestRemoval = (subscription: PushSubscription): Promise<unknown> =>
  request('POST', `${SUBSCRIPTION_PATH}/removal`, identify(subscription));

export const requestTest = (subscription: PushSubscription): Promise<unknown> =>
  request('POST', `${SUBSCRIPTION_PATH}/tests`, identify(subscription));

function identify(subscription: PushSubscription): object {
  const { endpoint, keys } = subscription.toJSON();
  return { subscription: { endpoint, keys } };
}

async function request(method: string, path: string, body?: object): Promise<Response> {
  const response = await fetch(path, {
    method,
    credentials: 'omit',
    cache: 'no-store',
    signal: AbortSignal.timeout(TIMEOUT_MS),
    ...(body && { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }),
  }).catch(() => {
    throw new PushError('offline');
  });
  if (response.ok) return response;
  const { code = '' } = (await response.json().catch(() => ({}))) as { code?: string };
  throw new PushError(FAILURES[code] ?? (response.status === 429 ? 'too-many' : 'failed'));
}
