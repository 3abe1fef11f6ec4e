import { randomBytes } from 'node:crypto';
import type { ImportRowError, DeviceImportResult } from '../../../contracts/api/device-files.ts';
import { createEnrolmentToken } from '../../../core/identity/enrolment-token.ts';
import { successResult } from '../../../core/result.ts';
import { decodeText } from '../../../core/text/decode-text.ts';
import { checkRole, type Actor, deviceVisibleSql } from '../../actor.ts';
import { runThrottled, type DatabaseBudget } from '../../alerting/backtest/database-budget.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import type { JobRunContext } from '../../system/jobs/job-context.ts';
import { parseDeviceCsv, type DeviceImportRow } from './device-table.ts';
import { writeImportBatch } from './write-imported.ts';

interface ImportCheckResult {
  /** Device ids that are not registered yet. */
  readonly unknown: ReadonlySet<string>;
  readonly errors: readonly ImportRowError[];
}

interface CheckedRow {
  readonly id: string;
  readonly is_known: boolean;
  readonly is_retired: boolean;
  readonly is_seen: boolean;
  readonly is_inside: boolean;
}

const BATCH_SIZE = 1000;

/** Validates import rows against the registry before anything is written. */
async function checkImportRows(
  { database }: DatabaseStore,
  { zones, name }: Actor,
  rows: readonly DeviceImportRow[],
  pace: DatabaseBudget,
): Promise<ImportCheckResult> {
  const unknown = new Set<string>();
  const errors: ImportRowError[] = [];
  for (let from = 0; from < rows.length; from += BATCH_SIZE) {
    const batch = rows.slice(from, from + BATCH_SIZE);
    const { rows: checked } = await runThrottled(pace, async () =>
      database.query<CheckedRow>(
        `SELECT given.id, d.id IS NOT NULL AS is_known, d.retired_at IS NOT NULL AS is_retired, ${deviceVisibleSql('$2')} AS is_seen,
                $2::text[] IS NULL OR (given.lat IS NULL AND d.id IS NOT NULL) OR EXISTS (
                  SELECT 1 FROM zones z WHERE z.id = ANY($2)
                    AND ST_Covers(z.area, ST_SetSRID(ST_MakePoint(given.lon, given.lat), 4326))) AS is_inside
         FROM json_to_recordset($1) AS given (id text, lat float8, lon float8) LEFT JOIN devices d ON d.id = given.id`,
        [JSON.stringify(batch.map(({ device: { device: id, lat, lon } }) => ({ id, lat, lon }))), zones],
      ),
    );
    const byId = new Map(checked.map((row) => [row.id, row]));
    for (const { line, device } of batch) {
      const found = byId.get(device.device);
      if (found?.is_known !== true) unknown.add(device.device);
      const detail = found && explain(found, name);
      if (detail !== undefined) errors.push({ line, column: null, detail });
    }
  }
  return { unknown, errors };
}

function explain(row: CheckedRow, actor: string): string | undefined {
  if (row.is_known && !row.is_seen) return `the device ${row.id} already exists`;
  if (row.is_retired) return `${row.id} is retired: give the new device another id, or re-enable the retired one`;
  return row.is_inside ? undefined : `${row.id} would be outside the zones of ${actor}`;
}

/** Saved after validation succeeds, so that an import resumed after a crash issues the same tokens. */
export interface DeviceImportCheckpoint {
  /** Plaintext enrolment tokens by device id. This is their only copy until the import finishes. */
  readonly tokens: Readonly<Record<string, string>>;
  readonly expires_at: string;
}

export interface ImportJobContext extends JobRunContext {
  /** Saves the plan. After this call the import can no longer be cancelled. */
  readonly savePlan: (plan: DeviceImportCheckpoint) => Promise<void>;
  /** The saved plan when resuming; undefined on the first attempt. */
  readonly savedPlan: DeviceImportCheckpoint | undefined;
}

const TOKEN_TTL_MS = 30 * 86_400_000;
const MAX_DEVICES = 100_000;
const MAX_REPORTED_ERRORS = 1000;
/** Progress (0 to 1) reported when validation is complete. */
const PROGRESS_AFTER_VALIDATION = 0.1;

/** Devices per transaction. Smaller on the embedded database, where a transaction blocks all other queries. */
const batchSize = ({ isShared }: DatabaseBudget): number => (isShared ? 50 : 500);

/**
 * Registers new devices and updates existing ones from a CSV file. Writes nothing if any row is invalid. Returns
 * undefined if interrupted; an import with a saved plan can be resumed.
 */
export async function importDevices(
  stores: DatabaseStore,
  actor: Actor,
  content: Uint8Array,
  { signal, shutdown, pace, reportProgress, savePlan, savedPlan }: ImportJobContext,
): Promise<Outcome<DeviceImportResult> | undefined> {
  const forbidden = checkRole('operator', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const text = decodeText(content);
  if (!text.ok) return errorOutcome('schema-invalid', `the file is ${text.error}`);
  const { rows, mistakes: parseErrors, ignored } = parseDeviceCsv(text.value);
  if (rows.length > MAX_DEVICES) {
    return errorOutcome('schema-invalid', `the file has ${rows.length} devices, more than ${MAX_DEVICES}: split it`);
  }
  let plan = savedPlan;
  if (plan === undefined) {
    const checked = await checkImportRows(stores, actor, rows, pace);
    const mistakes = [...parseErrors, ...checked.errors].sort((a, b) => a.line - b.line);
    if (mistakes.length > 0 || rows.length === 0) return successResult(emptyResult(rows, mistakes, ignored));
    if (signal.aborted) return undefined;
    plan = planOf(checked.unknown);
    await savePlan(plan);
  }
  await reportProgress(PROGRESS_AFTER_VALIDATION);
  const size = batchSize(pace);
  let changed = 0;
  for (let from = 0; from < rows.length; from += size) {
    if (shutdown.aborted) return undefined;
    const batch = rows.slice(from, from + size).map(({ device }) => device);
    const { tokens, expires_at: expiresAt } = plan;
    const written = await runThrottled(
      pace,
      async () => await writeImportBatch(stores, actor, batch, { tokens, expiresAt }),
    );
    if (!written.ok) return written;
    changed += written.value.result.changed;
    await reportProgress(
      PROGRESS_AFTER_VALIDATION + (1 - PROGRESS_AFTER_VALIDATION) * Math.min(1, (from + size) / rows.length),
    );
  }
  const tokens = Object.entries(plan.tokens).map(([device, token]) => ({ device, token }));
  return successResult({
    ...emptyResult(rows, [], ignored),
    ...{ added: tokens.length, changed, tokens, tokens_expire_at: tokens.length === 0 ? null : plan.expires_at },
  });
}

function planOf(unknown: ReadonlySet<string>): DeviceImportCheckpoint {
  const tokens = Object.fromEntries([...unknown].map((device) => [device, createEnrolmentToken(randomBytes)]));
  return { tokens, expires_at: new Date(Date.now() + TOKEN_TTL_MS).toISOString() };
}

function emptyResult(
  rows: readonly DeviceImportRow[],
  mistakes: readonly ImportRowError[],
  ignored: readonly string[],
): DeviceImportResult {
  return {
    kind: 'device-import',
    devices: rows.length,
    mistake_count: mistakes.length,
    mistakes: mistakes.slice(0, MAX_REPORTED_ERRORS),
    ignored_columns: [...ignored],
    ...{ added: 0, changed: 0, tokens: [], tokens_expire_at: null },
  };
}
