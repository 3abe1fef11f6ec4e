import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listDeliveries } from '../../../control/notifications/deliveries/deliveries.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { HookReceiver } from '../../support/hook-receiver.ts';
import { openNotifying } from '../../support/notifying.ts';

test('the history never shows a message as delivered without its successful attempt', async () => {
  await using platform = await openNotifying();
  await using receiver = await new HookReceiver().start();
  await platform.addChannel({ kind: 'webhook', name: 'Siren', url: receiver.url });
  await platform.addRoute({ channels: ['siren'] });
  await platform.startNotifier();
  const attemptsOfDelivered = async () =>
    valueOf(await listDeliveries(platform.accounts, ADMIN, { limit: 10 }))
      .items.filter(({ state }) => state === 'delivered')
      .map(({ attempts }) => attempts.length);

  // The lock allows reads and stalls the notifier when it writes the attempt.
  await inTransaction(platform.stores.database, async (client) => {
    await client.query('LOCK TABLE delivery_attempts IN SHARE MODE');
    await platform.tell('raised');
    await eventually(async () => {
      const waiting = await client.query(
        `SELECT FROM pg_locks WHERE relation = 'delivery_attempts'::regclass AND NOT granted
         AND database = (SELECT oid FROM pg_database WHERE datname = current_database())`,
      );
      assert.equal(waiting.rowCount, 1);
    });
    assert.deepEqual(await attemptsOfDelivered(), []);
  });
  await eventually(async () => assert.deepEqual(await attemptsOfDelivered(), [1]));
});
