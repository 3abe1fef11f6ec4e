import assert from 'node:assert/strict';
import { test } from 'node:test';
import { says } from '../../../testbed/browser/console-browser.ts';
import { assertForEverybody, clickOn, openConsoleBrowser, PHONE, press } from '../../support/console-browser.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { openApi } from '../../support/running-api.ts';
import { seedRollout } from '../../support/seed-rollout.ts';

test('an operator sees why a rollout waits and which device failed, and pauses, resumes and cancels it', async () => {
  await using api = await openApi();
  const { database } = api.stores;
  const devices = ['school', 'town-hall', 'harbour'];
  await new Registry(database).registerDevices(devices.map((id) => deviceRegistration(id)));
  await seedRollout(api.stores, ...devices);
  await database.query(
    `UPDATE rollouts SET waiting_for = 'spare-station';
     UPDATE rollout_devices SET state = 'done' WHERE device_id = 'school';
     UPDATE rollout_devices SET state = 'failed', reason = 'rolled-back' WHERE device_id = 'harbour'`,
  );
  await api.signInAs({ handle: 'ana', role: 'operator' });
  await using browser = await openConsoleBrowser(api.url);
  const page = await browser.open(`/devices#welcome=${await api.createLink('ana')}`);
  await says(page, 'Waiting: a quorum has no station to spare');
  await says(page, '1 of 3 done, 1 failed');
  await clickOn(page, '.rollouts [aria-expanded]');
  await says(page, 'signed with another version');
  await says(page, 'telltale rollouts start');
  await assertForEverybody(page);
  await page.setViewport(PHONE);
  const stateLines = `{
    const range = document.createRange();
    range.selectNodeContents(document.querySelector('.rollouts tr.failed td:nth-child(2)'));
    range.getClientRects().length;
  }`;
  assert.equal(await page.evaluate(stateLines), 1);

  await press(page, 'Pause');
  await says(page, 'Paused');
  await press(page, 'Resume');
  await says(page, 'Running');
  await press(page, 'Cancel rollout');
  await clickOn(page, 'dialog[open] .btn.main');
  await says(page, 'Cancelled');
  assert.deepEqual((await database.query('SELECT state FROM rollouts')).rows, [{ state: 'cancelled' }]);
});
