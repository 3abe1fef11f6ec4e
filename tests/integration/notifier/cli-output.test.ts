import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { checkHealth } from '../../../cli/system/doctor/health-check.ts';
import { quorumOf, storeQuorums } from '../../../testbed/alerts/quorums.ts';
import { runTelltale } from '../../support/command-line.ts';
import { eventually } from '../../support/eventually.ts';
import { HookReceiver } from '../../support/hook-receiver.ts';
import { MailServer } from '../../../testbed/stack/mail-server.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';

let platform: Notifying;
let siren: HookReceiver;
before(async () => {
  platform = await openNotifying();
  siren = await new HookReceiver().start();
  await platform.addChannel({ kind: 'webhook', name: 'Siren', url: siren.url });
  await platform.addRoute({ id: 'siren', channels: ['siren'] });
  await platform.startNotifier();
});
after(async () => {
  await platform[Symbol.asyncDispose]();
  await siren[Symbol.asyncDispose]();
});

async function run(...args: string[]): Promise<string> {
  const { stdout, stderr } = await runTelltale(args, platform.settings);
  return stdout + stderr;
}

test('doctor counts the enabled channels', async () => {
  assert.match(
    JSON.stringify(await checkHealth(platform.stores.database, platform.stores.server.url, 0)),
    /1 channel is enabled, and none is failing/,
  );
});

test('alerts ack and alerts release say what they did', async () => {
  const { alert_id: id } = await platform.tell('raised');
  await eventually(() => assert.equal(siren.posts.length, 1));
  assert.equal(await run('alerts', 'ack', id, '--by', 'maria'), `maria acknowledged ${id}\n`);
  assert.equal(await run('alerts', 'release', id, '--by', 'maria'), `maria removed the acknowledgement of ${id}\n`);
});

test('alerts ack and alerts release take any alert of a value that keeps crossing, also between crossings', async () => {
  const changes = { subject: 'store', rule: 'humid' };
  const cross = async () => {
    const raise = await platform.append('raised', changes);
    await platform.untilStored(await platform.append('cleared', changes));
    return raise;
  };
  const { alert_id: id } = await cross();
  await cross();
  assert.match(await run('alerts', 'ack', id, '--by', 'maria'), /has already ended/);
  await cross();
  assert.equal(
    await run('alerts', 'ack', id, '--by', 'maria'),
    `maria acknowledged ${id}: all 3 crossings, and those that follow\n`,
  );
  assert.equal((await cross()).incident_acknowledged?.by, 'maria');
  assert.match(await run('alerts', 'release', id, '--by', 'ana'), /maria has acknowledged it, not ana/);
  assert.equal(await run('alerts', 'release', id, '--by', 'maria'), `maria removed the acknowledgement of ${id}\n`);
  assert.equal((await cross()).incident_acknowledged, undefined);
});

test('deliveries list tells a start from an all-clear, and shows when a retry is due', async () => {
  await using horn = await new HookReceiver().start();
  await platform.addChannel({ kind: 'webhook', name: 'Horn', url: horn.url });
  await platform.addRoute({ id: 'horn', channels: ['horn'], rules: ['flood'] });
  horn.replies.push({ status: 204 }, { status: 503, headers: { 'retry-after': '3600' } });
  await platform.tell('raised', { rule: 'flood' });
  await eventually(() => assert.equal(horn.posts.length, 1));
  await platform.tell('cleared', { rule: 'flood' });
  await eventually(async () => {
    const table = await run('deliveries', 'list', '--channel', 'horn');
    assert.match(table, /start +horn +delivered +\d{4}-\S+Z /);
    const [, due = ''] = /all-clear +horn +waiting +due (\S+Z) .*503/.exec(table) ?? [];
    assert.ok(Date.parse(due) > Date.now(), table);
  });
});

test('routes list shows the state and who has unsubscribed', async () => {
  const { id } = await platform.addPerson('marta');
  await platform.stores.database.query(`INSERT INTO stopped_mails (route_id, account_id) VALUES ('siren', $1)`, [id]);
  assert.match(await run('routes', 'list'), /state .*unsubscribed from email\n[^]*siren +enabled .*marta\n/);
  await run('routes', 'disable', 'siren');
  assert.match(await run('routes', 'list'), /siren +disabled /);
});

test('channels test asks for --to if the channel has no recipients', async () => {
  await using server = await new MailServer().start();
  await platform.addMailChannel(server.port);
  assert.match(await run('channels', 'test', 'mail'), /mail has no recipients of its own: add --to <username>/);
  assert.match(await run('channels', 'test', 'mail', '--to', 'nobody'), /there is no account nobody/);
  assert.doesNotMatch(await run('channels', 'test', 'missing'), /--to/);
});

test('alerts history gives the current origin time of an earthquake', async () => {
  await storeQuorums(platform.stores.database);
  const first = quorumOf('earthquake', 'quake');
  const { evidence } = first;
  assert.ok(evidence?.origin);
  const origin = { ...evidence.origin, time_us: evidence.origin.time_us + 4e6 };
  await platform.tell('raised', first);
  const { alert_id: id } = await platform.tell('updated', { ...first, evidence: { ...evidence, origin } });
  const row = new RegExp(`^${new Date(origin.time_us / 1000).toISOString()} .*${id}`, 'm');
  await eventually(async () => assert.match(await run('alerts', 'history'), row));
});

test('the history is sorted by start, and has a column for the peak', async () => {
  const later = await platform.tell('raised', quorumOf('earthquake', 'later'));
  const second = quorumOf('earthquake', 'earlier');
  assert.ok(second.evidence?.origin);
  const origin = { ...second.evidence.origin, time_us: second.evidence.origin.time_us - 3600e6 };
  const earlier = await platform.tell('raised', { ...second, evidence: { ...second.evidence, origin } });
  const table = new RegExp(`^began .* peak +site$[^]*${later.alert_id}[^]*${earlier.alert_id}`, 'm');
  await eventually(async () => assert.match(await run('alerts', 'history'), table));
});
