/** Shows what the platform pushes to this browser, while no page of the console is open too. Its address stays the same. */

interface Lasting extends Event {
  waitUntil(done: Promise<unknown>): void;
}
interface PushedEvent extends Lasting {
  readonly data: { json(): unknown } | null;
}
interface ClickedEvent extends Lasting {
  readonly notification: Notification;
}
/** The types of the browser are those of pages. */
interface PushScope extends EventTarget {
  readonly registration: ServiceWorkerRegistration;
  readonly clients: { openWindow(url: string): Promise<unknown> };
}
/** See services/notifier/channels/push-body.ts. */
interface Pushed {
  readonly id: string;
  readonly title: string;
  readonly body: string;
  readonly url: string;
  /** The same for all messages about one alert, so that its end replaces its start. */
  readonly tag?: string;
  readonly requireInteraction?: boolean;
  readonly renotify?: boolean;
}

const scope = globalThis as unknown as PushScope;

scope.addEventListener('push', (event) => {
  const pushed = (event as PushedEvent).data?.json() as Pushed | undefined;
  if (pushed === undefined) return;
  const { id, title, body, url, tag = id, requireInteraction = false, renotify = requireInteraction } = pushed;
  // Without `renotify`, a message that replaces another one makes no sound.
  const options = { body, tag, requireInteraction, renotify, data: url };
  (event as PushedEvent).waitUntil(scope.registration.showNotification(title, options));
});

const RENEW = {
  en: ['Alerts to this browser have stopped', 'Open Telltale to turn them on again.'],
  es: ['Este navegador ha dejado de recibir alertas', 'Abre Telltale para activarlas de nuevo.'],
} as const;

// A service worker has no session, so it cannot register the new subscription. The console does when it opens: see live/push.ts.
scope.addEventListener('pushsubscriptionchange', (event) => {
  const [title, body] = RENEW[navigator.language.startsWith('es') ? 'es' : 'en'];
  const options = { body, tag: 'renew-subscription', requireInteraction: true, data: '/' };
  (event as Lasting).waitUntil(scope.registration.showNotification(title, options));
});

scope.addEventListener('notificationclick', (event) => {
  const { notification } = event as ClickedEvent;
  notification.close();
  (event as ClickedEvent).waitUntil(scope.clients.openWindow(String(notification.data)));
});
