import assert from 'node:assert/strict';
import { test } from 'node:test';
import { accountUpdateSchema, newAccountSchema } from '../../../contracts/operations/account.ts';
import { newRouteSchema } from '../../../contracts/operations/routes.ts';
import type { Actor } from '../../../control/actor.ts';
import { changeAccount } from '../../../control/identity/accounts/change-account.ts';
import { findAccount } from '../../../control/identity/accounts/find-accounts.ts';
import { addAccount } from '../../../control/identity/accounts/register-account.ts';
import { addRoute, removeRoute } from '../../../control/notifications/routes/change-routes.ts';
import { buildHealthReport } from '../../../control/system/health/report.ts';
import { HealthSnapshotReader } from '../../../control/system/health/snapshot.ts';
import { readMigration, splitMigration } from '../../../platform/postgres/migration-files.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { createRouteAccountsLoop } from '../../../services/jobs/route-accounts-loop.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { MailServer } from '../../../testbed/stack/mail-server.ts';
import { runTelltale } from '../../support/command-line.ts';
import { eventually } from '../../support/eventually.ts';
import { insertSite } from '../../support/insert-site.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';

const RECIPIENT = { role: 'viewer', zones: [], follows_routes: true };
const SIGNED_IN: Actor = { ...ADMIN, name: 'operator:root', via: 'api' };

/** Three sites with a device each, and a device without a site. */
async function openSites(mailPort = 2525): Promise<Notifying> {
  const platform = await openNotifying();
  const { database } = platform.stores;
  for (const site of ['east', 'north', 'south']) await insertSite(database, site, site);
  await database.query(`INSERT INTO devices (id, registry_version, site, tags) VALUES
    ('n1', 1, 'north', '{fridge}'), ('s1', 1, 'south', '{fridge}'), ('e1', 1, 'east', '{oven}'), ('van', 1, NULL, '{van}')`);
  const rule = (id: string, scope: object) => thresholdRule({ id, scope: { metrics: ['temperature'], ...scope } });
  await new Registry(database).applyRules([
    rule('one-device', { devices: ['e1'] }),
    rule('one-site', { zones: ['south'] }),
    rule('all-devices', {}),
  ]);
  await platform.addMailChannel(mailPort);
  await platform.projectRegistry();
  return platform;
}

const routeTo = (handle: string, id: string, more: object = {}) => ({
  id,
  channels: ['mail'],
  to: { people: [handle] },
  ...more,
});

const zonesOf = async ({ accounts }: Notifying, handle: string) =>
  valueOf(await findAccount(accounts, ADMIN, handle)).zones?.map(({ id }) => id) ?? null;

const change = ({ accounts }: Notifying, handle: string, fields: object, actor = ADMIN) =>
  changeAccount(accounts, actor, handle, accountUpdateSchema.parse(fields));

async function listedIn({ stores }: Notifying, code: string): Promise<readonly string[]> {
  const { findings } = await buildHealthReport(stores, await new HealthSnapshotReader(stores).read(), ADMIN);
  const facts = findings.find((finding) => finding.code === code)?.facts;
  return facts !== undefined && 'handles' in facts ? facts.handles : [];
}

test('an account that is made for a route sees only what the route is limited to', async () => {
  await using platform = await openSites();
  await platform.addPerson('ana', RECIPIENT);
  for (const [limits, zones] of [
    [{ zones: ['north'] }, ['north']],
    [{ zones: ['north'], to: {}, escalation: [{ after_s: 60, to: { people: ['ana'] } }] }, ['north']],
    [{ tags: ['fridge'] }, ['north', 'south']],
    [{ rules: ['one-device'] }, ['east']],
    [{ rules: ['one-site'] }, ['south']],
    [{ rules: ['all-devices'], tags: ['oven'] }, ['east']],
    [{ tags: ['unused'] }, []],
    [{ tags: ['van'] }, null],
    [{ rules: ['all-devices'] }, null],
    [{}, null],
  ] as const) {
    await platform.addRoute(routeTo('ana', 'only', limits));
    assert.deepEqual(await zonesOf(platform, 'ana'), zones, JSON.stringify(limits));
    assert.deepEqual(
      [await listedIn(platform, 'accounts-exceed-routes'), await listedIn(platform, 'accounts-lack-sites')],
      [[], []],
    );
    valueOf(await removeRoute(platform.stores, ADMIN, 'only'));
    assert.deepEqual(await zonesOf(platform, 'ana'), []);
  }
});

test('it gets the messages of a second site’s route too, and keeps the zones that an admin then chooses', async () => {
  await using server = await new MailServer().start();
  await using platform = await openSites(server.port);
  await platform.addPerson('ana', RECIPIENT);
  for (const site of ['north', 'south']) await platform.addRoute(routeTo('ana', site, { zones: [site] }));
  await platform.startNotifier();
  await platform.tell('raised', { subject: 'n1', zones: ['north'] });
  await platform.tell('raised', { subject: 's1', zones: ['south'] });
  await eventually(() => assert.equal(server.mails.length, 2));

  await platform.changeRoute('south', { zones: ['east'] });
  assert.deepEqual(await zonesOf(platform, 'ana'), ['east', 'north']);
  valueOf(await change(platform, 'ana', { zones: ['north'] }));
  await platform.addRoute(routeTo('ana', 'all'));
  assert.deepEqual(await zonesOf(platform, 'ana'), ['north']);
});

test('routes widen neither an operator, nor an account beyond the zones of the admin who acts', async () => {
  await using platform = await openSites();
  await platform.addPerson('ana', RECIPIENT);
  valueOf(await change(platform, 'ana', { role: 'operator' }));
  await platform.addPerson('ben', { role: 'viewer', zones: ['north'] });
  await platform.addRoute({ id: 'all', channels: ['mail'], to: { people: ['ana', 'ben'] } });
  assert.deepEqual(await zonesOf(platform, 'ana'), []);
  assert.equal((await change(platform, 'ana', { follows_routes: true })).ok, false);

  const northern: Actor = { ...SIGNED_IN, zones: ['north'] };
  assert.equal((await change(platform, 'ben', { follows_routes: true }, northern)).ok, false);
  await platform.changeRoute('all', { to: { people: ['ana'] } });
  valueOf(await change(platform, 'ben', { follows_routes: true }, northern));
  valueOf(await addRoute(platform.stores, northern, newRouteSchema.parse(routeTo('ben', 'own'))));
  assert.deepEqual(await zonesOf(platform, 'ben'), ['north']);
});

test('an account gets a site that its route has come to cover, but only an admin gives it all sites', async () => {
  await using platform = await openSites();
  await platform.addPerson('ana', RECIPIENT);
  await platform.addRoute(routeTo('ana', 'ovens', { tags: ['oven'] }));
  await platform.stores.database.query(`UPDATE devices SET tags = '{oven}' WHERE id IN ('n1', 'van')`);
  await platform.projectRegistry();
  const loop = createRouteAccountsLoop(platform.stores, createLogger('test', 'silent'));
  loop.start();
  await eventually(async () => assert.deepEqual(await zonesOf(platform, 'ana'), ['east', 'north'])).finally(() =>
    loop.close(),
  );
  assert.deepEqual(await listedIn(platform, 'accounts-lack-sites'), ['ana']);
  const { code, stderr } = await runTelltale(['accounts', 'set', 'ana', '--follow-routes'], platform.settings);
  assert.equal(code, 0, stderr);
  assert.equal(await zonesOf(platform, 'ana'), null);
  assert.deepEqual(await listedIn(platform, 'accounts-lack-sites'), []);
});

test('after the upgrade, health lists the accounts that a route may have made too wide, until an admin has dealt with each', async () => {
  await using platform = await openSites();
  const add = async (handle: string, actor: Actor, more: object = {}) => {
    const account = newAccountSchema.parse({ handle, email: `${handle}@example.org`, zones: null, ...more });
    valueOf(await addAccount(platform.accounts, actor, account));
  };
  const wide = ['confirmed', 'disabled', 'followed', 'narrowed'];
  for (const handle of [...wide, 'needs-all', 'reviewed', 'unrouted']) await add(handle, SIGNED_IN);
  await add('by-command', ADMIN);
  await add('operator', SIGNED_IN, { role: 'operator' });
  valueOf(await change(platform, 'reviewed', { zones: ['north', 'south'] }));
  const people = [...wide, 'reviewed', 'by-command', 'operator'];
  await platform.addRoute({ id: 'north', channels: ['mail'], zones: ['north'], to: { people } });
  await platform.addRoute(routeTo('needs-all', 'all'));
  const { up, down } = splitMigration(await readMigration('0104_route_accounts'));
  await platform.stores.database.query(`${down}\n${up}`);
  assert.deepEqual(await listedIn(platform, 'accounts-exceed-routes'), [...wide, 'unrouted']);

  valueOf(await change(platform, 'confirmed', { zones: null }));
  valueOf(await change(platform, 'disabled', { disabled: true }));
  valueOf(await change(platform, 'followed', { follows_routes: true }));
  valueOf(await change(platform, 'narrowed', { zones: ['north', 'south'] }));
  valueOf(await change(platform, 'unrouted', { name: 'Not a review' }));
  assert.deepEqual(await listedIn(platform, 'accounts-exceed-routes'), ['unrouted']);
  assert.deepEqual([await zonesOf(platform, 'confirmed'), await zonesOf(platform, 'followed')], [null, ['north']]);
});
