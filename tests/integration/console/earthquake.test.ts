import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { createSignInLink } from '../../../control/identity/accounts/create-sign-in-link.ts';
import type { ShakingEstimate } from '../../../core/seismology/shaking.ts';
import { EPICENTRE, quorumOf, SOUTH, storeQuorums } from '../../../testbed/alerts/quorums.ts';
import { says, visibleText, DRAFT, type ConsoleBrowser } from '../../../testbed/browser/console-browser.ts';
import {
  assertForEverybody,
  click,
  clickOn,
  download,
  enableMapsInWholeSweep,
  openConsoleBrowser,
  PHONE,
  press,
  shows,
  textOf,
  type,
} from '../../support/console-browser.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { projectQuorums } from '../../support/earthquakes.ts';
import { ORIGIN_US, quakeEvidence, storeStations } from '../../support/exported-earthquake.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';
import { createProjector } from '../../support/projecting.ts';
import { shakingOfMagnitude } from '../../../testbed/alerts/shaking.ts';
import { shakingOfSites } from '../../support/shaking-of-sites.ts';

let platform: Notifying;
let browser: ConsoleBrowser;
let page: Page;

before(async () => {
  platform = await openNotifying();
  await Promise.all([projectQuorums(platform.stores.redis), storeQuorums(platform.stores.database)]);
  await platform.addPerson('ana', { role: 'admin' });
  browser = await openConsoleBrowser(await platform.startApi());
  const { code } = valueOf(await createSignInLink(platform.accounts, ADMIN, 'ana'));
  page = await browser.open(`/#welcome=${code}`);
  await page.waitForSelector('header.top');
});
after(async () => {
  await browser[Symbol.asyncDispose]();
  await platform[Symbol.asyncDispose]();
});

const textsOf = async (selector: string): Promise<string[]> =>
  (await page.evaluate(`[...document.querySelectorAll('${selector}')].map((node) => node.textContent)`)) as string[];

test('an operator names a place, and is told what is wrong with a position', async () => {
  await browser.go(page, '/settings/places');
  await press(page, 'Add a place');
  await type(page, 'Name', '<b>Cholula');
  await type(page, 'Latitude', '-98.3');
  await type(page, 'Longitude', '-98,3');
  await press(page, 'Save');
  await says(page, 'is out of range');
  await type(page, 'Latitude', '19.06');
  await press(page, 'Save');
  await says(page, '19.060° N 98.300° W');
  await createProjector(platform.stores).check();
  const { rows } = await platform.stores.database.query<{ id: string }>('SELECT id FROM places');
  await browser.go(page, `/plan?place=${rows[0]?.id}`);
  await shows(page, '<b>Cholula', 'h1');
});

test('a growing earthquake: sites only, then an epicentre, with the named place first and a short timeline', async () => {
  const quake = quorumOf('earthquake', 'growing');
  assert.ok(quake.evidence);
  const { origin, ...unlocated } = quake.evidence;
  let shaking: ShakingEstimate = { ...shakingOfSites([SOUTH], 4), anchor: SOUTH };
  const { alert_id: id } = await platform.tell('raised', { ...quake, evidence: { ...unlocated, shaking } });
  await using _maps = await enableMapsInWholeSweep(page);
  const resident = await browser.open('/public');
  await shows(resident, /Drop, cover and hold on .* You have not chosen a place.* Ometepec light \(IV\)/);
  assert.equal(await resident.$('[role=timer]'), null);
  await click(resident, 'Choose my place');
  await says(resident, 'Not an official warning service.');
  await click(resident, '<b>Cholula');
  await shows(resident, 'The shaking in <b>Cholula is unknown. The estimate can still grow.');

  for (let tenths = 55; tenths <= 72; tenths += 1) {
    shaking = shakingOfMagnitude(EPICENTRE, tenths / 10, shaking);
    await platform.untilStored(
      await platform.tell('updated', { ...quake, evidence: { ...unlocated, origin, shaking } }),
    );
  }
  // No broadcaster runs here, so the warning comes by polling.
  await shows(
    resident,
    /(\d+ s|Now|Stay covered) (Weak|Light) shaking expected in <b>Cholula .*Earthquake near Ometepec/,
  );
  assert.doesNotMatch(await visibleText(resident), /M\d/);
  await assertForEverybody(resident);
  await resident.evaluate(`localStorage.setItem('telltale-resident-language', '"es"')`);
  await resident.reload();
  await shows(resident, /Sismo Agáchate, cúbrete y sujétate .* Se espera sacudida (débil|ligera) en <b>Cholula/);
  await assertForEverybody(resident);

  await browser.load(page, `/alerts/${id}`);
  await says(page, '<b>Cholula had');
  const revisions = (await textsOf('.story b')).flatMap((text) => /Estimated at (\S+)/.exec(text)?.[1] ?? []);
  assert.deepEqual(revisions, ['M5.5', 'M6.0', 'M6.5', 'M7.0', 'M7.2']);
  assert.match(await textOf(page, '.band time'), /^Raised \d/);
  assert.match(await textOf(page, '.expected'), /CholulaIV Light\d+\ssinitial estimate: weak shaking/);
  await browser.go(page, `/alerts/${id}/report`);
  await shows(page, /earthquake/i, '#main');
  await browser.go(page, '/track-record');
  await shows(page, 'Track record', 'h1');
  // Messages link to this address.
  await browser.go(page, `/alerts/${id}#take`);
  await shows(page, /^Acknowledge “.*Earthquake/, 'dialog');

  await platform.tell('cancelled', { ...quake, evidence: { ...unlocated, origin, shaking } });
  await press(resident, 'Cerrar');
  await shows(resident, /Aviso cancelado, .* No se indicó el motivo/);
  await resident.close();
});

test('on a phone, the earthquake precedes more severe alerts, and a problem is named above them', async () => {
  const quake = { ...quorumOf('earthquake', 'moderate'), severity: 'Moderate' } as const;
  const fridges = ['f1', 'f2', 'f3'].map((subject) => ({ subject, headline: 'Too warm', severity: 'Severe' }) as const);
  for (const alert of [quake, ...fridges]) await platform.untilStored(await platform.tell('raised', alert));
  await page.setViewport(PHONE);
  await browser.load(page, '/');
  await says(page, 'Too warm');
  const isOnScreen = (selector: string) =>
    page.waitForFunction(
      `((element) => {
      const { x, y, width, height } = element?.getBoundingClientRect() ?? {};
      return element?.contains(document.elementFromPoint(x + width / 2, y + height / 2));
    })(document.querySelector('${selector}'))`,
      { polling: 50 },
    );
  // No worker runs here.
  await isOnScreen('.advice');
  assert.match(await textOf(page, '.advice'), /^Nothing is detected/);
  assert.match(await textOf(page, '.alert-card h2'), /^Earthquake/);
  await isOnScreen('.alert-card .btn.main');
  await press(page, 'Nothing is detected');
  await isOnScreen('.finding[data-level=problem] h3');
  await page.setViewport(DRAFT);
  for (const alert of [quake, ...fridges]) await platform.tell('cleared', alert);
});

test("an exercise's page downloads its waveforms, stations and event, or says why it cannot", async () => {
  await storeStations(platform.stores.database);
  const open = async (subject: string, timeUs: number): Promise<void> => {
    const changes = { status: 'Exercise', at_us: timeUs, evidence: quakeEvidence(5.5, timeUs) } as const;
    const raised = await platform.tell('raised', { ...quorumOf('earthquake', subject), ...changes });
    await platform.untilStored(raised);
    await browser.load(page, `/alerts/${raised.alert_id}`);
  };
  await open('recorded', ORIGIN_US);
  assert.match(await download(page, 'Waveforms (miniSEED)'), /^\d{6}D EAST1 {2}BN1XX/);
  assert.match(await download(page, 'Stations (StationXML)'), /<Station code="WEST"/);
  assert.match(await download(page, 'Event (QuakeML)'), /EXERCISE: not a real earthquake/);
  await open('just-now', Date.now() * 1000);
  await press(page, 'Waveforms (miniSEED)');
  await says(page, 'The readings of this earthquake are not stored yet.');
});

test('the rule form edits the earthquake options and keeps the others', async () => {
  await browser.go(page, '/rules/earthquake');
  await click(page, 'Adapt to the spacing');
  await click(page, 'Also detect sustained strong motion');
  await type(page, 'Severe from intensity', '6');
  await press(page, 'Save changes');
  await says(page, 'Version 2 is active');
  await browser.load(page, '/rules/earthquake');
  await type(page, 'Required stations', '3');
  await press(page, 'Save changes');
  await says(page, 'Version 3 is active');
  await browser.load(page, '/rules/earthquake');
  const saved = JSON.parse(String(await page.evaluate(`document.querySelector('textarea').value`))) as Record<
    string,
    unknown
  >;
  assert.deepEqual(
    [saved['k'], saved['adaptive'], saved['strong_motion'], saved['intensity_levels']],
    [3, true, { intensity: 3 }, [{ severity: 'Severe', intensity: 6 }]],
  );
});

test('the language chosen in the account menu is saved for warnings, and follows the user to another browser', async () => {
  await browser.load(page, '/');
  await clickOn(page, 'header.top .user-menu summary');
  const saved = page.waitForResponse((response) => response.request().method() === 'PATCH');
  await page.select('header.top .user-menu select', 'es');
  await saved;
  const { rows } = await platform.stores.database.query(`SELECT language FROM accounts WHERE handle = 'ana'`);
  assert.deepEqual(rows, [{ language: 'es' }]);
  await page.evaluate(`localStorage.removeItem('telltale-language')`);
  await browser.load(page, '/');
  await page.waitForSelector('html[lang=es]');
});
