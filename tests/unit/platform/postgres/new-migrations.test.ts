import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { basename } from 'node:path';
import { test } from 'node:test';
import { ROLLBACK_CHECKS } from '../../../../cli/system/migrations/rollback-checks.ts';
import { migrationsDirectory, readMigration } from '../../../../platform/postgres/migration-files.ts';
import { lacksMigration, PREVIOUS_TARGET, ROLLBACK_TARGETS } from '../../../../platform/postgres/rollback-target.ts';
import { PREVIOUS_RELEASE } from '../../../../testbed/releases/releases.ts';
import { findMigrationProblems } from '../../../support/compat/expand-only.ts';

const names = readdirSync(migrationsDirectory())
  .map((file) => basename(file, '.sql'))
  .filter((name) => ROLLBACK_TARGETS.some((target) => lacksMigration(target, name)));

const problemsOf = (up: string, down = 'DROP TABLE a'): string =>
  findMigrationProblems(`-- Up Migration\n${up};\n-- Down Migration\n${down}`).join('\n');

test('every new migration only expands, and has a down section', async () => {
  for (const name of names) assert.deepEqual(findMigrationProblems(await readMigration(name)), [], name);
});

test('a rollback leads to the previous release, and its checks name new migrations', () => {
  assert.equal(PREVIOUS_TARGET.release, PREVIOUS_RELEASE);
  for (const target of ROLLBACK_TARGETS) {
    const { blockers, losses } = ROLLBACK_CHECKS[target.release];
    const lacking = names.filter((name) => lacksMigration(target, name));
    for (const { migration } of [...blockers, ...losses])
      assert.ok(migration === undefined || lacking.includes(migration), `${migration} is not a new migration`);
  }
});

test('tables, indexes, constraints and optional columns count as expanding', () => {
  const up = `CREATE TABLE a (id text NOT NULL REFERENCES devices ON DELETE CASCADE); -- It's new; DROP nothing.
    INSERT INTO a VALUES ('); --');
    ALTER TABLE zones ADD COLUMN b numeric(3, 1), ADD COLUMN c boolean NOT NULL DEFAULT false,
      ADD CONSTRAINT d CHECK (NOT c OR ST_IsEmpty(area));
    CREATE UNIQUE INDEX e ON zones (name) WHERE c`;
  assert.equal(problemsOf(up), '');
});

test('dropping a CHECK counts as expanding, but dropping another constraint does not', () => {
  assert.equal(problemsOf('ALTER TABLE zones DROP CONSTRAINT zones_name_check'), '');
  for (const constraint of ['zones_pkey', 'zones_name_key', 'zones_name_check CASCADE'])
    assert.match(problemsOf(`ALTER TABLE zones DROP CONSTRAINT ${constraint}`), /not only expand/, constraint);
});

test('whatever would break the previous release, a backup or a rollback is found', () => {
  for (const [up, problem] of [
    ['DROP TABLE zones', /not a plain/],
    ['UPDATE rules SET enabled = false', /not a plain/],
    ['UPDATE devices SET registry_version = (SELECT 1), disabled = true WHERE true', /not a plain/],
    ['CREATE OR REPLACE VIEW all_readings AS TABLE readings', /not a plain/],
    ['INSERT INTO rules VALUES (1)', /not a plain/],
    ['CREATE TABLE IF NOT EXISTS a ()', /not a plain/],
    ['CREATE TABLE public.a ()', /not a plain/],
    ['create table a ()', /not a plain/],
    ['CREATE INDEX CONCURRENTLY a ON zones (name)', /not a plain/],
    ['ALTER TABLE zones ADD COLUMN a text, DROP COLUMN name', /not only expand/],
    ['ALTER TABLE zones RENAME TO a', /not only expand/],
    ['ALTER TABLE zones ALTER COLUMN name TYPE integer', /not only expand/],
    ['ALTER TABLE zones ADD COLUMN a text NOT NULL', /needs a default/],
  ] as const)
    assert.match(problemsOf(up), problem, up);
  for (const table of ['readings', 'readings_minute', 'readings_hour', 'chunks', 'packed_readings', 'track_record'])
    assert.match(problemsOf(`ALTER TABLE ${table} ADD COLUMN a text`), /by position/);
  assert.match(problemsOf('CREATE TABLE a ()', 'DROP TABLE a CASCADE'), /CASCADE/);
  assert.match(problemsOf('CREATE TABLE a ()', '-- Nothing.'), /no down section/);
  assert.deepEqual(findMigrationProblems('CREATE TABLE a ()'), ['has no up section', 'has no down section']);
});
