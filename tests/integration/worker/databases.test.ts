import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Registry } from 'prom-client';
import { ResourceStack } from '../../../platform/lifecycle/resource-stack.ts';
import { PoolMetrics } from '../../../platform/postgres/pool-metrics.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { openWorkerDatabasePools } from '../../../services/worker/databases.ts';
import { eventually } from '../../support/eventually.ts';
import { createTestDatabase } from '../../support/postgres.ts';

const log = createLogger('test', 'silent');

test('reads that hang, however many, keep nothing from being written', async () => {
  await using made = await createTestDatabase();
  const resources = new ResourceStack(log);
  const registry = new Registry();
  try {
    const { write, read } = openWorkerDatabasePools(made.url, { log, resources, metrics: new PoolMetrics(registry) });
    const hanging = Array.from({ length: 6 }, () => read.query('SELECT pg_sleep(20)').catch(() => undefined));
    await eventually(() => assert.ok(read.waitingCount > 0, 'the pool of reads is not exhausted'));
    const metrics = await registry.metrics();
    assert.match(metrics, /postgres_pool_connections\{pool="read",state="used"\} 2\n/);
    assert.match(metrics, /postgres_pool_connections\{pool="write",state="used"\} 0\n/);
    assert.match(metrics, /postgres_pool_waiting_requests\{pool="read"\} 4\n/);
    const { rows } = await write.query<{ answer: number }>('SELECT 1 AS answer');
    assert.deepEqual(rows, [{ answer: 1 }]);
    let hang = hanging.length;
    for (const each of hanging) void each.then(() => (hang -= 1));
    await eventually(async () => {
      await write.query(
        `SELECT pg_terminate_backend(pid) FROM pg_stat_activity
         WHERE application_name = 'telltale-worker-read' AND datname = current_database()`,
      );
      assert.equal(hang, 0);
    });
  } finally {
    await resources.close();
  }
});
