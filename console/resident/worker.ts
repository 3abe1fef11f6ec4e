/** The service worker of `/public`. It stores the page's code, and never an answer of the API. */
import { handlePushEvents } from './live/worker-push.ts';
import { parseRelease } from './release/release.ts';

/** Set by build/resident-app.ts. */
declare const OFFLINE: { readonly version: string; readonly files: readonly string[] };

interface WorkerEvent extends Event {
  readonly request: Request;
  waitUntil(done: Promise<unknown>): void;
  respondWith(response: Promise<Response>): void;
}

const PAGE = '/public';
const PREFIX = 'resident-';
const CACHE = PREFIX + OFFLINE.version;
/** After an earthquake, a congested network hangs more often than it fails. */
const NETWORK_WAIT_MS = 2000;

const scope = globalThis as unknown as EventTarget & { skipWaiting(): Promise<void> };
const on = (type: string, handle: (event: WorkerEvent) => void): void =>
  addEventListener(type, (event) => handle(event as WorkerEvent));

async function install(): Promise<void> {
  const page = await fetch(PAGE, { cache: 'reload' });
  const needed = parseRelease(await page.clone().text());
  // During an upgrade, the page can come from another release than this worker, and would not start offline.
  if (needed.length === 0 || needed.some((path) => !OFFLINE.files.includes(path)))
    throw new Error('the page is not of this release');
  const cache = await caches.open(CACHE);
  await cache.addAll([...OFFLINE.files]);
  await cache.put(PAGE, page);
  await scope.skipWaiting();
}

async function deleteOldCaches(): Promise<void> {
  const old = (await caches.keys()).filter((name) => name.startsWith(PREFIX) && name !== CACHE);
  await Promise.all(old.map((name) => caches.delete(name)));
}

const findStored = (path: string) => caches.match(path, { cacheName: CACHE, ignoreVary: true });

async function loadPage(request: Request): Promise<Response> {
  const fresh = fetch(request);
  const timeout = new Promise<undefined>((resolve) => setTimeout(() => resolve(undefined), NETWORK_WAIT_MS));
  const response = await Promise.race([fresh.catch(() => undefined), timeout]);
  if (response !== undefined && response.status < 500) return response;
  return (await findStored(PAGE)) ?? (await fresh);
}

on('install', (event) => event.waitUntil(install()));
on('activate', (event) => event.waitUntil(deleteOldCaches()));
on('fetch', (event) => {
  const { request } = event;
  const { pathname } = new URL(request.url);
  if (request.mode === 'navigate') event.respondWith(loadPage(request));
  else if (OFFLINE.files.includes(pathname))
    event.respondWith(findStored(pathname).then((stored) => stored ?? fetch(request)));
});
handlePushEvents(scope);
