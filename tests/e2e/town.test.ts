import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { LocalPlaneProjection } from '../../core/geo/local-plane.ts';
import { distanceM, type Position } from '../../core/geo/position.ts';
import type { Quake } from '../../firmware-sim/ground-motion/quake.ts';
import { peakAccelerationMs2, S_SPEED_KM_S } from '../../firmware-sim/ground-motion/shaking.ts';
import { visibleText, visibleTexts } from '../../testbed/browser/console-browser.ts';
import {
  choose,
  chooseTemplate,
  click,
  clickOn,
  fill,
  enableMaps,
  openConsoleBrowser,
  shows,
} from '../support/console-browser.ts';
import { enrolSensor } from '../../testbed/protocol/enrolled-sensor.ts';
import { eventually } from '../support/eventually.ts';
import { MailServer } from '../../testbed/stack/mail-server.ts';
import { headerOf, partOf } from '../support/mail-parts.ts';
import { npmStart } from '../support/npm-start.ts';
import { findPlatformPorts } from '../support/platform-ports.ts';
import { SAMPLE_MS, StreamingStations, type Accelerometer } from '../support/streaming-stations.ts';

const DEADLINE_MS = 90_000;
const NORCIA = { lat: 42.793, lon: 13.093 };
const SPOLETO = { lat: 42.741, lon: 12.739 };
const PLANE = new LocalPlaneProjection(NORCIA);
const atKm = (east: number, north: number): Position => PLANE.toPosition({ x: east * 1000, y: north * 1000 });
const distanceKm = (a: Position, b: Position): number => distanceM(a, b) / 1000;

/** Eight positions to type, then two to click, in pixels from the middle of the map. */
const SITES: readonly (Position | { readonly right: number; readonly down: number })[] = [
  ...[atKm(0, 0), atKm(2, 1), atKm(-2, -1), atKm(-1, 2), atKm(1, -2), atKm(-2, 1), atKm(2, -1), atKm(0.5, 1.5)],
  { right: -40, down: 20 },
  { right: 30, down: -20 },
];
const [STUCK, NOISY, TILTED] = ['Station 4', 'Station 7', 'Station 8'];
const WARDENS = ['ana', 'ben'];

type Station = Accelerometer & { readonly name: string };

test('a town sets up earthquake warning in the browser, and is warned', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-town-'));
  t.after(() => rm(folder, { recursive: true }));
  const ports = await findPlatformPorts();
  await using mailServer = await new MailServer().start();
  await using started = await npmStart(['--no-sim'], { ...ports, TELLTALE_DEV_DIR: folder });
  await using browser = await openConsoleBrowser(new URL(started.link).origin);
  const page = await browser.open(started.link);

  const stations = await placeStations(page, Number(ports['TELLTALE_INGEST_PORT']));
  // Sensor health needs 40 s of samples to call a sensor stuck.
  await using network = new StreamingStations(stations, 45_000);
  await enableDetection(page);
  await emailWardens(page, mailServer);
  await findFaultyStations(page);
  await readWarningTime(page);
  await nameSpoleto(page);

  await startDrill(page);
  const invitation = await emailTo(mailServer, 'ana', /^Exercise: Monthly drill/);
  const phone = await browser.open(match(invitation, /Confirm receipt: (\S+)/)[0] ?? '');
  await click(phone, 'Confirm receipt');
  await shows(phone, 'Thank you, ana');
  await phone.close();
  await shows(page, '1 of 2 people responded');
  await shows(page, 'ben: delivered, no response');

  await click(page, 'Map');
  await shows(page, 'No active alerts');
  const quake = { ...atKm(12, -14), depthKm: 9, magnitude: 6, originMs: Date.now(), seed: 7 };
  network.quake = quake;
  await shows(
    page,
    /Earthquake near Norcia M\d\.\d \(estimated, likely \d\.\d to \d\.\d\)\. [\w ]+ shaking (was )?expected in Norcia/,
    'article',
  );
  await click(page, 'View details');
  const peaks = stations.map(({ position, isStuck }, index) =>
    isStuck ? 0 : peakAccelerationMs2({ index, position, sampleUs: SAMPLE_MS * 1000 }, quake),
  );
  await eventually(() => assertAlertPage(page, stations, quake, Math.max(...peaks)), DEADLINE_MS);
  for (const warden of WARDENS) {
    // The first estimate is low, and updates follow.
    const warning = await emailTo(
      mailServer,
      warden,
      /^(Update: )?Earthquake near Norcia: M(5\.[4-9]|6\.[0-6]) \(\d\.\d to \d\.\d\), .* in Norcia/,
    );
    assert.match(warning, /Drop, cover and hold on\./);
  }

  assert.deepEqual(browser.faults, []);
  await network.stop();
  await started.stop();
});

async function placeStations(page: Page, ingestPort: number): Promise<Station[]> {
  await using _maps = await enableMaps(page);
  await click(page, 'Alert when any device goes offline');
  await click(page, 'Continue');
  await shows(page, '0 of 4 done');
  await click(page, 'Add a device');
  await click(page, 'Ground motion');
  const stations: Station[] = [];
  for (const [index, site] of SITES.entries()) {
    const name = `Station ${index + 1}`;
    if (index > 0) await click(page, 'Add another');
    await fill(page, 'Name', name);
    await fill(page, 'Site', `Building ${index + 1}`);
    const position = 'lat' in site ? await typePosition(page, site) : await pickPosition(page, site.right, site.down);
    await click(page, 'Add device');
    await shows(page, `${name} added`);
    const sensor = await enrolSensor(ingestPort, `station-${index + 1}`, await shows(page, /te_[\w-]{43}/));
    const noise = name === NOISY ? 0.15 : 0.002;
    stations.push({ name, sensor, position, noise, isStuck: name === STUCK, tiltDegrees: name === TILTED ? 45 : 0 });
  }
  return stations;
}

async function typePosition(page: Page, position: Position): Promise<Position> {
  await fill(page, 'Latitude', position.lat.toFixed(5));
  await fill(page, 'Longitude', position.lon.toFixed(5));
  return position;
}

/** Clicks the map, which opens around the other stations, and returns the position that the form then shows. */
async function pickPosition(page: Page, right: number, down: number): Promise<Position> {
  if (!(await visibleText(page)).includes('Hide map')) await click(page, 'Pick on map');
  const selector = '[aria-label="Map for choosing the position"][aria-busy=false]';
  await shows(page, 'Station 1', selector);
  const map = await page.waitForSelector(selector);
  await map?.scrollIntoView();
  const box = await map?.boundingBox();
  assert.ok(box);
  await page.mouse.click(box.x + box.width / 2 + right, box.y + box.height / 2 + down);
  await shows(page, 'Clear position');
  const valueOf = async (label: string): Promise<number> =>
    Number(
      await page.evaluate(`document.evaluate('//label[contains(., "${label}")]//input', document).iterateNext().value`),
    );
  const position = { lat: await valueOf('Latitude'), lon: await valueOf('Longitude') };
  assert.deepEqual([position.lon > NORCIA.lon, position.lat < NORCIA.lat], [right > 0, down > 0]);
  assertBetween(distanceKm(position, NORCIA), 0.3, 2.5, 'km from the centre');
  return position;
}

async function enableDetection(page: Page): Promise<void> {
  await shows(page, '10 of 10 online');
  await click(page, 'Alerts');
  await click(page, 'Rules');
  await chooseTemplate(page, 'Earthquake');
  await shows(page, 'The network can reach the quorum');
  await click(page, 'Enable earthquake detection');
  await shows(page, 'Version 1 is active');
}

async function emailWardens(page: Page, mailServer: MailServer): Promise<void> {
  await click(page, 'Notifications');
  await shows(page, 'No channels yet');
  await click(page, 'Webhook and other channels');
  await fill(page, 'Server', '127.0.0.1');
  await fill(page, 'Port', String(mailServer.port));
  await choose(page, 'Encryption', 'None');
  await fill(page, 'From address', 'telltale@example.org');
  await click(page, 'Save');
  await click(page, 'Add a route');
  for (const warden of WARDENS) {
    await fill(page, 'People to notify', `${warden}@example.org`);
    await click(page, `Use “${warden}@example.org”`);
  }
  await click(page, 'Save');
  await shows(page, 'Would have matched 0 alerts in 30 days', '.route:not(.changed)');
}

async function findFaultyStations(page: Page): Promise<void> {
  await click(page, 'Map');
  await click(page, 'Live traces');
  await eventually(async () => {
    const rows = await visibleTexts(page, '[aria-label="Live traces"] li');
    const namesWith = (label: RegExp) => rows.filter((row) => label.test(row)).map((row) => row.split(' acc_z')[0]);
    assert.equal(rows.length, 10);
    assert.deepEqual(namesWith(/Stuck sensor|Flat signal/), [STUCK]);
    assert.deepEqual(namesWith(/High noise|Noisier than the others/), [NOISY]);
    for (const row of rows) {
      const [name, peak] = match(row, /^(.+) acc_z, peak ([\d.]+) m\/s²/);
      const workingNoise = name === NOISY ? 0.15 : 0.002;
      const noise = name === STUCK ? 0 : workingNoise;
      assertBetween(Number(peak), 2 * noise, 6 * noise, row);
    }
  }, DEADLINE_MS);
  await clickOn(page, '.advice');
  await shows(
    page,
    new RegExp(`Rule "Earthquake" is impaired [89] eligible stations, 3 required; faulty[^.]*${STUCK}`),
  );
}

async function readWarningTime(page: Page): Promise<void> {
  await click(page, 'Warning time');
  await click(page, 'Add a place');
  await fill(page, 'Name', 'Norcia');
  await click(page, 'Save');
  // The formula of docs/earthquakes.md with the default rule's speeds, for stations that are all in the town.
  const expectedS = (km: number): number => Math.hypot(km, 10) * (1 / 3.7 - 1 / 6.5) - 2;
  await shows(page, 'Norcia 0 to 25 km');
  for (const km of [25, 50, 100]) {
    const band = new RegExp(`${km} to ${2 * km} km (\\d+) to (\\d+) s`);
    const [worst, best] = match(await visibleText(page), band).map(Number);
    assertNear(worst, expectedS(km), 1.5, `warning time at ${km} km`);
    assertNear(best, expectedS(2 * km), 1.5, `warning time at ${2 * km} km`);
  }
}

/** Named places are always listed with an alert. Which other towns are depends on the size of the warned area. */
async function nameSpoleto(page: Page): Promise<void> {
  await click(page, 'Earthquakes');
  await click(page, 'Places');
  await shows(page, 'Norcia');
  await click(page, 'Add a place');
  await fill(page, 'Name', 'Spoleto');
  await fill(page, 'Latitude', String(SPOLETO.lat));
  await fill(page, 'Longitude', String(SPOLETO.lon));
  await click(page, 'Save');
  await shows(page, '42.741° N 12.739° E');
}

async function startDrill(page: Page): Promise<void> {
  await click(page, 'Notifications');
  await click(page, 'Drills');
  await click(page, 'Start a drill');
  for (const warden of WARDENS) {
    await fill(page, 'Participants', `${warden}@example.org`);
    await click(page, warden);
  }
  await click(page, 'Allow sending at night');
  await click(page, 'Start drill');
  await shows(page, '0 of 2 people responded');
}

/** Holds once the estimate includes the S wave. */
async function assertAlertPage(
  page: Page,
  stations: readonly Station[],
  quake: Quake,
  sentPeak: number,
): Promise<void> {
  const text = await visibleText(page);
  const numbers = (pattern: RegExp): number[] => match(text, pattern).map(Number);
  const shownPeaks = [...text.matchAll(/\+\d+ s up to ([\d.]+)/g)].map(([, peak]) => Number(peak));
  assertNear(Math.max(...shownPeaks) / sentPeak, 1, 0.3, 'peak acceleration, shown / sent');
  assertNear(numbers(/M(\d\.\d) \(estimated/)[0], quake.magnitude, 0.5, 'magnitude');

  // The earthquake is 18 km from a network that is 5 km wide, so its epicentre is up to 25 km off, and its times by seconds.
  const [lat = NaN, lon = NaN, errorKm = NaN] = numbers(/Location ([\d.]+)° N ([\d.]+)° E, ± (\d+) km/);
  assertBetween(distanceKm({ lat, lon }, quake), 0, 2 * errorKm, 'epicentre error in km');

  // The noisy station misses the P wave, but may trigger on the S wave.
  const triggered = (await visibleTexts(page, '[aria-labelledby=votes] h3')).map((row) =>
    match(row, /(Station \d+) (\d+) km/),
  );
  assert.deepEqual(numbers(/(\d+) (?:of \d+ online stations within \d+ km|stations) triggered/), [triggered.length]);
  for (const { name, position } of stations.filter((each) => each.name !== NOISY)) {
    const km = triggered.find(([each]) => each === name)?.[1];
    if (name === STUCK) assert.equal(km, undefined);
    else assertNear(Number(km), distanceKm(position, { lat, lon }), 1.3, `km from ${name} to the epicentre`);
  }

  // The warning time depends on the machine's load, so compare it with when the timeline says that the alert was issued.
  const timeline = (await page.evaluate(`[...document.querySelectorAll('li:has(> time)')]
    .map((event) => [event.innerText, Date.parse(event.querySelector('time').dateTime)])`)) as [string, number][];
  const timeOf = (event: RegExp): number =>
    ((timeline.find(([each]) => event.test(each))?.[1] ?? NaN) - quake.originMs) / 1000;
  const sWaveS = (place: Position): number => Math.hypot(distanceKm(place, quake), quake.depthKm) / S_SPEED_KM_S;
  assertNear(timeOf(/Origin time/), 0, 5, 'origin time');
  // Norcia is warned by the first version, and Spoleto at the latest by one of M5.
  for (const [name, place, latest] of [
    ['Norcia', NORCIA, /Raised as/],
    ['Spoleto', SPOLETO, /Estimated at M[56]/],
  ] as const) {
    // The level is the highest so far. Whether the estimate has since fallen depends on when the first ones were made.
    const level = '[IVX]+ [A-Za-z ]+?(?: latest estimate: [IVX]+)?';
    const [shown] = match(text, new RegExp(`${name} ${level} (none|<1|\\d+)\\b`));
    const leftAfter = (event: RegExp): number => Math.max(0, sWaveS(place) - timeOf(event));
    assertBetween(
      shown === 'none' || shown === '<1' ? 0 : Number(shown),
      leftAfter(latest) - 2.5,
      leftAfter(/Raised as/) + 4.5,
      `${name}'s warning`,
    );
    assertNear(timeOf(new RegExp(`S wave reaches ${name}`)), sWaveS(place), 4, `S wave at ${name}`);
  }
}

/** Waits for an email with this subject, and returns its text. */
function emailTo(mailServer: MailServer, warden: string, subject: RegExp): Promise<string> {
  return eventually(() => {
    const own = mailServer.mails.filter(({ recipients }) => recipients.includes(`${warden}@example.org`));
    const mail = own.find((each) => subject.test(headerOf(each, 'subject')));
    assert.ok(mail, `${warden} has only: ${own.map((each) => headerOf(each, 'subject')).join('; ')}`);
    return partOf(mail, 'text/plain').replace(/\s+/g, ' ');
  }, DEADLINE_MS);
}

/** Returns the captured groups. */
function match(text: string, pattern: RegExp): string[] {
  const found = pattern.exec(text);
  assert.ok(found, `no ${String(pattern)} in: ${text}`);
  return found.slice(1);
}

function assertBetween(actual: number, min: number, max: number, what: string): void {
  assert.ok(actual >= min && actual <= max, `${what}: ${actual} is not between ${min} and ${max}`);
}

function assertNear(actual: number | undefined, expected: number, tolerance: number, what: string): void {
  assertBetween(actual ?? NaN, expected - tolerance, expected + tolerance, what);
}
