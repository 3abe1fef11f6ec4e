import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EPICENTRE, quorumOf, storeQuorums } from '../../../testbed/alerts/quorums.ts';
import { shakingOfMagnitude } from '../../../testbed/alerts/shaking.ts';
import { openConsoleBrowser, shows } from '../../support/console-browser.ts';
import { projectQuorums } from '../../support/earthquakes.ts';
import { openNotifying } from '../../support/notifying.ts';

test('the page says that an estimate was cut short, and the status line shows an outage beside a warning', async () => {
  await using platform = await openNotifying();
  await Promise.all([projectQuorums(platform.stores.redis), storeQuorums(platform.stores.database)]);
  await using browser = await openConsoleBrowser(await platform.startApi());
  const quake = quorumOf('earthquake', 'outage');
  assert.ok(quake.evidence?.origin);
  const evidence = { ...quake.evidence, shaking: shakingOfMagnitude(EPICENTRE, 6) };
  const origin = { ...quake.evidence.origin, time_us: (Date.now() - 600_000) * 1000 };
  const cut = { ...quake, subject: 'cut-short', evidence: { ...evidence, origin } };
  const { alert_id: id } = await platform.tell('raised', cut);
  const warning_history = { origins: [], reached: [], silent_us: Date.now() * 1000 };
  await platform.untilStored(
    await platform.tell('cleared', { ...cut, evidence: { ...cut.evidence, warning_history } }),
  );
  const resident = await browser.open(`/public/earthquakes/${id}?lat=16.69&lon=-98.41&place=Ometepec`);
  await shows(resident, /estimated in Ometepec\. The sensors stopped reporting during the earthquake/);

  await platform.tell('raised', { ...quake, evidence });
  await platform.untilStored(await platform.tell('cleared', { ...quake, evidence }));
  await resident.setViewport({ width: 320, height: 40 });
  await resident.goto(new URL('/embed', resident.url()).href);
  await shows(resident, /Earthquake near Ometepec.*Detection is not working/, '.embed.strong');
  await resident.close();
});
