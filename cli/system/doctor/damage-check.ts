import { formatTruncatedList } from '../../../core/health/texts/catalogue.ts';
import { findDamage } from '../../../platform/postgres/find-damage.ts';
import { explainFailure } from '../../explain-failure.ts';
import type { StoreUrls } from '../../stores/find-stores.ts';
import { connectToDatabase } from '../backup/database.ts';
import { okFinding, problemFinding, type DoctorFinding } from './doctor-finding.ts';

const REPAIR =
  'stop Telltale and copy its data folder; then "telltale backup <folder>" and "telltale restore <that archive>" rebuild the database from the rows that can still be read; if that fails or readings are missing, restore an earlier backup (docs/backup.md)';

/** Reads all of the embedded database. Releases up to 0.7.0 did not sync it, and a power cut could damage it unnoticed. */
export async function checkDamage({ running }: StoreUrls): Promise<readonly DoctorFinding[]> {
  if (running?.database_folder === undefined) return [];
  // Another check reports a database that is down.
  await using session = await connectToDatabase(running.database_url).catch(() => undefined);
  const amcheck = await session?.query(`SELECT FROM pg_available_extensions WHERE name = 'amcheck'`);
  if (session === undefined || amcheck?.rowCount !== 1) return [];
  const damage = await findDamage(session).catch((error: unknown) => [explainFailure(error)]);
  if (damage.length === 0) return [okFinding('damage', 'the tables and indexes of the embedded database are intact')];
  const listed = formatTruncatedList(damage, (count) => `and ${count} more`);
  return [problemFinding('damage', `the embedded database is damaged: ${listed}`, REPAIR)];
}
