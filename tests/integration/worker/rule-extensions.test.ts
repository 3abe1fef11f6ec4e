import assert from 'node:assert/strict';
import { test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { splitRuleExtensions } from '../../../contracts/redis/rule-extensions.ts';
import { listRules, listRuleVersions } from '../../../control/alerting/rules/visible-rules.ts';
import { muteRule, unmuteRule } from '../../../control/alerting/rules/mute-rule.ts';
import { loadActiveRules } from '../../../control/alerting/rules/active-rules.ts';
import { setRuleEnabled } from '../../../control/alerting/rules/save-rule.ts';
import type { QuorumRule } from '../../../core/detection/rules/rule.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import type { RedisConnection } from '../../../platform/redis/open-redis.ts';
import { readRules } from '../../../platform/redis/read-projection.ts';
import { RegistryVersionWatcher } from '../../../platform/redis/registry-version-watcher.ts';
import { NotifierRegistryCache as NotifierView } from '../../../services/notifier/directory/registry-cache.ts';
import { DetectionRegistryCache as WorkerView } from '../../../services/worker/detect/registry-cache.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { changeRegistry, createProjector } from '../../support/projecting.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { shippedRules } from '../../support/shipped-rules.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';

const EXTENSIONS = {
  intensity_levels: [{ severity: 'Severe', intensity: 6 }],
  strong_motion: { intensity: 3.5 },
  adaptive: true,
} satisfies Partial<QuorumRule>;
const { trigger, quorum } = shippedRules();
const EXTENDED: QuorumRule = { ...quorum, ...EXTENSIONS };
const PLAIN: QuorumRule = { ...quorum, intensity_levels: undefined, strong_motion: undefined, adaptive: undefined };
const log = createLogger('test', 'silent');

const extensionsOf = (rule: object | undefined): object => splitRuleExtensions({ ...rule }).extensions;

/** Stores the next version of a rule as 0.9.0 does: whole, and without the trigger. */
async function storeWhole(stores: WorkerStores, { version: _given, enabled, ...definition }: QuorumRule) {
  await stores.database.query(
    `DROP TRIGGER IF EXISTS inherit_extensions ON rules; ALTER TABLE rules ALTER extensions SET DEFAULT '{}'`,
  );
  await changeRegistry(
    stores,
    `INSERT INTO rules (id, version, kind, definition, enabled, registry_version)
     SELECT $2, coalesce(max(version), 0) + 1, 'quorum', $3, $4, $1 FROM rules WHERE id = $2`,
    definition.id,
    JSON.stringify(definition),
    enabled,
  );
}

async function storedExtensions(stores: WorkerStores): Promise<object> {
  return extensionsOf((await listRules(stores, ADMIN)).find(({ rule }) => rule === quorum.id)?.definition);
}

test('new fields are stored beside the definition, and survive muting and switching', async () => {
  await using stores = await openWorkerStores();
  const registry = new Registry(stores.database);
  await registry.applyRules([trigger, PLAIN]);
  // Only the extensions differ, and the second time nothing does.
  await registry.applyRules([EXTENDED]);
  await registry.applyRules([EXTENDED]);
  valueOf(await muteRule(stores, ADMIN, quorum.id, { for_s: 60 }));
  for (const enabled of [false, true]) valueOf(await setRuleEnabled(stores, ADMIN, quorum.id, { enabled }));

  const { items } = valueOf(await listRuleVersions(stores, ADMIN, quorum.id, { limit: 10 }));
  assert.deepEqual(
    items.map(({ definition }) => extensionsOf(definition)),
    [EXTENSIONS, EXTENSIONS, EXTENSIONS, EXTENSIONS, {}],
  );
  const inForce = (await loadActiveRules(stores.database)).find(({ kind }) => kind === 'quorum');
  assert.deepEqual(extensionsOf(inForce), EXTENSIONS);
  const { rows } = await stores.database.query<{ definition: object }>('SELECT definition FROM rules');
  for (const { definition } of rows) assert.deepEqual(extensionsOf(definition), {});

  await registry.applyRules([PLAIN]);
  assert.deepEqual(await storedExtensions(stores), {}, 'this release removes them');
});

test('an extension of a later release is ignored, and kept through an edit', async () => {
  await using stores = await openWorkerStores();
  const registry = new Registry(stores.database);
  await registry.applyRules([EXTENDED]);
  await changeRegistry(stores, `UPDATE rules SET extensions = extensions || '{"later": 1}', registry_version = $1`);
  await registry.applyRules([{ ...EXTENDED, k: 6 }]);
  await createProjector(stores).check();
  const expected = { ...EXTENDED, k: 6, version: 2 };
  assert.deepEqual(await loadActiveRules(stores.database), [expected]);
  assert.deepEqual((await readRules(stores.redis, [quorum.id])).get(quorum.id), expected);
  const { rows } = await stores.database.query(`SELECT extensions->'later' AS later FROM rules WHERE version = 2`);
  assert.deepEqual(rows, [{ later: 1 }]);
});

test('workers and notifiers get the extensions of a version that an earlier release projected first', async () => {
  await using stores = await openWorkerStores();
  const { redis } = stores;
  const [registry, projector] = [new Registry(stores.database), createProjector(stores)];
  const [worker, notifier] = [new WorkerView(redis, log), new NotifierView(redis, log)];
  const callbacks = { onChange: () => worker.clear(), onCompleted: () => worker.clearRules() };
  // Never started, so it does not subscribe: only its periodic check is under test.
  const watch = new RegistryVersionWatcher({ redis, subscriber: redis as RedisConnection, log, ...callbacks });
  const seen = async (): Promise<readonly object[]> => {
    await Promise.all([watch.check(), notifier.refresh()]);
    return [(await worker.rules()).quorums[0], notifier.rules.get(quorum.id)?.rule].map(extensionsOf);
  };
  await registry.applyRules([trigger, PLAIN]);
  await projector.check();

  const version = await registry.applyRules([EXTENDED]);
  await redis.hset(redisKeys.rules, quorum.id, JSON.stringify({ ...PLAIN, version: 2 }));
  await redis.set(redisKeys.registryVersion, version);
  assert.deepEqual(await seen(), [{}, {}]);
  await projector.check();
  assert.deepEqual(await seen(), [EXTENSIONS, EXTENSIONS]);
  assert.deepEqual(extensionsOf(JSON.parse((await redis.hget(redisKeys.rules, quorum.id)) ?? '') as object), {});

  // The earlier release gives the id to a rule of another kind, and leaves the extensions behind.
  await redis.hset(redisKeys.rules, quorum.id, JSON.stringify({ ...trigger, id: quorum.id }));
  assert.equal((await readRules(redis)).get(quorum.id)?.kind, trigger.kind);
  await changeRegistry(stores, 'DELETE FROM rules WHERE registry_version <= $1');
  await projector.check();
  assert.deepEqual(await redis.hkeys(redisKeys.ruleExtensions), []);
});

test('a rule that is stored whole is read, and gets a new version only if it changes', async () => {
  await using stores = await openWorkerStores();
  const [registry, projector] = [new Registry(stores.database), createProjector(stores)];
  const assertCurrent = async (expected: QuorumRule): Promise<void> => {
    await projector.check();
    const active = (await loadActiveRules(stores.database)).find(({ id }) => id === quorum.id);
    for (const rule of [active, (await readRules(stores.redis)).get(quorum.id)])
      assert.deepEqual(rule, JSON.parse(JSON.stringify(expected)));
  };
  await registry.applyRules([trigger, { ...EXTENDED, strong_motion: { intensity: 5 } }]);
  await projector.check();
  await storeWhole(stores, EXTENDED);
  await assertCurrent({ ...EXTENDED, version: 2 });
  assert.deepEqual(await stores.redis.hkeys(redisKeys.ruleExtensions), []);

  await registry.applyRules([EXTENDED]);
  valueOf(await unmuteRule(stores, ADMIN, quorum.id));
  await assertCurrent({ ...EXTENDED, version: 2 });
  for (const enabled of [false, true]) valueOf(await setRuleEnabled(stores, ADMIN, quorum.id, { enabled }));
  await assertCurrent({ ...EXTENDED, version: 4 });

  await registry.applyRules([{ ...EXTENDED, k: 6 }]);
  await assertCurrent({ ...EXTENDED, k: 6, version: 5 });
  const { rows } = await stores.database.query('SELECT extensions FROM rules WHERE version = 5');
  assert.deepEqual(rows, [{ extensions: EXTENSIONS }], 'an edit is stored as 0.7.0 compares it');

  await storeWhole(stores, EXTENDED);
  await registry.applyRules([PLAIN]);
  await assertCurrent({ ...PLAIN, version: 7 });
});

test('a rule that is projected whole ignores the extensions of its previous version', async () => {
  await using stores = await openWorkerStores();
  await new Registry(stores.database).applyRules([trigger, EXTENDED]);
  await createProjector(stores).check();
  const whole = { ...PLAIN, strong_motion: { intensity: 5 }, version: 2 };
  await stores.redis.hset(redisKeys.rules, quorum.id, JSON.stringify(whole));
  assert.deepEqual(extensionsOf((await readRules(stores.redis)).get(quorum.id)), { strong_motion: { intensity: 5 } });
});
