import { pushApi } from '../../contracts/api/endpoints/deliveries.ts';
import { callApi } from '../api/api.ts';

/** Must not change between builds: browsers identify a service worker by its URL. */
const WORKER = '/push-worker.js';
/** Per-account storage key of the push endpoint last registered with the server. */
const endpointKey = (username: string): string => `telltale-push:${username}`;

export const isPushSupported = (): boolean => 'serviceWorker' in navigator && 'PushManager' in globalThis;

/** iOS offers web push only to apps on the Home Screen. `standalone` exists only there, and is false in a browser tab. */
export const needsHomeScreenInstall = (): boolean =>
  !isPushSupported() && navigator.maxTouchPoints > 0 && Reflect.get(navigator, 'standalone') === false;

/** Call it directly from a click: WebKit shows the permission prompt only within the gesture. */
export async function enablePush(username: string): Promise<'on' | 'denied' | 'noChannel'> {
  if ((await Notification.requestPermission()) !== 'granted') return 'denied';
  return (await subscribe(username)) ? 'on' : 'noChannel';
}

/** Registers again if the browser has replaced or dropped this account's subscription. Never prompts. */
export async function renewPushSubscription(username: string): Promise<void> {
  const registered = localStorage.getItem(endpointKey(username));
  if (registered === null || !isPushSupported() || Notification.permission !== 'granted') return;
  const current = await (await navigator.serviceWorker.getRegistration(WORKER))?.pushManager.getSubscription();
  if (current?.endpoint !== registered) await subscribe(username);
}

async function subscribe(username: string): Promise<boolean> {
  const [channel] = (await callApi(pushApi.list)).channels;
  if (channel === undefined) return false;
  const { pushManager } = await navigator.serviceWorker.register(WORKER);
  await navigator.serviceWorker.ready;
  const subscription = await pushManager.subscribe({
    userVisibleOnly: true,
    applicationServerKey: channel.public_key,
  });
  const { p256dh = '', auth = '' } = subscription.toJSON().keys ?? {};
  const label = /\(([^;)]+)/.exec(navigator.userAgent)?.[1] ?? 'Browser';
  await callApi(pushApi.add, { body: { endpoint: subscription.endpoint, keys: { p256dh, auth }, label } });
  localStorage.setItem(endpointKey(username), subscription.endpoint);
  return true;
}
