import type { ResidentPushPayload } from '../../../contracts/residents/push-payload.ts';
import { describeNotification, isSuperseded, timeOfArrivalMs } from './push-notification.ts';
import { KEY_PATH, register } from './push-subscription.ts';
import { recall } from './worker-memory.ts';

/** Declared here because the project compiles against the DOM types, not the service worker types. */
interface PushScope extends EventTarget {
  readonly registration: ServiceWorkerRegistration;
  readonly clients: {
    matchAll(options: { type: 'window' }): Promise<readonly { focus(): Promise<unknown> }[]>;
    openWindow(url: string): Promise<unknown>;
  };
}
interface WorkerEvent extends Event {
  readonly data: { json(): unknown } | null;
  readonly notification: Notification;
  waitUntil(done: Promise<unknown>): void;
}

/** Neither storage nor the server may hold up a warning for longer. */
const MAX_WAIT_MS = 1000;

export function handlePushEvents(worker: EventTarget): void {
  const { registration, clients } = worker as PushScope;
  const on = (type: string, handle: (event: WorkerEvent) => Promise<unknown>): void =>
    worker.addEventListener(type, (event) => (event as WorkerEvent).waitUntil(handle(event as WorkerEvent)));

  // Chromium forgets a notification if it lists them before that one is on the screen. So a push lists them before it
  // shows its own, and again only if it overlapped with another push or came out of order.
  const list = async (): Promise<readonly Notification[]> => (await promptly(registration.getNotifications())) ?? [];
  let [unshown, hasOverlap] = [0, false];

  on('push', async ({ data }) => {
    if (data === null) return;
    const payload = data.json() as ResidentPushPayload;
    let shown: readonly Notification[] = [];
    hasOverlap = unshown > 0;
    unshown += 1;
    const listing = hasOverlap
      ? undefined
      : list().then(
          (all) => (shown = all),
          () => undefined,
        );
    const own = await show(registration, payload, () => shown).finally(() => (unshown -= 1));
    await listing;
    if (unshown === 0 && (hasOverlap || isSuperseded(own, shown))) shown = await list();
    const closings = (payload.closes ?? []).map((url) => ({ ...own, data: url }));
    for (const each of shown) if (isSuperseded(each, [own, ...closings, ...shown])) each.close();
  });

  on('notificationclick', async ({ notification }) => {
    notification.close();
    // An open page already shows the earthquake, and navigating it would end its permission to sound.
    const [page] = await clients.matchAll({ type: 'window' });
    await (page?.focus() ?? clients.openWindow(String(notification.data)));
  });

  on('pushsubscriptionchange', async () => {
    const wish = await recall('push');
    if (wish !== undefined) await register(registration.pushManager, wish);
  });
}

/** @param getShown never waits for the list of notifications */
async function show(
  registration: ServiceWorkerRegistration,
  payload: ResidentPushPayload,
  getShown: () => readonly Notification[],
) {
  const [offsetMs = 0, wish] = await Promise.all([promptly(recall('clockOffsetMs')), promptly(recall('push'))]);
  const nowMs = await timeOfArrivalMs(payload.sentMs, Date.now() + offsetMs, () => promptly(fetchServerTimeMs()));
  const { title, options } = describeNotification(payload, nowMs, wish?.place.name, getShown());
  await registration.showNotification(title, options);
  return options;
}

async function fetchServerTimeMs(): Promise<number | undefined> {
  const { headers } = await fetch(KEY_PATH, { cache: 'no-store', credentials: 'omit' });
  // The header is rounded down to the second.
  return Date.parse(headers.get('date') ?? '') + 500 || undefined;
}

const promptly = <Result>(work: Promise<Result>): Promise<Result | undefined> =>
  Promise.race([work.catch(() => undefined), new Promise<undefined>((resolve) => setTimeout(resolve, MAX_WAIT_MS))]);
