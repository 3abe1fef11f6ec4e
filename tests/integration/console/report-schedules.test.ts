import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReportSchedule } from '../../../contracts/api/report-schedules.ts';
import {
  assertForEverybody,
  choose,
  click,
  holdLoads,
  openConsoleBrowser,
  shows,
} from '../../support/console-browser.ts';
import { openApiOnScene } from '../../support/running-api.ts';
import { COLD_STORE } from '../../support/scenes/cold-store.ts';

test('editing a schedule changes only the fields that were edited', async () => {
  await using api = await openApiOnScene(COLD_STORE);
  const token = await api.signInAs({ handle: 'root', role: 'admin' });
  const smtp = { kind: 'email', host: '127.0.0.1', port: 1, security: 'none', from: 'telltale@example.org' };
  for (const name of ['First', 'Second']) await api.ask('POST', '/v1/channels', { token, body: { ...smtp, name } });
  const kept = { devices: ['fridge-1'], tags: ['vaccines'], time_zone: 'UTC', language: 'es', channel: 'second' };
  const body = { ...kept, period: 'monthly', recipients: ['a@example.org', 'b@example.org'] };
  await api.ask('POST', '/v1/report-schedules', { token, body });
  await using browser = await openConsoleBrowser(api.url);
  const page = await browser.open(`/records#welcome=${await api.createLink('root')}`);
  await shows(page, 'Monthly: fridge-1, vaccines');
  await click(page, 'Edit');
  await shows(page, 'Second', 'dialog');
  await assertForEverybody(page);
  await choose(page, 'How often', 'Weekly');
  // The next edit starts from this row, so it must be current before the list has reloaded.
  await using _held = await holdLoads(page, '/v1/report-schedules');
  await click(page, 'Save schedule');
  await shows(page, 'Weekly: fridge-1, vaccines');
  const [saved] = (await api.ask('GET', '/v1/report-schedules', { token })).body['items'] as ReportSchedule[];
  assert.deepEqual(saved, { ...saved, ...kept, period: 'weekly', recipients: body.recipients });
});
