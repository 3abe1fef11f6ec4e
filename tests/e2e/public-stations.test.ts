import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Page } from 'puppeteer-core';
import type { JobDetails } from '../../contracts/api/jobs.ts';
import { publicStatusPageSchema } from '../../contracts/api/public.ts';
import type { ResidentPushPayload } from '../../contracts/residents/push-payload.ts';
import type { ConsoleBrowser } from '../../testbed/browser/console-browser.ts';
import { PushBrowser } from '../support/channels/push-browser.ts';
import { jsonReply } from '../support/channels/relays.ts';
import {
  assertForEverybody,
  choose,
  click,
  clickOn,
  fill,
  openConsoleBrowser,
  shows,
} from '../support/console-browser.ts';
import { eventually } from '../support/eventually.ts';
import { HookReceiver } from '../support/hook-receiver.ts';
import { npmStart } from '../support/npm-start.ts';
import { findPlatformPorts } from '../support/platform-ports.ts';
import { startProgram } from '../support/process.ts';
import { ORIGIN_MS, PLEASANT_HILL, serveRecordedCentre } from '../support/recorded-centre.ts';

const STATIONS = 5;
const DEADLINE_MS = 90_000;
const TOLERANCE_MS = 1000;

type Centre = Awaited<ReturnType<typeof serveRecordedCentre>>;

test('a town without a sensor plans and connects public stations, warns its residents, and gets a report', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-public-stations-'));
  t.after(() => rm(folder, { recursive: true }));
  await using centre = await serveRecordedCentre(STATIONS, 20);
  await using relay = await new HookReceiver().start();
  await using pushService = await new HookReceiver().start();
  const [pushedMs, switchedMs] = [new Array<number>(), { on: NaN, off: NaN }];
  pushService.respond = () => (pushedMs.push(Date.now()), { status: 201 });
  relay.respond = ({ path }) => {
    const turn = /turn=(on|off)/.exec(path)?.[1];
    if (turn === 'on' || turn === 'off') switchedMs[turn] ||= Date.now();
    return jsonReply({ ison: turn === 'on', has_timer: turn === 'on' });
  };
  await using started = await npmStart(['--no-sim'], {
    ...(await findPlatformPorts()),
    TELLTALE_DEV_DIR: join(folder, 'platform'),
    XDG_CACHE_HOME: folder,
    TELLTALE_API_PUSH_SERVICES: pushService.url,
    TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1',
  });
  const { origin } = new URL(started.link);
  await using browser = await openConsoleBrowser(origin);
  const page = await browser.open(started.link);

  await planTown(page, centre);
  const backtestMs = await replayPastEarthquake(page);
  const args = await prepareGateway(page, folder);
  await using _gateway = await startProgram('services/gateway/main.js', args, {});
  await trustStations(page);
  await followChecklist(page, relay.url);
  const phone = await browser.open('/public?place=Walnut Creek&lat=37.906&lon=-122.065');
  await shows(phone, 'Your place: Walnut Creek');
  const keys = await subscribe(origin, pushService.url);
  await eventually(() => assert.equal(centre.seedlink.subscribed, STATIONS), DEADLINE_MS);

  // What came before is sent at once, as the baseline of the triggers.
  const originMs = Date.now() + 1000;
  const sendUntil = centre.repeatAt(originMs);
  const expectedMs = originMs + backtestMs - ORIGIN_MS;
  const readAlerts = async () => publicStatusPageSchema.parse(await (await fetch(`${origin}/v1/public`)).json()).alerts;
  // A busy machine alerts late. The feed therefore waits at the end of the tolerance, so that later records cannot help.
  let heldAtMs = expectedMs + TOLERANCE_MS;
  const feed = setInterval(() => sendUntil(Math.min(Date.now(), heldAtMs)), 20);
  t.after(() => clearInterval(feed));
  const alert = await eventually(async () => (await readAlerts())[0] ?? assert.fail('no alert'), DEADLINE_MS);
  heldAtMs = Infinity;
  const lateMs = Date.parse(alert.raised_at ?? '') - expectedMs;
  t.diagnostic(`The live alert came ${Math.round(lateMs)} ms after that of the backtest.`);
  assert.ok(lateMs >= -TOLERANCE_MS, `the live alert is ${-lateMs} ms ahead of the backtest`);
  await shows(phone, /Drop, cover and hold on.* shaking .*in Walnut Creek/, 'main.warning');

  const time = new Date(originMs).toISOString().slice(0, -1);
  centre.fdsn.earthquakes = [{ ...PLEASANT_HILL, id: 'now', time, place: '<img src=x> Pleasant Hill' }];
  await followCatalogue(browser, page, centre.fdsn.url);
  const announcements = () =>
    pushService.posts.map((post) => (keys.read(post) as unknown as ResidentPushPayload).warning.announce);
  await eventually(
    () => assert.ok(switchedMs.off && announcements().includes('closing'), 'the warning goes on'),
    DEADLINE_MS,
  );
  await shows(phone, /M4\.5, <img src=x> Pleasant Hill, .* Official magnitude: 4\.5 \(127\.0\.0\.1\)\./);
  await click(phone, 'Report');
  await shows(phone, 'Earthquake report: <img src=x> Pleasant Hill');

  await click(page, 'Report');
  await shows(page, 'Official: M4.5, <img src=x> Pleasant Hill (127.0.0.1).');
  await shows(page, /Walnut Creek ([IV]+, later )?[IV]+ \(\w+\) Warned [\d.]+ s after the shaking began (≥ )?[IV]+ \(/);
  // The S wave needs 4 s to the town, and the stations' records take longer than that.
  assert.ok((pushedMs[0] ?? 0) > originMs + 4000 && announcements()[0] === 'first');
  const pushes = `before the shaking 0 Push warnings that left after it began 1 Later pushes: \\D+ ${pushedMs.length - 1} `;
  await shows(
    page,
    new RegExp(`Sirens that started 1 of 1 Warning pages open and connected 1 .*${pushes}.* Siren stopped`),
  );
  const timeline = (await page.evaluate(`[...document.querySelectorAll('li:has(> time)')]
    .map((event) => [event.lastChild.innerText, Date.parse(event.firstChild.dateTime)])`)) as [string, number][];
  const reportedMs = Object.fromEntries(timeline);
  const reportedOrder = [reportedMs['The first push left'], pushedMs[0], reportedMs['Siren stopped']];
  assert.deepEqual(reportedOrder, reportedOrder.toSorted());
  // A siren's time is that of its reply, which a busy notifier reads later.
  for (const [event, recordedMs] of [
    ['Siren started', switchedMs.on],
    ['Siren stopped', switchedMs.off],
  ] as const) {
    const afterMs = (reportedMs[event] ?? NaN) - recordedMs;
    assert.ok(afterMs >= 0 && afterMs < 10_000, `${event} ${afterMs} ms after the relay was switched`);
  }
  await assertForEverybody(page);

  await removeStation(browser, page);

  assert.deepEqual(browser.faults, []);
  await started.stop();
});

async function planTown(page: Page, { fdsn, seedlink }: Centre): Promise<void> {
  await clickOn(page, '.monitors-choice [value=earthquakes]');
  await click(page, 'Alert when any device goes offline');
  await click(page, 'Continue');
  await shows(page, '0 of 6 done');
  await click(page, 'Plan the town');
  await fill(page, 'Find a town', 'Walnut Creek');
  await click(page, 'Walnut Creek');
  await shows(page, 'Plan: Walnut Creek');
  await shows(page, 'Their terms apply, and they guarantee nothing.');
  assert.deepEqual(fdsn.requests, []);

  await click(page, 'Another data centre');
  await fill(page, 'FDSN address', fdsn.url);
  await fill(page, 'SeedLink address', seedlink.address);
  await click(page, 'Add data centre');
  await shows(page, `Stations found: ${STATIONS}.`);
  await shows(page, /M4\.5 \(2019\) · .* km · Pleasant Hill, CA/);
  const result = await shows(page, /No warning before the shaking Blind zone.* public, 6\.0 s delay \(assumed/);
  assert.doesNotMatch(result, /higher figure/);

  await click(page, 'Epicentre');
  await fill(page, 'Latitude', '35');
  await fill(page, 'Longitude', '-120');
  await click(page, 'Put here');
  await shows(page, 'No warning: it takes 3 independent stations');
  await choose(page, 'Epicentre of a past earthquake', 'M4.5');
  await shows(page, 'No warning before the shaking');
}

/** Returns the time of the backtest's alert. */
async function replayPastEarthquake(page: Page): Promise<number> {
  let job: JobDetails | undefined;
  page.on('response', (response) => {
    if (response.url().includes('/v1/jobs/')) response.json().then((body: JobDetails) => (job = body), String);
  });
  await click(page, 'See what would have happened');
  await click(page, 'Replay past earthquakes');
  const row = new RegExp(`Pleasant Hill, CA .*2019 4\\.5 .* ${STATIONS} Too late by [\\d.]+ s [IV]+ [IV]+ \\(`);
  await shows(page, row, '[aria-label="Past earthquakes"]');
  // The result is still there for somebody who comes back without the job's link.
  await page.goto(new URL('/plan/earthquakes?public=1', page.url()).href);
  await shows(page, row, '[aria-label="Past earthquakes"]');
  return await eventually(() => {
    assert.ok(job?.result?.kind === 'past-earthquakes', 'the job has no result');
    return Date.parse(job.result.earthquakes[0]?.alerted_at ?? assert.fail('the backtest has no alert'));
  });
}

/** Returns the arguments of the command that the console shows. */
async function prepareGateway(page: Page, home: string): Promise<string[]> {
  await click(page, 'Back to the plan');
  await click(page, 'Connect these stations');
  const command = await shows(page, /(?<=^telltale gateway )--url \S+ --token \S+ .+/, '.command code');
  return command.split(' ').map((word) => word.replace(/^~/, home));
}

async function trustStations(page: Page): Promise<void> {
  await shows(page, `The gateway has found ${STATIONS} of ${STATIONS}.`);
  await shows(page, 'can raise a false earthquake warning');
  await click(page, 'I accept this risk');
  await click(page, `Trust ${STATIONS} stations and switch detection on`);
  await shows(page, `${STATIONS} stations are adopted and trusted. Detection is on.`);
  await click(page, 'Continue on the overview');
  // Home has the same checklist, and is shown until the console has loaded the new fleet.
  await page.waitForSelector('main.now');
}

async function followChecklist(page: Page, relayUrl: string): Promise<void> {
  await click(page, 'Add a relay');
  await fill(page, 'URL', relayUrl);
  await click(page, 'Save');
  // Checks only the checklist: health findings appear on the same page later, and do say "quorum" and "route".
  const checklist = await shows(page, /^.*2 of 6 done.*Hold a drill.*$/s, '.setup');
  assert.doesNotMatch(checklist, /quorum|vertices|\broute/i);
  assert.match(checklist, /Phones need the public page/);
  await click(page, 'Hold a drill');
  await click(page, 'Switch the public page on');
  await shows(page, 'The public page, including devices in alarm mode', 'dialog');
  await click(page, 'Cancel');
}

async function removeStation(browser: ConsoleBrowser, page: Page): Promise<void> {
  await browser.load(page, '/plan');
  await click(page, `Connected stations (${STATIONS}) and their gateway’s command`);
  const command = await shows(page, /--seedlink .* --stations \S+/, '.command code');
  const station = command.split(',').at(-1) ?? '';
  await click(page, 'Back to the plan');
  await click(page, 'Find public stations');
  await shows(page, `Public stations ticked: ${STATIONS}.`);
  await click(page, 'Connect these stations');
  await shows(page, `${STATIONS} stations are adopted and trusted.`);
  const allTicked = page.url();
  await page.goto(allTicked.replace(`%2C${station}`, ''));
  await click(page, `Open ${station}`);
  await click(page, 'Retire…');
  await clickOn(page, 'dialog .btn.main');
  await shows(page, 'Restore');
  await page.goBack();
  await shows(page, `${STATIONS - 1} stations are adopted and trusted.`);
  await page.goto(allTicked);
  await shows(page, new RegExp(`${station} retired Open to restore.* ${STATIONS - 1} stations are adopted`));
  await click(page, 'Back to the plan');
  await shows(page, new RegExp(`Retired\\. Open its device.*Public stations ticked: ${STATIONS - 1}\\.`));
}

async function subscribe(origin: string, pushService: string): Promise<PushBrowser> {
  const browser = new PushBrowser();
  const subscription = { endpoint: `${pushService}/phone`, keys: browser.keys };
  await fetch(`${origin}/v1/public/push/key`);
  const { status } = await fetch(`${origin}/v1/public/push/subscription`, {
    method: 'PUT',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ subscription, position: { type: 'Point', coordinates: [-122.065, 37.906] } }),
  });
  assert.equal(status, 204);
  return browser;
}

async function followCatalogue(browser: ConsoleBrowser, page: Page, url: string): Promise<void> {
  await browser.load(page, '/alerts');
  await click(page, 'Earthquakes');
  await shows(page, 'No official catalogue has been read');
  await choose(page, 'Official catalogue', 'Another');
  await fill(page, 'Its address', url);
  await click(page, 'Show this record');
  await click(page, 'Save');
  await shows(page, /Earthquakes with an alert 1 Earthquakes missed 0 False alerts 0 .* Alerted: M4\.5, <img src=x>/);
}
