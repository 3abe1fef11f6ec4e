import type { Pool } from 'pg';
import { loadChunksEnabled } from '../../../control/system/chunks/chunk-setting.ts';
import { estimateChunkSavings } from '../../../control/system/chunks/chunk-statistics.ts';
import {
  findLocalDataDirectory,
  loadStorageGrowth,
  type StorageGrowth,
} from '../../../control/system/retention/storage-growth.ts';
import { forecastDiskSpace, isTrend, measuredBytesOf } from '../../../core/health/disk-space.ts';
import { ArchiveError } from '../../../platform/archive/object-store.ts';
import { setArchiveUrl } from '../../../platform/archive/read-block.ts';
import { readFreeBytes } from '../../../platform/files/free-space.ts';
import { probeArchive } from '../../../platform/postgres/archive-catalogue.ts';
import { findLocalRuntimeInfo, readArchiveUrl } from '../../stores/find-stores.ts';
import { formatChunkSavings } from '../chunks/describe-savings.ts';
import { formatBytes } from '../retention/format-size.ts';
import { okFinding, problemFinding, warningFinding, type DoctorFinding } from './doctor-finding.ts';

export async function checkStorage(database: Pool, url: string, readingsDays?: number): Promise<DoctorFinding> {
  const running = await findLocalRuntimeInfo();
  const embedded = running?.database_url === url ? running.database_folder : undefined;
  const folder = embedded ?? (await findLocalDataDirectory({ database }, url));
  const freeBytes = folder === undefined ? undefined : await readFreeBytes(folder);
  return checkDiskFullForecast(await loadStorageGrowth({ database }), freeBytes, readingsDays);
}

/** Explains why "npm start" is not running, if its disk is full. */
export function checkStoppedPlatformDisk(folder: string, freeBytes: number | undefined): readonly DoctorFinding[] {
  if (freeBytes === undefined || forecastDiskSpace(freeBytes, undefined).level === 'ok') return [];
  const found = `the disk of ${folder} is full or nearly so: ${formatBytes(freeBytes)} free`;
  return [problemFinding('storage', found, 'free disk space, then run "telltale start"')];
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
  const { level, daysLeft } = forecastDiskSpace(freeBytes, growth.rate);
  const forecast = daysLeft === undefined ? found : `${found}, ${describeDays(daysLeft)} left at this rate`;
  return level === 'ok' ? okFinding('storage', forecast) : { check: 'storage', level, found: forecast, fix };
}

function describeGrowth({ bytes, rate }: StorageGrowth): string {
  const size = `the database is ${formatBytes(bytes)}`;
  if (rate === undefined) return `${size} (its growth will be known in a few minutes)`;
  const minutes = Math.round(rate.measuredS / 60);
  const period = minutes < 120 ? `${minutes} min` : `${Math.round(minutes / 60)} h`;
  const basis = `(measured over ${period})`;
  if (rate.bytesPerDay <= 0) return `${size} and is not growing ${basis}`;
  if (!isTrend(rate)) {
    const grown = formatBytes(Math.round(measuredBytesOf(rate)));
    return `${size} and grew by ${grown} in ${period} (too early to tell its daily growth)`;
  }
  const until = rate.isTemporary ? " until the demo's data reaches its cap" : '';
  return `${size} and grows by ${formatBytes(Math.round(rate.bytesPerDay))} a day ${basis}${until}`;
}

function describeDays(days: number): string {
  if (days < 2) return days < 1 ? 'less than a day' : '1 day';
  return days > 1000 ? 'over 1,000 days' : `${Math.floor(days)} days`;
}

/** Reads the newest archived block, if there is one. */
export async function checkArchive(database: Pool): Promise<readonly DoctorFinding[]> {
  if ((await database.query('SELECT FROM archive_blocks WHERE NOT staged LIMIT 1')).rowCount === 0) return [];
  try {
    setArchiveUrl(readArchiveUrl());
    await probeArchive(database, {});
    return [okFinding('archive', 'the newest archived day can be read')];
  } catch (error) {
    if (!(error instanceof ArchiveError)) throw error;
    return [
      warningFinding('archive', error.message, 'until then, archived days cannot be read; alerts are not affected'),
    ];
  }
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
    'run "telltale chunks enable" once every service is upgraded (docs/upgrading.md)',
  );
}
