import assert from 'node:assert/strict';
import { test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { changeMetric } from '../../../control/fleet/metrics/change-metric.ts';
import { addVoid } from '../../../control/fleet/voids/change-voids.ts';
import { listDeliveries } from '../../../control/notifications/deliveries/deliveries.ts';
import { ReadingsStore } from '../../../services/worker/persist/readings-store.ts';
import { rowPack } from '../../../testbed/readings/waveforms.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { MailServer } from '../../../testbed/stack/mail-server.ts';
import { headerOf, partOf } from '../../support/mail-parts.ts';
import { openNotifying } from '../../support/notifying.ts';

const queue = {
  readings: 0,
  bytes: 0,
  max_bytes: 1,
  backlog_hours: 0,
  capacity_hours: null,
  dropped: 0,
  last_dropped_at: null,
};
const status = { version: '1', inputs: [], queue, ingest_error: null, notes: [] };

test('a silence email names an offline gateway or broker and each further probe, and its delay counts from the alert', async () => {
  await using server = await new MailServer().start();
  await using platform = await openNotifying();
  const { database, redis } = platform.stores;
  await database.query(`
    INSERT INTO devices (id, registry_version) VALUES ('fridge', 1), ('door', 1), ('tank', 1);
    INSERT INTO gateways (id, token_hash, token_expires_at) VALUES ('cellar', 'a', now()), ('shop', 'b', now()), ('barn', 'c', now());
    INSERT INTO gateway_devices (device_id, gateway_id, sensor) VALUES ('fridge', 'cellar', 'a'), ('door', 'shop', 'b'), ('tank', 'barn', 'c')`);
  await redis.hset(redisKeys.gatewayReports, {
    cellar: JSON.stringify({ at_ms: Date.now() - 45_000, status }),
    // In the future, so that it stays online however long the test takes.
    shop: JSON.stringify({ at_ms: Date.now() + 600_000, status }),
  });
  await platform.addPerson('ana');
  await platform.addMailChannel(server.port);
  await platform.addRoute({ to: { people: ['ana'] }, channels: ['mail'], all_clear: true });
  await platform.startNotifier();
  const notify = async (kind: 'raised' | 'cleared', subject: string) => {
    const evidence = { rule_version: 1, limit: 45, measure: 45, readings: [] };
    const transition = await platform.tell(kind, { rule_kind: 'absence', headline: 'Silent', subject, evidence });
    const mail = await eventually(() => server.mails.shift() ?? assert.fail('no email has arrived'));
    assert.match(headerOf(mail, 'subject'), new RegExp(subject));
    return { transition, text: partOf(mail, 'text/plain') };
  };

  const { transition, text } = await notify('raised', 'fridge');
  assert.match(text, /no readings.* Its gateway cellar has been offline since \d\d:\d\d UTC/s);
  assert.doesNotMatch((await notify('raised', 'door')).text, /gateway/);
  const inputs = [{ kind: 'mqtt', address: 'mqtt://10.0.0.7', connected: false, error: 'refused' }];
  await redis.hset(redisKeys.gatewayReports, {
    barn: JSON.stringify({ at_ms: Date.now() + 600_000, status: { ...status, inputs } }),
  });
  const behindBroker = (await notify('raised', 'tank')).text;
  assert.match(behindBroker, /Gateway barn cannot connect to its broker\. Check that the broker is running\./);
  assert.doesNotMatch(behindBroker, /10\.0\.0\.7|has been offline/);
  const allClear = await notify('cleared', 'fridge');
  assert.match(allClear.text, /reporting again/);
  assert.doesNotMatch(allClear.text, /gateway/);
  await eventually(async () => {
    const { items } = valueOf(await listDeliveries(platform.accounts, ADMIN, { alert: transition.alert_id, limit: 9 }));
    const dueAt = items.find(({ alert }) => alert?.kind === 'raised')?.first_due_at ?? '';
    assert.ok(Math.abs(Date.parse(dueAt) - transition.decided_us / 1000) <= 1, dueAt);
  });

  const probes = async (kind: 'raised' | 'updated', metrics: readonly string[]) => {
    const silent = metrics.map((metric) => ({ metric, since_us: Date.now() * 1000 - 45e6 }));
    const evidence = { rule_version: 1, limit: 45, measure: 45, readings: [], silent_metrics: silent };
    await platform.tell(kind, { rule_kind: 'absence', headline: 'Silent', subject: 'fridge', evidence });
    return partOf(await eventually(() => server.mails.shift() ?? assert.fail('no email has arrived')), 'text/plain');
  };
  assert.match(await probes('raised', ['top']), /fridge: no top readings/);
  assert.match(await probes('updated', ['top', 'bottom']), /fridge: no top and bottom readings/);

  const found = async (kind: 'raised' | 'updated', what: object) => {
    const evidence = { rule_version: 1, limit: 45, measure: 45, readings: [], ...what };
    await platform.tell(kind, { rule: 'offline', rule_kind: 'absence', headline: 'Silent', subject: 'door', evidence });
    return partOf(await eventually(() => server.mails.shift() ?? assert.fail('no email has arrived')), 'text/plain');
  };
  const sinceUs = Date.now() * 1000 - 45e6;
  const stopped = { silent_metrics: [{ metric: 'top', since_us: sinceUs }], still_reporting: true };
  assert.match(await found('raised', stopped), /door: no top readings.+still sends its other values/s);
  const typo = rowPack({
    device: 'door',
    timesUs: [sinceUs - 60e6],
    metrics: { humdity: () => 41, 'top.before-1': () => 4 },
  });
  const pack = rowPack({ device: 'door', timesUs: [sinceUs], metrics: { humidity: () => 82, top: () => 4.5 } });
  await new ReadingsStore(database, 1).store([
    { ...typo, units: ['%RH', '%'] },
    { ...pack, units: ['%RH', 'Cel'] },
  ]);
  valueOf(await changeMetric({ database }, ADMIN, 'door', 'humdity', { merged_into: 'humidity' }));
  valueOf(await changeMetric({ database }, ADMIN, 'door', 'top', { display_unit: 'degF' }));
  const offline = await found('updated', { offline_since_us: sinceUs });
  assert.match(offline, /door: offline since.*It last reported top 40\.1 °F, humidity 82 %\./s);
});

test('an offline email quotes the last reading that is not deleted', async () => {
  await using server = await new MailServer().start();
  await using platform = await openNotifying();
  const { database } = platform.stores;
  await database.query(`INSERT INTO devices (id, registry_version) VALUES ('fridge', 1)`);
  await platform.addPerson('ana');
  await platform.addMailChannel(server.port);
  await platform.addRoute({ to: { people: ['ana'] }, channels: ['mail'] });
  await platform.startNotifier();
  const sinceUs = (Date.now() - 45_000) * 1000;
  const packOf = (timeUs: number, value: number) => ({
    ...rowPack({ device: 'fridge', timesUs: [timeUs], metrics: { top: () => value } }),
    units: ['Cel'],
  });
  await new ReadingsStore(database, 1).store([packOf(sinceUs - 300e6, 4.5), packOf(sinceUs, 999)]);
  const at = new Date(sinceUs / 1000).toISOString();
  valueOf(await addVoid(platform.stores, ADMIN, 'fridge', { metric: 'top', from: at, to: at, reason: 'Probe test' }));

  const evidence = { rule_version: 1, limit: 45, measure: 45, readings: [], offline_since_us: sinceUs };
  await platform.tell('raised', { rule_kind: 'absence', headline: 'Silent', subject: 'fridge', evidence });
  const mail = await eventually(() => server.mails.shift() ?? assert.fail('no email has arrived'));
  assert.match(partOf(mail, 'text/plain'), /It last reported top 4\.5 °C\./);
});
