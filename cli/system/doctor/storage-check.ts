import { statfs } from 'node:fs/promises';
import type { Pool } from 'pg';
import { loadChunksEnabled } from '../../../control/system/chunks/chunk-setting.ts';
import { estimateChunkSavings } from '../../../control/system/chunks/chunk-statistics.ts';
import { loadStorageGrowth, type StorageGrowth } from '../../../control/system/retention/storage-growth.ts';
import { findLocalRuntimeInfo } from '../../stores/find-stores.ts';
import { formatChunkSavings } from '../chunks/describe-savings.ts';
import { formatBytes } from '../retention/format-size.ts';
import { okFinding, problemFinding, warningFinding, type DoctorFinding } from './doctor-finding.ts';

const WARNING_DAYS = 30;
const PROBLEM_DAYS = 3;
/** A shorter measurement may be a burst, such as an import, so it only ever warns. */
const RELIABLE_AFTER_S = 3600;
const MIN_FREE_BYTES = 200_000_000;
const LOOPBACK = new Set(['127.0.0.1', 'localhost', '[::1]']);

export async function checkStorage(database: Pool, url: string, readingsDays?: number): Promise<DoctorFinding> {
  const folder = await findDataFolder(database, url);
  const disk = folder === undefined ? undefined : await statfs(folder).catch(() => undefined);
  return checkDiskFullForecast(await loadStorageGrowth({ database }), disk && disk.bavail * disk.bsize, readingsDays);
}

/**
 * Forecasts when the database's disk will be full.
 * @param freeBytes undefined if the disk is not visible from this machine
 * @param readingsDays retention period of readings, if there is one
 */
export function checkDiskFullForecast(
  growth: StorageGrowth,
  freeBytes: number | undefined,
  readingsDays?: number,
): DoctorFinding {
  const retention =
    readingsDays === undefined
      ? 'set a retention period'
      : `shorten the retention periods: readings are kept for ${readingsDays} ${readingsDays === 1 ? 'day' : 'days'}`;
  const fix = `add disk space, or ${retention} (docs/storage.md); "telltale retention" shows the size of each table`;
  const size = describeGrowth(growth);
  if (freeBytes === undefined) return okFinding('storage', `${size}; its free disk space is not visible from here`);
  const found = `${size}; ${formatBytes(freeBytes)} free`;
  if (freeBytes < MIN_FREE_BYTES) return problemFinding('storage', found, fix);
  const { rate } = growth;
  if (rate === undefined || rate.isTemporary || rate.bytesPerDay <= 0) return okFinding('storage', found);
  const days = freeBytes / rate.bytesPerDay;
  const forecast = `${found}, ${describeDays(days)} left at this rate`;
  if (days >= WARNING_DAYS) return okFinding('storage', forecast);
  return (days < PROBLEM_DAYS && rate.measuredS >= RELIABLE_AFTER_S ? problemFinding : warningFinding)(
    'storage',
    forecast,
    fix,
  );
}

function describeGrowth({ bytes, rate }: StorageGrowth): string {
  const size = `the database is ${formatBytes(bytes)}`;
  if (rate === undefined) return `${size} (its growth per day will be known in a few minutes)`;
  const minutes = Math.round(rate.measuredS / 60);
  const basis = `(measured over ${minutes < 120 ? `${minutes} min` : `${Math.round(minutes / 60)} h`})`;
  if (rate.bytesPerDay <= 0) return `${size} and is not growing ${basis}`;
  const until = rate.isTemporary ? " until the demo's data reaches its cap" : '';
  return `${size} and grows by ${formatBytes(Math.round(rate.bytesPerDay))} a day ${basis}${until}`;
}

function describeDays(days: number): string {
  if (days < 2) return days < 1 ? 'less than a day' : '1 day';
  return days > 1000 ? 'over 1,000 days' : `${Math.floor(days)} days`;
}

async function findDataFolder(database: Pool, url: string): Promise<string | undefined> {
  const running = await findLocalRuntimeInfo();
  if (running?.database_url === url && running.database_folder !== undefined) return running.database_folder;
  if (!LOOPBACK.has(new URL(url).hostname)) return undefined;
  // The setting is hidden from unprivileged roles. A server behind a published container port has another address.
  const { rows } = await database.query<{ setting: string }>(
    `SELECT setting FROM pg_settings WHERE name = 'data_directory' AND host(inet_server_addr()) IN ('127.0.0.1', '::1')`,
  );
  return rows[0]?.setting;
}

/** Smaller savings a day are reported, but need no action. */
const WARNING_SAVED_BYTES = 100_000_000;

export async function checkChunkStorage(database: Pool): Promise<DoctorFinding> {
  if (await loadChunksEnabled({ database })) return okFinding('chunks', 'chunks are enabled');
  const savings = await estimateChunkSavings({ database });
  const found = `chunks are disabled; ${formatChunkSavings(savings)}`;
  if (savings.rowBytes - savings.chunkBytes < WARNING_SAVED_BYTES) return okFinding('chunks', found);
  return warningFinding(
    'chunks',
    found,
    'run "telltale chunks enable" once every service is upgraded (docs/storage.md)',
  );
}
