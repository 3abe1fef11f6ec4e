import assert from 'node:assert/strict';
import type { Browser, Page } from 'puppeteer-core';
import type { ResidentPushPayload } from '../../contracts/residents/push-payload.ts';
import { openChromium } from '../../testbed/browser/chromium.ts';
import { closeChromium } from './chromium.ts';
import { shows } from './console-browser.ts';
import { eventually } from './eventually.ts';
import { HookReceiver } from './hook-receiver.ts';
import { clock, MICROPHONE, network, RECORDER, SHOWN_FLAG } from './phone-probes.ts';
import { PhoneRecord, type PhoneEvent, type ShownNotification } from './phone-record.ts';

const VIEWPORT = { width: 390, height: 844, hasTouch: true, deviceScaleFactor: 0.5 };
const DEADLINE_MS = 60_000;
/** Timers fire in order, so after this one the page's own, of 200 ms during a warning, has fired too. */
const NEXT_TICK = 'new Promise((resolve) => setTimeout(resolve, 201))';

interface Conditions {
  readonly clockErrorMs?: number;
  /** How long the phone is suspended while its first `hello` waits. */
  readonly stallMs?: number;
  /** As behind a proxy that refuses WebSockets. */
  readonly isSocketBlocked?: boolean;
}

export type ResidentPhone = Awaited<ReturnType<typeof openPhone>>;

/** Phones without notifications, which cost a fraction of the CPU time. They share nothing but the browser's process. */
export async function startPhones() {
  const chromium = await openChromium();
  // It has no handler for CONNECT. Chromium tunnels every WebSocket through the proxy for HTTPS, but no plain HTTP.
  const proxy = await new HookReceiver().start();
  const blocking = { proxyServer: `https=127.0.0.1:${proxy.port}`, proxyBypassList: ['<-loopback>'] };
  return {
    async open(name: string, url: string, conditions: Conditions = {}): Promise<ResidentPhone> {
      const context = await chromium.createBrowserContext(conditions.isSocketBlocked === true ? blocking : {});
      return await openPhone(await context.newPage(), name, url, conditions);
    },
    async [Symbol.asyncDispose](): Promise<void> {
      await using _proxy = proxy;
      await closeChromium(chromium);
    },
  };
}

/** No push service can be reached, so `pushManager.subscribe` returns `subscription`. */
export async function openPhoneWithPush(url: string, subscription: object, clockErrorMs: number) {
  const chromium = await openChromium('full');
  try {
    const phone = await openPushPage(chromium, url, subscription, clockErrorMs);
    return { ...phone, [Symbol.asyncDispose]: () => closeChromium(chromium) };
  } catch (error) {
    await closeChromium(chromium);
    throw error;
  }
}

async function openPushPage(chromium: Browser, url: string, subscription: object, clockErrorMs: number) {
  const { origin } = new URL(url);
  // The default context, because private ones have no notifications.
  const settings = await chromium.target().createCDPSession();
  await settings.send('Browser.grantPermissions', { origin, permissions: ['notifications', 'wakeLockScreen'] });
  const [page = await chromium.newPage()] = await chromium.pages();
  await page.evaluateOnNewDocument(
    `PushManager.prototype.subscribe = async () => ({ toJSON: () => (${JSON.stringify(subscription)}) });`,
  );
  const session = await page.createCDPSession();
  let registrationId = '';
  session.on('ServiceWorker.workerRegistrationUpdated', ({ registrations }) => {
    registrationId = registrations.find(({ scopeURL }) => scopeURL === url)?.registrationId ?? registrationId;
  });
  await session.send('ServiceWorker.enable');
  const phone = await openPhone(page, 'with push', url, { clockErrorMs });

  // Attached at once, because an idle service worker is stopped unless it is being debugged.
  const target = await chromium.waitForTarget((each) => each.url().endsWith('/resident-worker.js'), {
    timeout: DEADLINE_MS,
  });
  const worker = (await target.worker()) ?? assert.fail('the service worker is not running');

  /** Returns the notification that the service worker shows, once it has replaced the earlier ones. */
  async function deliverPush(payload: ResidentPushPayload): Promise<ShownNotification> {
    await worker.evaluate(`${clock(clockErrorMs)} ${SHOWN_FLAG}`);
    await session.send('ServiceWorker.deliverPushMessage', { origin, registrationId, data: JSON.stringify(payload) });
    // Listing notifications makes Chromium forget those that are not on the screen yet.
    await eventually(async () => assert.ok(await worker.evaluate('self.hasShown'), 'none was shown'), DEADLINE_MS);
    const shown = await eventually(async () => {
      const all = (await page.evaluate(`navigator.serviceWorker.ready
          .then((registration) => registration.getNotifications())
          .then((all) => all.map(({ title, body, requireInteraction, silent }) =>
            ({ title, body, requireInteraction, isSilent: silent === true })))`)) as ShownNotification[];
      assert.equal(all.length, 1, `notifications on the screen: ${JSON.stringify(all)}`);
      return all[0]!;
    }, DEADLINE_MS);
    phone.record.add({ kind: 'push', atMs: payload.sentMs, ...shown });
    return shown;
  }
  return { ...phone, deliverPush };
}

async function openPhone(page: Page, name: string, url: string, { clockErrorMs = 0, stallMs = 0 }: Conditions) {
  const [record, faults] = [new PhoneRecord(name), new Array<string>()];
  page.on('pageerror', (error) => faults.push(`${name}: ${String(error)}`));
  page.setDefaultTimeout(DEADLINE_MS);
  await page.setViewport(VIEWPORT);
  await page.exposeFunction('record', (event: PhoneEvent) => record.add(event));
  await page.evaluateOnNewDocument(`${clock(clockErrorMs)} ${RECORDER} ${network(stallMs)} ${MICROPHONE}`);
  await page.goto(url);

  return {
    page,
    record,
    faults,
    /** Real input, because only that allows sound. */
    async tap(label: string): Promise<void> {
      await shows(page, label, 'button, summary');
      await page.locator(`::-p-xpath((//button | //summary)[starts-with(normalize-space(.), "${label}")])`).click();
    },
    listen: () => page.evaluate('listen()') as Promise<{ level: number; hz: number }>,
    /** Holds the phone's time at this moment, or at its own if that is later, and lets a warning catch up. */
    skipTo: (ms: number) => page.evaluate(`skipTo(${ms}), ${NEXT_TICK}`),
  };
}
