import assert from 'node:assert/strict';
import type { Browser } from 'puppeteer-core';
import { closeChromium, openChromium } from './chromium.ts';
import { shows } from './console-browser.ts';
import { eventually } from './eventually.ts';

const VIEWPORT = { width: 390, height: 844, hasTouch: true, deviceScaleFactor: 0.5 };
const DEADLINE_MS = 60_000;

/** Browser code: a wall clock that is wrong, and `skippedMs`, which moves both clocks forward. */
const wrongClock = (errorMs: number): string => `{
  globalThis.skippedMs = 0;
  const [wall, monotonic] = [Date.now, performance.now.bind(performance)];
  performance.now = () => monotonic() + skippedMs;
  Date.now = () => wall() + ${errorMs} + skippedMs;
  Date = new Proxy(Date, { construct: (Real, given) => new Real(...(given.length > 0 ? given : [Date.now()])) });
}`;

/** Browser code: `listen()` measures the RMS level and the pitch of what reaches the speaker. */
const MICROPHONE = `{
  const { connect } = AudioNode.prototype;
  let analyser;
  AudioNode.prototype.connect = function (target, ...rest) {
    if (target instanceof AudioDestinationNode) connect.call(this, (analyser ??= this.context.createAnalyser()));
    return connect.call(this, target, ...rest);
  };
  window.listen = () => {
    const samples = new Float32Array(analyser.fftSize);
    analyser.getFloatTimeDomainData(samples);
    const cycles = samples.filter((sample, index) => sample > 0 && samples[index - 1] <= 0).length;
    return { level: Math.hypot(...samples) / Math.sqrt(samples.length), hz: (cycles * analyser.context.sampleRate) / samples.length };
  };
}`;

/** Service worker code: sets `hasShown` once a notification has been shown. */
const SHOWN_FLAG = `{
  const show = registration.showNotification.bind(registration);
  registration.showNotification = (...given) => show(...given).then(() => void (self.hasShown = true));
}`;

interface ShownNotification {
  readonly title: string;
  readonly body: string;
  readonly requireInteraction: boolean;
}

/** The public page on a phone. No push service can be reached, so `pushManager.subscribe` returns `subscription`. */
export async function openResidentPhone(url: string, subscription: object, clockErrorMs: number) {
  const chromium = await openChromium('full');
  try {
    const phone = await openPage(chromium, url, subscription, clockErrorMs);
    return { ...phone, [Symbol.asyncDispose]: () => closeChromium(chromium) };
  } catch (error) {
    await closeChromium(chromium);
    throw error;
  }
}

async function openPage(chromium: Browser, url: string, subscription: object, clockErrorMs: number) {
  const { origin } = new URL(url);
  // The default context, because private ones have no notifications.
  const settings = await chromium.target().createCDPSession();
  await settings.send('Browser.grantPermissions', { origin, permissions: ['notifications', 'wakeLockScreen'] });
  const [page = await chromium.newPage()] = await chromium.pages();
  const faults: string[] = [];
  page.on('pageerror', (error) => faults.push(String(error)));
  page.setDefaultTimeout(DEADLINE_MS);
  await page.setViewport(VIEWPORT);
  await page.evaluateOnNewDocument(`${wrongClock(clockErrorMs)} ${MICROPHONE}
    PushManager.prototype.subscribe = async () => ({ toJSON: () => (${JSON.stringify(subscription)}) });`);
  const session = await page.createCDPSession();
  let registrationId = '';
  session.on('ServiceWorker.workerRegistrationUpdated', ({ registrations }) => {
    registrationId = registrations.find(({ scopeURL }) => scopeURL === url)?.registrationId ?? registrationId;
  });
  await session.send('ServiceWorker.enable');
  await page.goto(url);

  return {
    page,
    faults,
    /** Real input, because only that allows sound. */
    async tap(name: string): Promise<void> {
      await shows(page, name, 'button, summary');
      await page.locator(`::-p-xpath((//button | //summary)[starts-with(normalize-space(.), "${name}")])`).click();
    },
    listen: () => page.evaluate('listen()') as Promise<{ level: number; hz: number }>,
    skipTime: (ms: number) => page.evaluate(`skippedMs += ${ms}`),
    /** Returns the notification that the service worker shows. */
    async deliverPush(payload: object): Promise<ShownNotification> {
      const target = await chromium.waitForTarget((each) => each.url().endsWith('/resident-worker.js'));
      const worker = (await target.worker()) ?? assert.fail('the service worker is not running');
      await worker.evaluate(`${wrongClock(clockErrorMs)} ${SHOWN_FLAG}`);
      await session.send('ServiceWorker.deliverPushMessage', { origin, registrationId, data: JSON.stringify(payload) });
      // Listing notifications makes Chromium forget those that are not on the screen yet.
      await eventually(async () => assert.ok(await worker.evaluate('self.hasShown'), 'none was shown'), DEADLINE_MS);
      return await eventually(async () => {
        const [shown] = (await page.evaluate(`navigator.serviceWorker.ready
          .then((registration) => registration.getNotifications())
          .then((all) => all.map(({ title, body, requireInteraction }) => ({ title, body, requireInteraction })))`)) as ShownNotification[];
        return shown ?? assert.fail('no notification is shown');
      }, DEADLINE_MS);
    },
  };
}
