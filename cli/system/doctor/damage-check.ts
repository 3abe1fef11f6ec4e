import { formatTruncatedList } from '../../../core/health/texts/catalogue.ts';
import type { Queryable } from '../../../platform/postgres/catalog.ts';
import { findDamage } from '../../../platform/postgres/find-damage.ts';
import { explainFailure } from '../../explain-failure.ts';
import { printNotice } from '../../output/print.ts';
import type { StoreUrls } from '../../stores/find-stores.ts';
import { connectToDatabase } from '../backup/database.ts';
import { okFinding, problemFinding, type DoctorFinding } from './doctor-finding.ts';

const REINDEX =
  'run "telltale doctor --reindex"; it cannot bring back rows that were destroyed too, so if readings are missing afterwards, restore a backup (docs/backup.md)';
const RESTORE = 'stop Telltale, copy its data folder, and restore a backup from before the damage (docs/backup.md)';
const RESTORE_OR_REINDEX = `rows are lost: ${RESTORE}; without a backup, "telltale doctor --reindex" may let Telltale go on with the rows that remain`;

/** Reads all of the embedded database. Releases up to 0.7.0 did not sync it, and a power cut could damage it unnoticed. */
export async function checkDamage({ running }: StoreUrls, reindex: boolean): Promise<readonly DoctorFinding[]> {
  if (running?.database_folder === undefined) return [];
  // Another check reports a database that is down.
  await using session = await connectToDatabase(running.database_url).catch(() => undefined);
  const amcheck = await session?.query(`SELECT FROM pg_available_extensions WHERE name = 'amcheck'`);
  if (session === undefined || amcheck?.rowCount !== 1) return [];
  try {
    return [await describeDamage(session, reindex)];
  } catch (error) {
    return [problemFinding('damage', `the embedded database is damaged: ${explainFailure(error)}`, RESTORE)];
  }
}

async function describeDamage(session: Queryable, reindex: boolean): Promise<DoctorFinding> {
  const damage = await findDamage(session);
  if (damage.length === 0) return okFinding('damage', 'no damage was found in the embedded database');
  if (reindex) {
    for (const { name, isIndex } of damage) await session.query(`REINDEX ${isIndex ? 'INDEX' : 'TABLE'} ${name}`);
    printNotice(`Reindexed ${damage.map(({ name }) => name).join(', ')}. That does not bring back lost rows.`);
    return await describeDamage(session, false);
  }
  const lines = damage.map(({ name, isIndex, message }) => `${isIndex ? 'index' : 'table'} ${name} (${message})`);
  const listed = formatTruncatedList(lines, (count) => `and ${count} more`);
  return problemFinding(
    'damage',
    `the embedded database is damaged: ${listed}`,
    damage.every(({ isIndex }) => isIndex) ? REINDEX : RESTORE_OR_REINDEX,
  );
}
