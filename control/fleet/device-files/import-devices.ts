import { randomBytes } from 'node:crypto';
import type { ImportMistake, ImportResult } from '../../../contracts/api/device-files.ts';
import { createEnrolmentToken } from '../../../core/identity/enrolment-token.ts';
import { accept } from '../../../core/result.ts';
import { decodeText } from '../../../core/text/decode-text.ts';
import { refuseBelow, type Actor } from '../../actor.ts';
import { askInTurn, type Pace } from '../../alerting/backtest/pace.ts';
import type { JobWork } from '../../system/jobs/job-work.ts';
import { refuse, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { checkDevices } from './check-devices.ts';
import { parseDeviceTable, type DeviceRow } from './device-table.ts';
import { writeImported } from './write-imported.ts';

/** What is written, once all of it is right: the same after a fall as before it. */
export interface ImportPlan {
  /** By device: what is kept nowhere else until the import is done. */
  readonly tokens: Readonly<Record<string, string>>;
  readonly expires_at: string;
}

export interface ImportWork extends JobWork {
  /** Keeps the plan: from then on the import goes to its end. */
  readonly decide: (plan: ImportPlan) => Promise<void>;
  /** Undefined until it is decided. */
  readonly decided: ImportPlan | undefined;
}

const GOOD_FOR_MS = 30 * 86_400_000;
const MOST_DEVICES = 100_000;
const MOST_MISTAKES = 1000;
/** Part of the work that is done when all is checked. */
const CHECKED = 0.1;

/** Devices at once: a transaction of the embedded database keeps everybody waiting. */
const batchOf = ({ isShared }: Pace): number => (isShared ? 50 : 500);

/**
 * Registers the devices of a table and describes those that are known: all of them, or none where anything is wrong. Undefined when it
 * was stopped; what is decided already goes on where it was left.
 */
export async function importDevices(
  stores: DatabaseStore,
  actor: Actor,
  content: Uint8Array,
  { signal, ending, pace, tell, decide, decided }: ImportWork,
): Promise<Outcome<ImportResult> | undefined> {
  const forbidden = refuseBelow('operator', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const text = decodeText(content);
  if (!text.ok) return refuse('schema-invalid', `the file is ${text.error}`);
  const { rows, mistakes: misread, ignored } = parseDeviceTable(text.value);
  if (rows.length > MOST_DEVICES) {
    return refuse('schema-invalid', `the file has ${rows.length} devices, more than ${MOST_DEVICES}: split it`);
  }
  let plan = decided;
  if (plan === undefined) {
    const checked = await checkDevices(stores, actor, rows, pace);
    const mistakes = [...misread, ...checked.mistakes].sort((a, b) => a.line - b.line);
    if (mistakes.length > 0 || rows.length === 0) return accept(nothing(rows, mistakes, ignored));
    if (signal.aborted) return undefined;
    plan = planOf(checked.unknown);
    await decide(plan);
  }
  await tell(CHECKED);
  const size = batchOf(pace);
  let changed = 0;
  for (let from = 0; from < rows.length; from += size) {
    if (ending.aborted) return undefined;
    const some = rows.slice(from, from + size).map(({ device }) => device);
    const { tokens, expires_at: expiresAt } = plan;
    const written = await askInTurn(pace, async () => await writeImported(stores, actor, some, { tokens, expiresAt }));
    if (!written.ok) return written;
    changed += written.value.result.changed;
    await tell(CHECKED + (1 - CHECKED) * Math.min(1, (from + size) / rows.length));
  }
  const tokens = Object.entries(plan.tokens).map(([device, token]) => ({ device, token }));
  return accept({
    ...nothing(rows, [], ignored),
    ...{ added: tokens.length, changed, tokens, tokens_expire_at: tokens.length === 0 ? null : plan.expires_at },
  });
}

function planOf(unknown: ReadonlySet<string>): ImportPlan {
  const tokens = Object.fromEntries([...unknown].map((device) => [device, createEnrolmentToken(randomBytes)]));
  return { tokens, expires_at: new Date(Date.now() + GOOD_FOR_MS).toISOString() };
}

function nothing(
  rows: readonly DeviceRow[],
  mistakes: readonly ImportMistake[],
  ignored: readonly string[],
): ImportResult {
  return {
    kind: 'device-import',
    devices: rows.length,
    mistake_count: mistakes.length,
    mistakes: mistakes.slice(0, MOST_MISTAKES),
    ignored_columns: [...ignored],
    ...{ added: 0, changed: 0, tokens: [], tokens_expire_at: null },
  };
}
