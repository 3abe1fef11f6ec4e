import { randomBytes } from 'node:crypto';
import type { DeviceImportResult, ImportWarning } from '../../../contracts/api/device-files.ts';
import { createEnrolmentToken } from '../../../core/identity/enrolment-token.ts';
import { successResult } from '../../../core/result.ts';
import { decodeSpreadsheetText, type SpreadsheetText } from '../../../core/text/decode-text.ts';
import { checkRole, type Actor } from '../../actor.ts';
import { runThrottled, type DatabaseBudget } from '../../alerting/backtest/database-budget.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import type { JobRunContext } from '../../system/jobs/job-context.ts';
import { MAX_LISTED, parseDeviceCsv } from './device-table.ts';
import { previewImport } from './preview-import.ts';
import { applyResolvedIds, resolveIdsFromNames, type ResolvedIds } from './resolve-ids.ts';
import { writeImportBatch } from './write-imported.ts';
import { trackWatchedValues, warningsOf } from '../../alerting/rules/unwatched-values.ts';

/** Saved after validation succeeds, so that an import resumed after a crash issues the same tokens. */
export interface DeviceImportCheckpoint {
  /** Plaintext enrolment tokens by device id. This is their only copy until the import finishes. */
  readonly tokens: Readonly<Record<string, string>>;
  readonly expires_at: string;
  readonly ids?: ResolvedIds['ids'] | undefined;
}

export interface ImportJobContext extends JobRunContext {
  /** Reports what the import would do, and writes nothing. */
  readonly isDryRun?: boolean;
  /** Saves the plan. After this call the import can no longer be cancelled. */
  readonly savePlan: (plan: DeviceImportCheckpoint) => Promise<void>;
  /** The saved plan when resuming; undefined on the first attempt. */
  readonly savedPlan: DeviceImportCheckpoint | undefined;
}

const TOKEN_TTL_MS = 30 * 86_400_000;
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
  { signal, shutdown, pace, reportProgress, savePlan, savedPlan, isDryRun = false }: ImportJobContext,
): Promise<Outcome<DeviceImportResult> | undefined> {
  const forbidden = checkRole('operator', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const decoded = decodeSpreadsheetText(content);
  if (!decoded.ok) return errorOutcome('schema-invalid', `the file is ${decoded.error}`);
  const parsed = await parseDeviceCsv(decoded.value.text);
  if (!parsed.ok) return errorOutcome('schema-invalid', parsed.error);
  const table = parsed.value;
  const { ids, errors: nameErrors } =
    savedPlan === undefined
      ? await resolveIdsFromNames(stores.database, actor, table.rows)
      : { ids: savedPlan.ids ?? {}, errors: [] };
  const rows = applyResolvedIds(table.rows, ids);
  const preview = await previewImport(stores.database, actor, rows, pace);
  const warnings = [...warnAboutEncoding(decoded.value), ...preview.warnings];
  const report: DeviceImportResult = {
    kind: 'device-import',
    dry_run: isDryRun,
    devices: rows.length,
    ignored_columns: [...table.ignored],

    mistake_count: 0,
    mistakes: [],
    line_warning_count: warnings.length,
    line_warnings: warnings.slice(0, MAX_LISTED),
    added: 0,
    changed: 0,
    unchanged: 0,
    tokens: [],
    tokens_expire_at: null,
  };
  let plan = savedPlan;
  if (plan === undefined) {
    const mistakes = [...table.mistakes, ...nameErrors, ...preview.errors].sort((a, b) => a.line - b.line);
    if (mistakes.length > 0 || rows.length === 0) {
      const count = table.mistakeCount + nameErrors.length + preview.errors.length;
      return successResult({ ...report, mistake_count: count, mistakes: mistakes.slice(0, MAX_LISTED) });
    }
    const added = preview.changes.filter(({ before }) => before === null);
    if (isDryRun) {
      const changed = preview.changes.filter(({ before }) => before !== null);
      return successResult({
        ...report,
        added: added.length,
        changed: changed.length,
        unchanged: rows.length - preview.changes.length,
        changes: [...changed.slice(0, MAX_LISTED), ...added.slice(0, MAX_LISTED)],
      });
    }
    if (signal.aborted) return undefined;
    plan = {
      tokens: Object.fromEntries(added.map(({ device }) => [device, createEnrolmentToken(randomBytes)])),
      expires_at: new Date(Date.now() + TOKEN_TTL_MS).toISOString(),
      ids,
    };
    await savePlan(plan);
  }
  await reportProgress(PROGRESS_AFTER_VALIDATION);
  const findWarnings = await trackWatchedValues(stores.database, actor, {
    devices: rows.map((row) => row.device.device),
  });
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
    ...report,
    added: tokens.length,
    changed,
    unchanged: rows.length - tokens.length - changed,
    tokens,
    tokens_expire_at: tokens.length === 0 ? null : plan.expires_at,
    ...warningsOf({ warnings: await findWarnings() }),
  });
}

/** Quotes a word that depends on the guess, so that the user can judge it. */
function warnAboutEncoding({ text, isGuessed }: SpreadsheetText): readonly ImportWarning[] {
  if (!isGuessed) return [];
  const at = text.search(/\P{ASCII}/u);
  const [word = ''] = /\p{L}*\P{ASCII}\p{L}*/u.exec(text.slice(Math.max(0, at - 20), at + 20)) ?? [];
  const detail = `the file is not UTF-8 and was read as Windows-1252: if "${word}" is wrong, save as CSV UTF-8`;
  return [{ line: text.slice(0, at).split(/\r\n|\n|\r/).length, detail }];
}
