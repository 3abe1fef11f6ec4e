import assert from 'node:assert/strict';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import { ReadingsStore } from '../../../services/worker/persist/readings-store.ts';
import { rowPack } from '../../../testbed/readings/waveforms.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { buildRelease } from '../../../testbed/releases/build-release.ts';
import { PREVIOUS_RELEASE } from '../../../testbed/releases/releases.ts';
import { runTelltale } from '../../support/command-line.ts';
import { needs } from '../../support/compat/upgrade-checks.ts';
import { createScratchFolder } from '../../support/backups.ts';
import { openWorkerStores } from '../../support/worker-stores.ts';

test(
  `after a rollback, ${PREVIOUS_RELEASE} backs up and restores, and the SQL functions survive it`,
  await needs(PREVIOUS_RELEASE),
  async () => {
    const program = `${await buildRelease(PREVIOUS_RELEASE)}/cli/main.js`;
    await using stores = await openWorkerStores();
    const { database } = stores;
    // Other connection names count as running services.
    await stores.redis.client('SETNAME', 'test');
    await using scratch = await createScratchFolder();
    const folder = scratch.path;
    const runReleased = async (...args: string[]): Promise<void> => {
      const settings = { DATABASE_URL: stores.databaseUrl, REDIS_URL: stores.server.url };
      const { code, stderr } = await runTelltale(args, settings, { program, cwd: folder });
      assert.equal(code, 0, stderr);
    };
    await new Registry(database).registerDevices([deviceRegistration('dev')]);
    const formula = { kind: 'formula', formula: '-x', inputs: { x: { metric: 'level' } }, when: 'above', limit: 0 };
    const named = { id: 'formula', version: 1, severity: 'Minor', headline: 'Negative', clear_limit: 0 };
    await new Registry(database).applyRules([ruleSchema.parse({ ...formula, ...named })]);
    const pack = rowPack({ device: 'dev', timesUs: [Date.now() * 1000], metrics: { level: () => 4.5 } });
    await new ReadingsStore(database, 1).store([pack]);

    await runReleased('migrate');
    await runReleased('backup', folder);
    const [archive = ''] = await readdir(folder);
    await database.query('TRUNCATE readings');
    await runReleased('restore', join(folder, archive), '--yes');
    assert.deepEqual((await database.query(`SELECT value FROM calibrated_latest('dev', 'level')`)).rows, [
      { value: 4.5 },
    ]);
    assert.deepEqual((await database.query(`SELECT definition->>'formula' AS text FROM rules`)).rows, [{ text: '-x' }]);
  },
);
