import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { TargetType } from 'puppeteer-core';
import { EPICENTRE, quorumOf, storeQuorums } from '../../../testbed/alerts/quorums.ts';
import { shakingOfMagnitude } from '../../../testbed/alerts/shaking.ts';
import { visibleText, type ConsoleBrowser } from '../../../testbed/browser/console-browser.ts';
import { assertForEverybody, click, clickOn, openConsoleBrowser, shows } from '../../support/console-browser.ts';
import { projectQuorums } from '../../support/earthquakes.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';

// No test here cancels a warning, because that would fill the screen of the following ones for 30 s.
let platform: Notifying;
let browser: ConsoleBrowser;

before(async () => {
  platform = await openNotifying();
  await Promise.all([projectQuorums(platform.stores.redis), storeQuorums(platform.stores.database)]);
  browser = await openConsoleBrowser(await platform.startApi());
});
after(async () => {
  await browser[Symbol.asyncDispose]();
  await platform[Symbol.asyncDispose]();
});

test('an earthquake that has passed stays the headline, has its own page, and the advice is there offline', async () => {
  const quake = quorumOf('earthquake', 'passed');
  assert.ok(quake.evidence?.origin);
  // By now, its shaking is over even at the edge of the warned area.
  const origin = { ...quake.evidence.origin, time_us: (Date.now() - 600_000) * 1000 };
  const shaking = { ...shakingOfMagnitude(EPICENTRE, 7), magnitude_range: { low: 6.8, high: 7.3 } };
  const passed = { ...quake, evidence: { ...quake.evidence, origin, shaking } };
  const { alert_id: id } = await platform.tell('raised', passed);
  await platform.untilStored(await platform.tell('cleared', passed));
  const headline = /M7\.0 near Ometepec,? \d+ min ago/;
  const resident = await browser.open('/embed');
  await shows(resident, headline);

  await resident.goto(new URL('/sign-in', resident.url()).href);
  await resident.browserContext().setPermission('*', { permission: { name: 'geolocation' }, state: 'granted' });
  await resident.setGeolocation({ latitude: 16.861, longitude: -99.884 });
  await Promise.all([resident.waitForNavigation(), clickOn(resident, 'a[href="/public"]')]);
  await shows(resident, headline, 'h1');
  await click(resident, 'Use my location');
  await shows(resident, /estimated in Acapulco.* The shaking was over before this place could be warned/);

  // A link from another town does not move the resident.
  await resident.goto(new URL(`/public/earthquakes/${id}?lat=19.04&lon=-98.2&place=Puebla`, resident.url()).href);
  await shows(resident, /estimated in Acapulco.* Expect aftershocks.* Change to Puebla/);
  await resident.waitForSelector('.map .land[d^=M]');
  await assertForEverybody(resident);

  await resident.evaluate('navigator.serviceWorker.ready.then(() => true)');
  await resident.setOfflineMode(true);
  const worker = await resident.browserContext().waitForTarget((target) => target.type() === TargetType.SERVICE_WORKER);
  const offline = { offline: true, latency: 0, downloadThroughput: -1, uploadThroughput: -1 };
  const session = await worker.createCDPSession();
  await session.send('Network.enable');
  await session.send('Network.emulateNetworkConditions', offline);
  await resident.goto(new URL('/public', resident.url()).href);
  await shows(resident, /^Earthquake warning .* M7\.0, \d+ min ago .* No connection\. This page cannot warn you now/);
  await resident.evaluate(`localStorage.removeItem('telltale-resident-earthquakes')`);
  await resident.reload();
  await shows(resident, /No connection\. This page cannot warn you now.* Stay away from windows/);
  assert.doesNotMatch(await visibleText(resident), /M7|Working/);
  await resident.close();
});

test('beside an earlier earthquake, a lesser one is marked as provisional, and the advice waits for its end', async () => {
  const shock = (subject: string, agoS: number) => {
    const quake = quorumOf('earthquake', subject);
    assert.ok(quake.evidence?.origin);
    const origin = { ...quake.evidence.origin, time_us: (Date.now() - agoS * 1000) * 1000 };
    return { ...quake, evidence: { ...quake.evidence, origin, shaking: shakingOfMagnitude(EPICENTRE, 6.3) } };
  };
  const { alert_id: id } = await platform.tell('raised', shock('lesser', 200));
  const resident = await browser.open('/public?lat=16.86&lon=-99.88&place=Acapulco');
  await shows(resident, /estimated in Acapulco\. This is the highest estimate so far\./, '.notice li');

  await resident.goto(new URL(`/public/earthquakes/${id}`, resident.url()).href);
  await shows(resident, 'Expect aftershocks.');
  // Its S wave arrived some ten seconds ago, so it is only news.
  await platform.tell('raised', shock('under-way', 55));
  await shows(resident, /estimated in Acapulco.* When the shaking stops: .*Leave a damaged building/);
  await resident.close();
});
