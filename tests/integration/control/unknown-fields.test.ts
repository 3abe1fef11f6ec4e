import assert from 'node:assert/strict';
import { test } from 'node:test';
import { streetMapSchema } from '../../../contracts/api/street-map.ts';
import { loadActiveRules } from '../../../control/alerting/rules/active-rules.ts';
import { muteRule } from '../../../control/alerting/rules/mute-rule.ts';
import { setRuleEnabled } from '../../../control/alerting/rules/save-rule.ts';
import { changeChannel } from '../../../control/notifications/channels/change-channels.ts';
import { changeRoute } from '../../../control/notifications/routes/change-routes.ts';
import { loadStreetMap, setStreetMap } from '../../../control/system/street-map/street-map.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { NotifierRegistryCache } from '../../../services/notifier/directory/registry-cache.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { openNotifying } from '../../support/notifying.ts';
import { createProjector } from '../../support/projecting.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { shippedRules } from '../../support/shipped-rules.ts';
import { withUnknownFields } from '../../support/unknown-fields.ts';

test('rows with fields of a later release are read, and keep them when muted, disabled or enabled', async () => {
  await using platform = await openNotifying();
  const { stores, accounts } = platform;
  const { database } = stores;
  const { trigger } = shippedRules();
  const map = streetMapSchema.parse({ kind: 'style', url: 'https://maps.example.org/style.json', attribution: 'Us' });
  await new Registry(database).applyRules([{ ...trigger, mutes: [{ until: '2099-01-01T00:00:00Z' }] }]);
  await platform.addChannel({ kind: 'webhook', name: 'siren', url: 'https://siren.example.org' });
  await platform.addRoute({ name: 'All', channels: ['siren'] });
  valueOf(await setStreetMap(stores, ADMIN, map));

  const columns = { rules: 'definition', routes: 'definition', channels: 'settings', street_map: 'definition' };
  const countUnknown = async (): Promise<readonly number[]> => {
    const selects = Object.entries(columns).map(([table, column]) => {
      const latest = table === 'rules' ? 'ORDER BY version DESC LIMIT 1' : '';
      return `(SELECT ${column}::text FROM ${table} ${latest})`;
    });
    const { rows } = await database.query<{ all: string[] }>(`SELECT ARRAY[${selects.join()}] AS all`);
    return rows[0]?.all.map((json) => json.split('"later"').length - 1) ?? [];
  };
  for (const [table, column] of Object.entries(columns)) {
    const { rows } = await database.query<{ value: object }>(`SELECT ${column} AS value FROM ${table}`);
    await database.query(`UPDATE ${table} SET ${column} = $1`, [withUnknownFields(rows[0]?.value)]);
  }
  const before = await countUnknown();
  assert.ok(before.length === 4 && !before.includes(0));

  valueOf(await muteRule(stores, ADMIN, trigger.id, { for_s: 60 }));
  for (const disabled of [true, false]) {
    valueOf(await setRuleEnabled(stores, ADMIN, trigger.id, { enabled: !disabled }));
    valueOf(await changeRoute(stores, ADMIN, 'all', { disabled }));
    valueOf(await changeChannel(accounts, ADMIN, 'siren', { disabled }));
  }
  assert.deepEqual(await countUnknown(), before);
  assert.deepEqual(await loadStreetMap(database), map);
  const [rule] = await loadActiveRules(database);
  assert.deepEqual({ ...rule, version: trigger.version, mutes: [] }, trigger);

  await createProjector(stores).check();
  const notifier = new NotifierRegistryCache(stores.redis, createLogger('test', 'silent'));
  await notifier.refresh();
  assert.deepEqual([notifier.rules.get(trigger.id)?.rule, notifier.mutes.get(trigger.id)?.length], [rule, 2]);
});
