import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ServiceName } from '../../../contracts/services.ts';
import { eventually } from '../eventually.ts';
import type { TestPlatform } from '../platform.ts';
import { runProgram } from '../run-program.ts';
import { startFleet, type SimulatedFleet } from '../simulated-fleet.ts';

const FLEET = ['--devices', '12', '--rate', '4', '--duration', '0'];
/** Just above the noise of the simulated devices, so that alerts are raised and cleared all the time. */
const TREMOR = {
  kind: 'threshold',
  id: 'every-tremor',
  scope: { metrics: ['acc_x', 'acc_y', 'acc_z'] },
  severity: 'Minor',
  status: 'Test',
  headline: 'A tremor',
  when: 'beyond',
  limit: 0.0125,
  clear_limit: 0.0125,
};
const MIN_LEASES = 5;

/** Starts a steady flow of readings and alerts, with the programs of the platform's release. */
export async function startLoad(platform: TestPlatform): Promise<SimulatedFleet> {
  const rules = join(platform.folder, 'rules.json');
  await writeFile(rules, JSON.stringify([TREMOR]));
  const stores = { DATABASE_URL: platform.stores.databaseUrl, REDIS_URL: platform.stores.redisUrl };
  await runProgram('scripts/admin.js', ['rules', rules], stores, platform.tree);
  return await startFleet(platform, FLEET);
}

export async function migrateWith(platform: TestPlatform, tree: string): Promise<void> {
  await runProgram('scripts/migrate.js', [], { DATABASE_URL: platform.stores.databaseUrl }, tree);
}

/** Starts a worker beside the running one, runs `whileMixed` once they share the leases, then stops the old one. */
export async function replaceWorker(
  platform: TestPlatform,
  tree: string,
  whileMixed: () => Promise<void>,
): Promise<void> {
  await using _previous = platform.service('worker');
  await platform.start('worker', tree);
  await eventually(async () => {
    assert.ok((await platform.metric('worker', 'leases_held')) >= MIN_LEASES, 'the new worker has too few leases');
  });
  await whileMixed();
}

export async function stopCleanly(platform: TestPlatform, service: ServiceName): Promise<void> {
  const { status, lines } = await platform.stop(service);
  assert.deepEqual(status, { code: 0, signal: null }, lines.join('\n'));
}

export async function restartWith(platform: TestPlatform, tree: string, service: ServiceName): Promise<void> {
  await stopCleanly(platform, service);
  await platform.start(service, tree);
}
