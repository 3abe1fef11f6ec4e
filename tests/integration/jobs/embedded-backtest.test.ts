import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Pool } from 'pg';
import { EMBEDDED_DATABASE_BUDGET } from '../../../control/alerting/backtest/database-budget.ts';
import { streamStoredPacksThrottled } from '../../../control/alerting/backtest/stream-stored-packs-throttled.ts';
import { numberReading, packOf } from '../../support/admitted-packs.ts';
import { ADMIN } from '../../support/control.ts';
import { openEmbeddedDatabase } from '../../support/embedded-database.ts';
import { createReadingsStore } from '../../support/persisting.ts';
import { deviceRegistration } from '../../support/registrations.ts';
import { Registry } from '../../support/registry.ts';

const DEVICES = Array.from({ length: 15 }, (_, index) => `dev-${index}`);
const METRICS = ['acc_x', 'acc_y', 'acc_z'];
const SAMPLES = 300;
/** A statement occupies the embedded database's only session, and the API's requests wait for it. */
const MAX_ROWS_PER_STATEMENT = 4000;

test('a backtest reads in small statements when dense readings follow an empty day, as in a new demo', async () => {
  await using embedded = await openEmbeddedDatabase();
  await new Registry(embedded.database).registerDevices(DEVICES.map((id) => deviceRegistration(id)));
  const store = createReadingsStore(embedded.database);
  const nowUs = Date.now() * 1000;
  for (const device of DEVICES) {
    const readings = METRICS.flatMap((metric) =>
      Array.from({ length: SAMPLES }, (_, index) => numberReading(metric, nowUs - index * 100_000, index)),
    );
    await store.store([packOf({ device, readings })]);
  }
  const rowCounts: number[] = [];
  const query = async (text: string, values: unknown[]) => {
    const result = await embedded.database.query(text, values);
    rowCounts.push(result.rows.length);
    return result;
  };
  const packs = streamStoredPacksThrottled(
    { database: { query } as unknown as Pool },
    ADMIN,
    { fromUs: nowUs - 86_400e6, toUs: nowUs + 3600e6 },
    { metrics: METRICS, positions: false, oldestS: 0 },
    EMBEDDED_DATABASE_BUDGET,
  );
  const sizes: number[] = [];
  for await (const { readings } of packs) sizes.push(readings.length);
  assert.deepEqual(
    sizes,
    DEVICES.map(() => METRICS.length * SAMPLES),
  );
  assert.ok(Math.max(...rowCounts) <= MAX_ROWS_PER_STATEMENT, `rows per statement: ${rowCounts.join(' ')}`);
});
