import { computed, signal } from '@preact/signals';
import type { Push, ResidentChoices } from '../seams.ts';
import { PushError, register, requestRemoval, requestTest } from './push-subscription.ts';
import { recall, remember } from './worker-memory.ts';

type State = Push['state']['value'];

/** The worker installs only after it has downloaded the offline page. */
const WORKER_TIMEOUT_MS = 30_000;
const RETRY_MS = 15_000;

export function createPush(choices: ResidentChoices): Push {
  const obstacle = findObstacle();
  const state = signal<State>(obstacle ?? idleState());
  const failure = signal<Push['failure']['value']>(undefined);
  let queue = Promise.resolve();
  let isRenewalDue = false;

  /** Runs actions in order, so that the last choice is the one that the server keeps. */
  function enqueue(action: () => Promise<void>): Promise<void> {
    if (obstacle !== undefined) return queue;
    return (queue = queue.then(action).catch((error: unknown) => {
      failure.value = error instanceof PushError ? error.failure : 'failed';
      if (state.peek() === 'working') state.value = idleState();
    }));
  }

  async function save(): Promise<void> {
    failure.value = undefined;
    const place = choices.place.peek() ?? (await recall('push'))?.place;
    if (place === undefined) throw new PushError('failed');
    const wish = {
      place: { name: place.name, lat: place.lat, lon: place.lon },
      language: choices.language.peek(),
      preferences: choices.preferences.peek(),
    };
    await register(await pushManager(), wish);
    await remember('push', wish);
    state.value = 'on';
  }

  /** Never prompts. */
  async function renew(): Promise<void> {
    if (Notification.permission !== 'granted') {
      if (state.peek() !== 'working') state.value = idleState();
      return;
    }
    if (state.peek() === 'denied') state.value = 'off';
    if (state.peek() !== 'on' && (await recall('push')) === undefined) return;
    isRenewalDue = true;
    // Pushes keep arriving while the server cannot be reached for a renewal.
    state.value = (await (await pushManager()).getSubscription()) === null ? 'working' : 'on';
    try {
      await save();
      isRenewalDue = false;
    } catch (error) {
      const isRefused = error instanceof PushError && ['full', 'unknown-service'].includes(error.failure);
      if (isRefused || (await (await pushManager()).getSubscription()) === null) state.value = 'off';
      throw error;
    }
  }

  computed(() => JSON.stringify([choices.place.value, choices.language.value, choices.preferences.value])).subscribe(
    () => void enqueue(renew),
  );
  const retry = (): void => {
    if (obstacle !== undefined || document.hidden) return;
    if (isRenewalDue || state.peek() !== 'on' || Notification.permission !== 'granted') void enqueue(renew);
  };
  addEventListener('online', retry);
  // `online` can come before the server is reachable, or not at all.
  setInterval(() => failure.peek() === 'offline' && retry(), RETRY_MS);
  document.addEventListener('visibilitychange', retry);

  return {
    state,
    failure,
    async subscribe() {
      if (obstacle !== undefined) return;
      // Before any await: WebKit shows the prompt only within the tap.
      const permission = Notification.requestPermission();
      state.value = 'working';
      await enqueue(async () => {
        if ((await permission) === 'granted') await save();
        else state.value = idleState();
      });
    },
    unsubscribe: () =>
      enqueue(async () => {
        failure.value = undefined;
        const subscription = await (await pushManager()).getSubscription();
        await remember('push', undefined);
        // If the server misses this, the push service tells it at the next push.
        if (subscription !== null)
          await Promise.all([subscription.unsubscribe(), requestRemoval(subscription).catch(() => undefined)]);
        state.value = idleState();
      }),
    sendTest: () =>
      enqueue(async () => {
        failure.value = undefined;
        const subscription = await (await pushManager()).getSubscription();
        if (subscription === null) state.value = idleState();
        else await requestTest(subscription);
      }),
  };
}

const idleState = (): State => (Notification.permission === 'denied' ? 'denied' : 'off');

function findObstacle(): State | undefined {
  if (!isSecureContext) return 'insecure';
  if ('serviceWorker' in navigator && 'PushManager' in globalThis && 'Notification' in globalThis) return undefined;
  // `standalone` exists only on iOS, and is false in a browser tab.
  return Reflect.get(navigator, 'standalone') === false ? 'needs-install' : 'unsupported';
}

/** The console's worker has the scope `/`, so `serviceWorker.ready` may resolve to the wrong registration. */
async function pushManager(): Promise<PushManager> {
  const deadlineMs = performance.now() + WORKER_TIMEOUT_MS;
  while (performance.now() < deadlineMs) {
    const registration = await navigator.serviceWorker.getRegistration('/public');
    if (registration?.active && registration.scope.endsWith('/public')) return registration.pushManager;
    await new Promise((resolve) => setTimeout(resolve, 200));
  }
  throw new PushError(navigator.onLine ? 'failed' : 'offline');
}
