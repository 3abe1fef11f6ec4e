import { join } from 'node:path';
import { listArchives } from '../../../cli/system/backup/archive-folder.ts';
import { findDamage } from '../../../platform/postgres/find-damage.ts';
import { runProcess } from '../../../runtime/process/running-process.ts';
import { auditReadings } from '../../../testbed/load/audit-readings.ts';
import { poll } from '../../../testbed/load/timing.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { openDatabase } from '../../../testbed/stack/clients.ts';
import { programSpec } from '../../../testbed/stack/program.ts';
import type { Installation } from './installation.ts';

const KEY_REVOKED = 403;
const STORAGE_WAIT = { withinMs: 30_000, everyMs: 500 };

const STORED_CHANGES = `
  SELECT 'device ' || id AS change FROM devices
  UNION ALL SELECT 'limit ' || id FROM current_rules
  UNION ALL SELECT 'revocation ' || device_id FROM device_keys WHERE revoked_at IS NOT NULL`;

/** Starts an installation after a cut, and returns what is wrong with it. */
export async function auditInstallation(installation: Installation): Promise<string[]> {
  const { workload } = installation;
  installation.rememberKeys();
  await installation.start();
  const { database_url: url } = await installation.loadAddresses();
  await using database = openDatabase(url);
  const { rows } = await database.query<{ change: string }>(STORED_CHANGES);
  const missing = workload.changes.filter((change) => !rows.some((row) => row.change === change));
  const isStoredOnce = (found: Awaited<ReturnType<typeof auditReadings>>): boolean =>
    found.lost + found.altered + found.duplicated === 0;
  const readings = await poll(() => auditReadings(url, workload.readings), isStoredOnce, STORAGE_WAIT);
  const problems = [
    ...unless(isStoredOnce(readings), `readings were lost, altered or duplicated: ${JSON.stringify(readings)}`),
    ...unless(missing.length === 0, `${missing.length} confirmed changes were lost, such as "${missing[0]}"`),
    ...installation.findDamagedKeys().map((name) => `${name} is empty or has changed`),
    ...(await findDamage(database)).map(({ name, message }) => `${name} is damaged: ${message}`),
    ...(await checkArchives(join(installation.folder, 'backups'))),
  ];
  if (problems.length > 0) return problems;
  // A cut during the first start leaves neither of these.
  const { revoked, limited: old } = workload;
  return [
    ...unless(revoked === undefined || (await workload.post(revoked)) === KEY_REVOKED, 'a revoked key is not refused'),
    ...unless(old === undefined || (await workload.raisesAlert(old)), 'an old limit raises no alert'),
    ...unless(await workload.raisesAlert(await workload.addLimitedDevice()), 'a new limit raises no alert'),
  ];
}

async function checkArchives(folder: string): Promise<string[]> {
  const { archives } = await listArchives(folder, 'nightly').catch(() => ({ archives: [] }));
  const problems: string[] = [];
  for (const { path } of archives.filter(({ isPartial }) => !isPartial)) {
    const check = runProcess(programSpec('scripts/backup.js', ['restore', path, '--check']));
    await check.catch((error: unknown) => problems.push(String(error)));
  }
  return problems;
}
