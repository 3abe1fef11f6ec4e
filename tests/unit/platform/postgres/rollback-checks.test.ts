import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { basename } from 'node:path';
import { test } from 'node:test';
import { ROLLBACK_CHECKS } from '../../../../cli/system/migrations/rollback-checks.ts';
import { migrationsDirectory } from '../../../../platform/postgres/migration-files.ts';
import { lacksMigration, ROLLBACK_TARGETS } from '../../../../platform/postgres/rollback-target.ts';

test("a rollback's checks name migrations that it undoes", () => {
  const names = readdirSync(migrationsDirectory()).map((file) => basename(file, '.sql'));
  for (const target of ROLLBACK_TARGETS) {
    const { blockers, losses } = ROLLBACK_CHECKS[target.release];
    const lacking = names.filter((name) => lacksMigration(target, name));
    for (const { migration } of [...blockers, ...losses])
      assert.ok(migration === undefined || lacking.includes(migration), `${migration} is not a new migration`);
  }
});
