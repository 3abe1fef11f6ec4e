import { HOUR_MS } from '../time/units.ts';
import type { Finding, FindingCode } from './finding.ts';

const OVERDUE_AFTER_HOURS = 36;
/** What the embedded database looks like while a backup has its only session. */
const SYMPTOMS: readonly FindingCode[] = ['database-down', 'database-unwritable', 'storing-behind', 'alerts-unstored'];

export interface NightlyBackupState {
  readonly folder: string;
  /** When the newest archive was begun. */
  readonly lastMs?: number | undefined;
  readonly failure?: string | undefined;
  readonly isOnSameDisk: boolean;
  readonly holdsDatabase: boolean;
}

export function checkNightlyBackups(state: NightlyBackupState | undefined, nowMs: number): Finding[] {
  if (state === undefined) return [];
  const { folder, lastMs, failure, isOnSameDisk } = state;
  const hours = Math.floor((nowMs - (lastMs ?? nowMs)) / HOUR_MS);
  if (failure !== undefined || hours >= OVERDUE_AFTER_HOURS)
    return [{ code: 'backup-nightly-missed', level: 'warning', facts: { failure, lastMs } }];
  return lastMs === undefined
    ? []
    : [{ code: 'backup-nightly', level: 'info', facts: { folder, hours, isOnSameDisk } }];
}

/** A long backup must not wake an admin every night. */
export const isCausedByBackup = ({ code }: Finding, state: NightlyBackupState | undefined): boolean =>
  state?.holdsDatabase === true && SYMPTOMS.includes(code);
