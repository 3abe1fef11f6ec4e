import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Alert } from '../../../contracts/api/alerts.ts';
import { acknowledgeAlert } from '../../../control/alerting/alerts/operate-alerts.ts';
import { findStoredAlert } from '../../../control/alerting/alerts/stored-alert.ts';
import { toApiAlerts } from '../../../control/alerting/alerts/to-alert-response.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { HookReceiver } from '../../support/hook-receiver.ts';
import { openNotifying } from '../../support/notifying.ts';

test('a handover keeps the acknowledgement unless it is more severe, and adds nothing to a webhook', async () => {
  await using world = await openNotifying();
  await using hook = await new HookReceiver().start();
  await using pager = await new HookReceiver().start();
  await world.addChannel({ id: 'hook', kind: 'webhook', name: 'Hook', url: hook.url });
  const pagerduty = { kind: 'pagerduty', routing_key: '0'.repeat(32), api_url: new URL(pager.url).origin };
  await world.addChannel({ id: 'pager', name: 'Pager', ...pagerduty });
  await world.addRoute({ id: 'programs', channels: ['hook', 'pager'], every_channel: true });
  await world.startNotifier();
  const evidence = { rule_version: 1, readings: [] };
  const old = await world.tell('raised', { rule: 'old' });
  await world.untilStored(old);
  valueOf(await acknowledgeAlert(world.stores, ADMIN, old.alert_id, {}));

  const next = await world.append('raised', { rule: 'new', evidence: { ...evidence, replaces: 'old' } });
  const ended = await world.append('cancelled', { rule: 'old', evidence: { ...evidence, replaced_by: 'new' } });
  assert.equal(next.acknowledged_by, 'ana');
  const bodiesOf = ({ posts }: HookReceiver): string[] =>
    posts.map(({ body }) => body.toString()).filter((body) => body.includes(next.alert_id));
  await eventually(() => assert.deepEqual([bodiesOf(hook).length, bodiesOf(pager).length], [1, 2]));
  const [raised = ''] = bodiesOf(hook);
  assert.equal((JSON.parse(raised) as { data: { alert: Alert } }).data.alert.acknowledged, null);
  assert.doesNotMatch(raised, /replace|continues/);
  assert.match(bodiesOf(pager)[1] ?? '', /"event_action":"acknowledge"/);

  await world.untilStored(ended);
  const stored = await findStoredAlert(world.stores.database, ADMIN, old.alert_id);
  const [shown] = await toApiAlerts(world.stores.database, ADMIN, stored ? [stored] : []);
  assert.equal(shown?.replaced_by, next.alert_id);

  const worse = { rule: 'worse', severity: 'Extreme', evidence: { ...evidence, replaces: 'new' } } as const;
  assert.equal((await world.append('raised', worse)).acknowledged_by, undefined);
});

test('a handover repeats the start of the first message, although no readings are stored', async () => {
  await using world = await openNotifying();
  await using hook = await new HookReceiver().start();
  await world.addChannel({ id: 'hook', kind: 'webhook', preset: 'slack', name: 'Hook', url: hook.url });
  await world.addRoute({ id: 'duty', channels: ['hook'] });
  await world.stores.database.query(`INSERT INTO devices (id, registry_version) VALUES ('dev-1', 1)`);
  await world.startNotifier();
  const raisedAgo = (seconds: number, more = {}) => {
    const atUs = (Date.now() - seconds * 1000) * 1000;
    const readings = [{ device: 'dev-1', metric: 'temperature', time_us: atUs, value: 11 }];
    return {
      rule_kind: 'threshold',
      at_us: atUs,
      evidence: { rule_version: 1, limit: 8, since_us: atUs, readings, ...more },
    };
  };
  await world.tell('raised', { rule: 'old', ...raisedAgo(61) });
  await eventually(async () => {
    const { rows } = await world.stores.database.query(`SELECT FROM deliveries WHERE state = 'delivered'`);
    assert.equal(rows.length, 1);
  });
  await world.append('raised', { rule: 'new', ...raisedAgo(0, { replaces: 'old' }) });
  await eventually(() => assert.equal(hook.posts.length, 2));
  const [first, second] = hook.posts.map(({ body }) => /since \d\d:\d\d/.exec(body.toString())?.[0]);
  assert.ok(first);
  assert.equal(second, first);
});
