import { after, before, test } from 'node:test';
import type { Pool } from 'pg';
import { createLogger } from '../../../platform/log/logger.ts';
import { openPostgresPool } from '../../../platform/postgres/open-postgres.ts';
import { sendArrays } from '../../support/sent-arrays.ts';
import { createTestDatabase, type TestDatabase } from '../../support/postgres.ts';

let made: TestDatabase;
let database: Pool;

before(async () => {
  made = await createTestDatabase();
  database = openPostgresPool({ url: made.url, name: 'test', maxConnections: 1 }, createLogger('test', 'silent'));
});
after(async () => {
  await database.end();
  await made[Symbol.asyncDispose]();
});

test('every array that is sent in binary arrives as it was, nulls, repetitions and the empty one among them', async () => {
  await sendArrays(database, 100);
});
