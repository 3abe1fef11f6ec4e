import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Pool } from 'pg';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { chainHash, formatAuditEntry } from '../../../control/security/audit/audit-entry.ts';
import { listAudit } from '../../../control/security/audit/list-audit.ts';
import { saveAuditCheckpoint } from '../../../control/security/audit/audit-checkpoint.ts';
import { verifyAudit, type AuditChainBreak } from '../../../control/security/audit/verify-audit.ts';
import { dropPartition, listOldPartitions } from '../../../control/system/retention/drop-partition.ts';
import { runTelltale } from '../../support/command-line.ts';
import { actorWith, ADMIN, refusalOf, valueOf } from '../../../testbed/registry/control.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';

let stores: WorkerStores;
before(async () => {
  stores = await openWorkerStores();
  const registry = new Registry(stores.database);
  for (const id of ['dev-1', 'dev-2', 'dev-3']) await registry.registerDevices([deviceRegistration(id)]);
  for (const site of ['roof', 'cellar']) await registry.describeDevice('dev-1', { site });
});
after(() => stores[Symbol.asyncDispose]());

const findBreak = async (): Promise<AuditChainBreak | null> => valueOf(await verifyAudit(stores, ADMIN)).broken;

/** What somebody does who can write the database, and undoes what was done. */
async function tamper(sql: string, check: (broken: AuditChainBreak | null) => void): Promise<void> {
  const copy = 'CREATE TABLE kept AS TABLE audit_entries; CREATE TABLE kept_head AS TABLE audit_head';
  const back = `TRUNCATE audit_entries, audit_head; INSERT INTO audit_entries TABLE kept; INSERT INTO audit_head TABLE kept_head;
    DROP TABLE kept, kept_head`;
  await stores.database.query(copy);
  await stores.database.query(sql);
  try {
    check(await findBreak());
  } finally {
    await stores.database.query(back);
  }
  assert.equal(await findBreak(), null);
}

test('each entry says who changed what, from what to what', async () => {
  const [newest] = valueOf(await listAudit(stores, ADMIN, { subject: 'device:dev-1', limit: 1 }));
  assert.deepEqual(
    [newest?.actor, newest?.via, newest?.from, newest?.action, newest?.before, newest?.after],
    ['operator:ana', 'cli', 'test', 'device.change', { site: 'roof' }, { site: 'cellar' }],
  );
  const all = valueOf(await listAudit(stores, ADMIN, { limit: 100 }));
  assert.deepEqual(
    all.map(({ seq }) => seq),
    all.map((_, index) => all.length - index),
  );
  const older = valueOf(await listAudit(stores, ADMIN, { subject: 'device:', before: 3, limit: 100 }));
  assert.deepEqual(
    older.map(({ seq }) => seq),
    [2, 1],
  );
  assert.equal(
    refusalOf(await listAudit(stores, actorWith({ role: 'operator', zones: null }), { limit: 1 })).code,
    'forbidden',
  );
});

test('whatever is altered, taken out, put in or cut off is found, and where it begins', async () => {
  await saveAuditCheckpoint(stores);
  const { entries, broken } = valueOf(await verifyAudit(stores, ADMIN));
  assert.equal(broken, null);
  const at = (seq: number) => (found: AuditChainBreak | null) => assert.equal(found?.seq, seq, found?.reason);
  await tamper(`UPDATE audit_entries SET entry = replace(entry, 'dev-1', 'dev-9') WHERE seq = 2`, at(2));
  await tamper(`UPDATE audit_entries SET actor = 'operator:bo' WHERE seq = 3`, at(3));
  await tamper('DELETE FROM audit_entries WHERE seq = 4', at(4));
  await tamper(
    `INSERT INTO audit_entries SELECT seq, at + interval '1 ms', actor, action, subject, entry, hash FROM audit_entries WHERE seq = 4`,
    at(5),
  );
  await tamper(`DELETE FROM audit_entries WHERE seq = ${entries}`, at(entries));
  // Who writes the end of the chain anew leaves it whole; Redis knows better.
  const cut = `UPDATE audit_head SET seq = e.seq, hash = e.hash FROM audit_entries e WHERE e.seq = ${entries - 1}`;
  await tamper(`DELETE FROM audit_entries WHERE seq = ${entries}; ${cut}`, at(entries));
  await tamper('DELETE FROM audit_entries; DELETE FROM audit_head', at(1));
});

test('telltale says whether the chain is whole, and fails when it is not', async () => {
  const settings = { DATABASE_URL: stores.databaseUrl, REDIS_URL: stores.server.url };
  const whole = await runTelltale(['audit', 'verify', '--json'], settings);
  assert.deepEqual([whole.code, (JSON.parse(whole.stdout) as { broken: unknown }).broken], [0, null]);
  const listed = await runTelltale(['audit', 'list', '--subject', 'device:dev-1', '--limit', '1'], settings);
  assert.match(listed.stdout, /operator:ana +cli test +device\.change +device:dev-1 +site: "roof" → "cellar"/);
  const { code, stderr } = await runTelltale(['audit', 'list', '--action', 'device.eat'], settings);
  assert.deepEqual([code, /--action must be one of device\.add/.test(stderr)], [2, true]);
  await stores.database.query(`UPDATE audit_entries SET hash = reverse(hash) WHERE seq = 2`);
  const broken = await runTelltale(['audit', 'verify'], settings);
  assert.equal(broken.code, 1);
  assert.match(broken.stderr, /the audit log's hash chain breaks at entry 2, after 1 entry, starting at entry 1/);
  await stores.database.query(`UPDATE audit_entries SET hash = reverse(hash) WHERE seq = 2`);
});

test('a month that is dropped leaves an anchor, from which the rest follows', async () => {
  const { database } = stores;
  await backdate(database);
  await new Registry(database).describeDevice('dev-2', { site: 'attic' });
  const before = valueOf(await verifyAudit(stores, ADMIN));
  assert.equal(before.broken, null);
  const [old, ...others] = await listOldPartitions(stores, ['audit_entries'], Date.now());
  assert.deepEqual([old?.name, others], ['audit_entries_p202001', []]);
  valueOf(await dropPartition(stores, ADMIN, old!));
  const left = valueOf(await verifyAudit(stores, ADMIN));
  assert.deepEqual([before.entries, left.broken, left.first, left.entries], [2, null, 2, 2]);
});

/** As if all that there is had been written long ago. */
async function backdate(database: Pool): Promise<void> {
  const { rows } = await database.query<{ relname: string }>(
    `SELECT relname FROM pg_inherits JOIN pg_class ON pg_class.oid = inhrelid WHERE inhparent = 'audit_entries'::regclass`,
  );
  await database.query(`DROP TABLE ${rows.map(({ relname }) => relname).join(', ')}; TRUNCATE audit_head`);
  await stores.redis.del(redisKeys.auditHead);
  const at = '2020-01-31T00:00:00.000Z';
  const fact = { action: 'device.retire', subject: 'device:dev-0', before: null, after: null } as const;
  const entry = formatAuditEntry(1, at, ADMIN, fact);
  await database.query(
    `CREATE TABLE audit_entries_p202001 (LIKE audit_entries INCLUDING ALL);
     ALTER TABLE audit_entries ATTACH PARTITION audit_entries_p202001 FOR VALUES FROM ('2020-01-01') TO ('2020-02-01')`,
  );
  const values = [1, at, ADMIN.name, fact.action, fact.subject, entry, chainHash('', entry)];
  await database.query('INSERT INTO audit_entries VALUES ($1, $2, $3, $4, $5, $6, $7)', values);
  await database.query('INSERT INTO audit_head (seq, at, hash) VALUES (1, $1, $2)', [at, chainHash('', entry)]);
}
