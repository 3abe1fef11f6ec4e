import assert from 'node:assert/strict';
import { test } from 'node:test';
import pg from 'pg';
import { lintRules } from '../../../control/alerting/rules/lint-rules.ts';
import { readRules } from '../../../platform/redis/read-projection.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { planRollbackTo } from '../../support/compat/rollback-plan.ts';
import { createProjector } from '../../support/projecting.ts';
import { becomeReader } from '../../support/reader-role.ts';
import { openWorkerStores } from '../../support/worker-stores.ts';

const LOWER = { or_below: { limit: 1, clear_limit: 2 } };
const LIMIT = thresholdRule({
  id: 'cold',
  limit_for: 'all',
  status: 'Actual',
  scope: { metrics: ['temperature'] },
  ...LOWER,
});
const AS_OF_0_7_SQL = `DROP VIEW current_rules; DELETE FROM schema_migrations WHERE name > '0089_installation'`;

test('the view has the newest version of each rule, with the extensions that this release knows', async () => {
  await using stores = await openWorkerStores();
  await stores.database.query(
    `INSERT INTO rules (id, version, kind, definition, extensions, enabled, registry_version) VALUES
       ('a', 1, 'quorum', '{"k": 1}', '{"strong_motion": {}}', true, 1),
       ('a', 2, 'quorum', '{"k": 2}', '{"adaptive": true, "later": 1}', false, 2),
       ('b', 1, 'quorum', '{"k": 3, "adaptive": true}', '{}', true, 3)`,
  );
  const { rows } = await stores.database.query('SELECT version, enabled, definition FROM current_rules ORDER BY id');
  assert.deepEqual(rows, [
    { version: 2, enabled: false, definition: { k: 2, adaptive: true } },
    { version: 1, enabled: true, definition: { k: 3, adaptive: true } },
  ]);
});

test('a new threshold is not warned of a limit that has moved to another metric', async () => {
  await using stores = await openWorkerStores();
  const registry = new Registry(stores.database);
  const added = thresholdRule({ scope: { metrics: ['temperature'] } });
  const warnings = async (): Promise<string> =>
    (await lintRules([added], stores, null)).get(added.id)?.warnings.join('\n') ?? '';
  await registry.applyRules([LIMIT]);
  assert.match(await warnings(), /temperature has limits/);
  await registry.applyRules([thresholdRule({ ...LIMIT, scope: { metrics: ['humidity'] } })]);
  assert.doesNotMatch(await warnings(), /has limits/);
});

test('rules are projected, and a rollback is checked, on a database that lacks the view', async () => {
  await using stores = await openWorkerStores();
  await new Registry(stores.database).applyRules([LIMIT]);
  const { blockers } = await planRollbackTo('0.6.0', stores.database);
  assert.equal(blockers[0]?.object, 'limit cold');
  await stores.database.query(AS_OF_0_7_SQL);
  assert.deepEqual((await planRollbackTo('0.6.0', stores.database)).blockers, blockers);

  await createProjector(stores).check();
  assert.deepEqual((await readRules(stores.redis)).get(LIMIT.id), LIMIT);
});

test('the reader role is not granted the view', async () => {
  await using stores = await openWorkerStores();
  const client = new pg.Client({ connectionString: stores.databaseUrl });
  await client.connect();
  await using _connection = { [Symbol.asyncDispose]: () => client.end() };
  await becomeReader(client);
  await client.query('TABLE rules');
  await assert.rejects(client.query('TABLE current_rules'), /permission denied/);
});
