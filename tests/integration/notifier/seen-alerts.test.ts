import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { WaitingDelivery } from '../../../services/notifier/deliver/load-letters.ts';
import { SeenAlerts } from '../../../services/notifier/deliver/seen-alerts.ts';
import { openWorkerStores } from '../../support/worker-stores.ts';

/** As many as a storm of alerts brings in a second. */
const STORM = 6000;

test('in a storm, reading alerts for one route loses none of those that another route tells', async () => {
  await using stores = await openWorkerStores();
  const { rows } = await stores.database.query<{ id: string }>(
    `INSERT INTO alerts (id, rule_id, subject, version, state, severity, status, headline, raised_at, updated_at)
     SELECT gen_random_uuid(), 'r', 'north-1', 1, 'active', 'Severe', 'Actual', 'h', now(), now()
     FROM generate_series(1, $1) RETURNING id`,
    [STORM],
  );
  const deliver = (id: string, reach: readonly string[] | null): WaitingDelivery =>
    ({ alert_id: id, alert_version: 1, reach, channel_zones: null }) as WaitingDelivery;
  const ids = rows.map(({ id }) => id);
  const seen = new SeenAlerts(stores.database);
  assert.equal((await seen.find(ids.map((id) => deliver(id, null)))).size, STORM);
  const [first = '', second = ''] = ids;
  const both = [deliver(first, null), deliver(second, ['harbour'])];
  const found = await seen.find(both);
  assert.deepEqual(
    both.map((delivery) => found.has(delivery)),
    [true, true],
  );
});
