import assert from 'node:assert/strict';
import { test } from 'node:test';
import { savedLimitSchema } from '../../../contracts/api/limits.ts';
import { openConsoleBrowser, shows } from '../../support/console-browser.ts';
import { PLACES } from '../../support/observed-region.ts';
import { openPlatform } from '../authorization/platform.ts';
import { raiseDeviceAlert, raiseQuake, seedTwoZones } from '../authorization/two-zones.ts';

/** An address, what it must show, and where. */
type Case = readonly [address: string, content: string | RegExp, selector?: string];

const PRESSED = '[aria-pressed=true]';
const PERIOD = 'from=2025-01-10T10:00:00Z&to=2025-01-11T10:00:00Z';

test("every address of 0.7.0's console leads to its content", async () => {
  await using platform = await openPlatform();
  const { api, succeed } = platform;
  const { root } = await seedTwoZones(platform);
  const alert = await raiseDeviceAlert(platform, 'north');
  const quake = await raiseQuake(platform, { origin: PLACES.south, magnitude: 7 });
  const add = async (path: string, body: object) => String((await succeed(root, `POST /v1/${path}`, body))['id']);
  const place = await add('named-places', { name: 'Harbour school', ...PLACES.north });
  const job = await add('devices/imports', { name: 'fleet.csv', content: btoa('id\n') });
  const audience = { to: { people: ['northerner'] }, channels: ['mail'], time_zone: 'UTC', at_night: true };
  const drill = await add('drills', { name: 'Spring drill', ...audience });
  const limit = { metric: 'probe', unit: 'Cel', above: 8, headline: 'Probe too warm' };
  const { limit: saved } = savedLimitSchema.parse(await succeed(root, 'PUT /v1/limits', limit));
  await add('gateways', { id: 'cellar' });

  const cases: readonly Case[] = [
    ['/?site=north#sensors', 'north-1'],
    ['/#map', 'Map', '.nav [aria-current]'],
    ['/#traces', /traces/i, '[data-view=traces]'],
    [`/alerts?status=practice&range=week&incident=${alert}`, 'north-1', '.incident-story'],
    [
      `/alerts?view=list&severity=Minor&zone=north&rule=north-rule&text=north&${PERIOD}`,
      /Custom.*List.*Minor/s,
      PRESSED,
    ],
    [`/alerts/${alert}#take`, /^Acknowledge “.*north-1”/, 'dialog'],
    [`/alerts/${alert}#mute`, /^Mute .*north-1/, 'dialog'],
    [`/alerts/${alert}`, 'north-1', '.incident-story h1'],
    [`/alerts/${quake}#take`, /^Acknowledge “.*Earthquake/, 'dialog'],
    [`/alerts/${quake}`, 'Waveforms (miniSEED)'],
    [`/alerts/${quake}/report`, /earthquake/i],
    ['/rules', 'Rules', 'h1'],
    ['/rules#add', 'Choose a template'],
    ['/rules#new=offline', /offline/i, 'dialog'],
    [`/rules/${saved.rule}`, /probe/i, 'dialog'],
    ['/rules/quake', 'Earthquake', 'h1'],
    ['/statistics?length=week', 'Week', PRESSED],
    ['/track-record', 'Track record', 'h1'],
    ['/devices?text=north-1&zone=north', 'north-1', '.fleet'],
    ['/devices?retired=true', 'Retired', PRESSED],
    ['/devices#add', 'Add a device', '.drawer h2'],
    [`/devices/north-1?${PERIOD}`, 'Custom', PRESSED],
    ['/devices/blind-spots', 'Coverage', '.section-nav [aria-current]'],
    [`/plan?place=${place}`, 'Harbour school', 'h1'],
    ['/plan/connect', /connect/i, 'h1'],
    [`/plan/earthquakes?place=${place}`, 'Harbour school'],
    ['/gateways', 'cellar'],
    ['/gateways/cellar', 'cellar', 'h1'],
    ['/new-sensors', 'New sensors', 'h1'],
    ['/records?devices=north-1&from=2025-01-10&to=2025-01-11&show=report', '2025-01-10', '.report'],
    ['/compare?devices=north-1&metric=probe', 'north-1', 'tbody'],
    ['/settings/channels', 'north-hook'],
    ['/drills', 'Spring drill'],
    [`/drills/${drill}`, 'Spring drill'],
    ['/settings/people', 'northerner'],
    ['/settings/profile', 'Two-factor authentication'],
    ['/settings/zones', 'The north'],
    ['/settings/zones/north', 'The north', 'h1'],
    ['/settings/places', 'Harbour school'],
    ['/settings/public-page', 'Public page', 'h1'],
    ['/settings/map', 'Street map', 'h1'],
    ['/settings/setup', 'Setup', '.section-nav [aria-current]'],
    ['/settings/jobs', 'Import: fleet.csv'],
    [`/settings/jobs/${job}`, 'Import: fleet.csv', 'h1'],
    ['/security', 'Traffic'],
    ['/security/requests?only=refused', /Requests.*Rejected/s, PRESSED],
    ['/security/sessions', 'north-admin', '.logs'],
    ['/security/audit?subject=gateway:', /^[^\n]*gateway:cellar[^\n]*$/, '.audit tbody tr'],
    ['/settings/more', 'Jobs', '.section-nav'],
  ];
  await using browser = await openConsoleBrowser(api.url);
  const page = await browser.open(`/settings/profile#welcome=${await api.createLink('root')}`);
  await page.waitForSelector('#main h1');
  for (const [address, content, selector = '#main'] of cases) {
    // As the Back button does, which is much faster than loading the console anew.
    await page.evaluate(`history.pushState(null, '', '/nowhere'), dispatchEvent(new Event('popstate'))`);
    await shows(page, 'Page not found', 'h1');
    await page.evaluate(`history.pushState(null, '', '${address}'), dispatchEvent(new Event('popstate'))`);
    await shows(page, content, selector);
    const response = await fetch(new URL(address, api.url));
    await response.body?.cancel();
    assert.equal(response.status, 200, address);
  }
  await browser.load(page, '/security/requests?address=192.0.2.7');
  assert.equal(page.url(), `${api.url}/security?log=requests&address=192.0.2.7`);
});
