import assert from 'node:assert/strict';
import { test } from 'node:test';
import { publicStatusPageSchema, type PublicAlert } from '../../contracts/api/public.ts';
import type { ResidentPushPayload } from '../../contracts/residents/push-payload.ts';
import { distanceM } from '../../core/geo/position.ts';
import { reliableMagnitude } from '../../core/place-warning/decide.ts';
import { withRedis } from '../../testbed/stack/clients.ts';
import { settleAll } from '../../testbed/stack/stack.ts';
import { PushBrowser } from '../support/channels/push-browser.ts';
import { ApiClient } from '../support/compat/api-client.ts';
import { fill, shows } from '../support/console-browser.ts';
import { eventually } from '../support/eventually.ts';
import { HookReceiver } from '../support/hook-receiver.ts';
import { startWithMovableClock } from '../support/movable-clock.ts';
import type { PhoneRecord } from '../support/phone-record.ts';
import { startPlatform, type TestPlatform } from '../support/platform.ts';
import { registerRecordedNetwork } from '../support/recorded-network.ts';
import { openPhoneWithPush, startPhones, type ResidentPhone } from '../support/resident-phone.ts';
import {
  assertAgreement,
  assertNowEnds,
  assertPushes,
  assertSteadyWarning,
  milestonesOf,
} from '../support/steady-warning.ts';
import { untilAssociated } from '../support/worker-progress.ts';

const MEXICO_CITY = { lat: 19.43, lon: -99.13 };
/** Close enough to the epicentre for the alarm by any estimate, which Mexico City is not. */
const OMETEPEC = { lat: 16.69, lon: -98.41 };
const CLOCK_ERROR_MS = 120_000;
/** How far the phones' time moves at once, until and after "Stay covered". */
const STEP_MS = { counting: 1000, covered: 10_000 };
const FINAL_AFTER_MS = 200_000;
const REPLAY_DEADLINE_MS = 90_000;
/** The live alert and its backtest each sample the posterior, and waver by up to 0.2. */
const MAGNITUDE_TOLERANCE = 0.45;

test('residents get one steady warning of a recorded earthquake, also without a socket, across a reload and with a wrong clock', async (t) => {
  await using pushService = await new HookReceiver().start();
  pushService.respond = () => ({ status: 201 });
  await using platform = await startPlatform({
    TELLTALE_API_PUBLIC_PAGE: 'true',
    TELLTALE_API_PUSH_SERVICES: pushService.url,
    TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1',
  });
  const starting = platform.start('api');
  await using notifier = await startWithMovableClock(platform, 'notifier').finally(() => starting);
  const admin = await new ApiClient(platform.consoleUrl).signInByLink(await platform.createWelcomeLink());
  const network = await registerRecordedNetwork(admin, platform.ingestUrl);
  await platform.applyRules('deploy/rules/earthquake.json');

  const keys = new PushBrowser();
  const url = `${platform.consoleUrl}/public`;
  await using phone = await openPhoneWithPush(url, keys.target(`${pushService.url}/phone`), CLOCK_ERROR_MS);
  const { page } = phone;
  await fill(page, 'Your town', 'Mexico City');
  await phone.tap('Mexico City');
  await phone.tap('Warn me on this phone');
  await shows(page, 'This phone is subscribed, but cannot be warned now.');
  await turnOnAlarmMode(phone);
  await shows(page, /The sensors are offline.* Alarm mode cannot warn you now\./);
  assert.equal((await phone.listen()).level, 0);

  const link = `${url}?place=Mexico City&lat=${MEXICO_CITY.lat}&lon=${MEXICO_CITY.lon}`;
  await using phones = await startPhones();
  const blocked = await phones.open('socket blocked', link, { isSocketBlocked: true });
  const reloaded = await phones.open('reloaded', link);
  const fast = await phones.open('clock 10 minutes fast', link, { clockErrorMs: 600_000, stallMs: 11_000 });
  const near = await phones.open('Ometepec', `${url}?place=Ometepec&lat=${OMETEPEC.lat}&lon=${OMETEPEC.lon}`);
  for (const each of [blocked, reloaded, fast, near]) await turnOnAlarmMode(each);
  await reloaded.page.evaluate('navigator.serviceWorker.ready.then(() => true)');
  const inCity = [phone, blocked, reloaded, fast];

  const readPush = (index: number) =>
    keys.read(pushService.posts[index] ?? assert.fail('no push was sent')) as unknown as ResidentPushPayload;
  const deliverPushes = async (): Promise<void> => {
    for (let next = phone.record.all('push').length; next < pushService.posts.length; next += 1)
      await phone.deliverPush(readPush(next));
  };
  const checkFirstPush = async (): Promise<void> => {
    const payload = await eventually(() => readPush(0), REPLAY_DEADLINE_MS);
    const { arrivalMs = NaN, endsMs, intensity = 0 } = payload.warning;
    assert.equal(payload.title, 'Earthquake! Drop, cover and hold on');
    // The server has only a rounded position, and names its borough. The service worker knows the chosen name.
    assert.match(payload.body, / shaking in Cuauhtémoc in \d+ s\.$/);
    assert.ok(Number(pushService.posts[0]?.headers['ttl']) <= Math.ceil((endsMs - payload.sentMs) / 1000));
    const deliveredMs = Date.now();
    const shown = await phone.deliverPush(payload);
    assert.deepEqual([shown.title, shown.requireInteraction], [payload.title, intensity >= 4]);
    assertSecondsLeft(/in Mexico City in (\d+) s/.exec(shown.body)?.[1], arrivalMs, deliveredMs);
  };

  const { originMs, sent } = network.replay();
  let isShown = process.env['TELLTALE_TEST_SHOW_RECORD'] === 'true';
  try {
    await settleAll([sent, checkFirstPush(), reloadOffline(reloaded), hearAndSilenceSiren(near)]);
    await withRedis(platform.stores.redisUrl, untilAssociated);
    // Without a worker the alert stays as it is, so the rest of the warning need not run in real time.
    await platform.stop('worker');
    const alert = await eventually(() => assertUpToDate(platform, inCity));
    await deliverPushes();
    const { heldMs, endMs } = await skipToEnd(inCity);

    notifier.skipTo(endMs);
    await eventually(async () => {
      await deliverPushes();
      assert.equal(readPush(phone.record.all('push').length - 1).warning.announce, 'closing');
    }, REPLAY_DEADLINE_MS);
    assertPushes(phone.record);
    assert.equal(readPush(0).url.split('?')[0], `/public/earthquakes/${alert.id}`);

    const [live = NaN, backtest = NaN] = [alert.shaking?.magnitude, network.backtestMagnitude()];
    assert.ok(Math.abs(live - backtest) < MAGNITUDE_TOLERANCE, `M${live} live, and M${backtest} in a backtest`);

    const publishedMs = inCity.flatMap(({ record }) => record.all('version').map((each) => each.publishedMs));
    // The summary becomes final once no further estimate is expected.
    await Promise.all(inCity.map((each) => each.skipTo(Math.max(...publishedMs) + FINAL_AFTER_MS)));
    const report = await readReport(phone, alert);
    for (const each of inCity) {
      const { record } = each;
      try {
        assertSteadyWarning(record, publishedMs);
        assertNowEnds(record, STEP_MS.counting);
        assertEndsWithSWave(record, alert);
        assertAgreement(record, phone.record, heldMs, STEP_MS.covered);
        assert.equal(await readReport(each, alert), report);
        assert.equal(record.all('hello').length === 0, each === blocked, 'exactly one phone has no socket');
      } catch (cause) {
        throw new Error(`on the phone "${record.name}": ${String(cause)}`, { cause });
      }
    }
    // The screen is kept on, whether or not the replayed stations still count as online.
    await shows(page, /^Alarm mode .* Keep this page open[^.]*\.$/m, '[role=status]');
    assert.deepEqual(
      [...inCity, near].flatMap(({ faults }) => faults),
      [],
    );
  } catch (error) {
    isShown = true;
    throw error;
  } finally {
    if (isShown) for (const { record } of [...inCity, near]) t.diagnostic(record.describe(originMs));
  }
});

async function turnOnAlarmMode(phone: ResidentPhone): Promise<void> {
  await phone.tap('Use this screen as an alarm');
  await phone.tap('Turn on alarm mode');
}

/** Without a connection, the warning can come only from the phone's storage. */
async function reloadOffline(phone: ResidentPhone): Promise<void> {
  const { page, record } = phone;
  await eventually(
    () => assert.match(record.all('speech').at(-1)?.text ?? '', /shaking/i, 'no voice'),
    REPLAY_DEADLINE_MS,
  );
  await shows(page, /^\d+ s$/, '[role=timer]');
  await page.setOfflineMode(true);
  await page.reload();
  await shows(
    page,
    /Drop, cover and hold on.* \d+ s .* shaking expected in Mexico City.* No connection/,
    'main.warning',
  );
  // A browser allows sound again only after a tap.
  await page.click('h1');
  await page.setOfflineMode(false);
  await shows(page, /^(?!.*No connection).+/, 'main.warning');
}

async function hearAndSilenceSiren(phone: ResidentPhone): Promise<void> {
  await eventually(
    () => assert.match(phone.record.screen?.text ?? '', /hold on.* Silence$/, 'no alarm'),
    REPLAY_DEADLINE_MS,
  );
  await eventually(async () => {
    const { level, hz } = await phone.listen();
    assert.ok(level > 0.8 && hz > 1100 && hz < 1600, `no siren at its top note: level ${level}, ${hz} Hz`);
  });
  // A rise to a strong level sounds again.
  await eventually(async () => {
    await phone.page.evaluate(
      `[...document.querySelectorAll('button')].find((each) => each.innerText === 'Silence')?.click()`,
    );
    assert.equal((await phone.listen()).level, 0);
  });
  await shows(phone.page, 'Drop, cover and hold on', 'main.warning');
  await phone.page.close();
}

/** Returns the alert, if every phone has its last version. */
async function assertUpToDate(platform: TestPlatform, phones: readonly ResidentPhone[]): Promise<PublicAlert> {
  const { alerts } = publicStatusPageSchema.parse(await (await fetch(`${platform.consoleUrl}/v1/public`)).json());
  const alert = alerts[0] ?? assert.fail('there is no earthquake');
  for (const { record } of phones)
    assert.equal(record.knownMs(), Date.parse(alert.updated_at ?? ''), `${record.name} has another version`);
  return alert;
}

/** Moves the time of all phones in step until their warnings are over. Returns when it began and ended. */
async function skipToEnd(phones: readonly ResidentPhone[]): Promise<{ heldMs: number; endMs: number }> {
  await Promise.all(phones.map((phone) => phone.skipTo(0)));
  const heldMs = Date.now();
  for (let atMs = heldMs; atMs < heldMs + 600_000;) {
    await Promise.all(phones.map((phone) => phone.skipTo(atMs)));
    const timers = phones.flatMap(({ record: { screen } }) => (screen?.isWarning === true ? [screen.timer] : []));
    if (timers.length === 0) return { heldMs, endMs: atMs };
    atMs += timers.every((timer) => timer === 'Stay covered') ? STEP_MS.covered : STEP_MS.counting;
  }
  assert.fail('the warning does not end');
}

/** Returns the title and the local effect. */
async function readReport({ page }: ResidentPhone, { shaking }: PublicAlert): Promise<string> {
  const isNarrow = reliableMagnitude(shaking) !== undefined;
  const title = await shows(
    page,
    isNarrow ? /^M[67]\.\d near .+(?=, \d+ min ago$)/ : /^Earthquake near .+(?=, \d+ min ago$)/,
    'h1',
  );
  const effect = await shows(
    page,
    /shaking \([IV]+\) estimated in Mexico City\..* The first warning for this place came about \d\d s before the shaking/,
  );
  await shows(page, 'Expect aftershocks.');
  return `${title} ${effect}`;
}

/** The countdown ends between the earliest and the latest arrival of the S wave by the alert's origins. */
function assertEndsWithSWave(record: PhoneRecord, { wave, warning_history: history }: PublicAlert): void {
  assert.ok(wave && history, 'the earthquake is not located');
  const arrivalsMs = history.origins.map(
    (origin) =>
      origin.time_us / 1000 + (Math.hypot(distanceM(origin, MEXICO_CITY), origin.depth_m) / wave.slow_m_s) * 1000,
  );
  // "Now" takes the place of "0 s".
  const endMs = milestonesOf(record).nowMs + 1000;
  const errorMs = record.clockErrorMs + STEP_MS.counting;
  const [earliestMs, latestMs] = [Math.min(...arrivalsMs), Math.max(...arrivalsMs)];
  assert.ok(
    endMs >= earliestMs - errorMs && endMs <= latestMs + errorMs,
    `${endMs} is not from ${earliestMs} to ${latestMs}`,
  );
}

/** The seconds were computed at some moment between `sinceMs` and now. */
function assertSecondsLeft(shown: string | undefined, arrivalMs: number, sinceMs: number): void {
  const [least, most] = [(arrivalMs - Date.now()) / 1000, (arrivalMs - sinceMs) / 1000];
  assert.ok(Number(shown) >= least - 1 && Number(shown) <= most + 1, `${shown} s shown, ${least} to ${most} s left`);
}
