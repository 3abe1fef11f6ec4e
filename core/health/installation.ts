/** Faults that stop no alert yet, but will, or that keep admins from learning of one. */
import { hasClockJumped } from '../time/clock-jump.ts';
import { forecastDiskSpace, type GrowthRate } from './disk-space.ts';
import type { Finding } from './finding.ts';
import type { NightlyBackupState } from './nightly-backups.ts';
import { levelOfRestart, type PartRestart } from './restarts.ts';

/** After a Redis outage or a clock step, a running API takes up to 20 s to report again. */
const API_GRACE_S = 30;
/** In backup intervals. Leaves time for a late start and for the backup itself. */
const BACKUP_STALE_AFTER = 1.5;

/** The dead man's switch of the channel `name`. */
export interface SwitchStatus {
  readonly name: string;
  readonly isPrivate: boolean;
  readonly failure?: string | undefined;
}

/** What notifiers have recently observed. A part is absent if none can observe it. */
export interface InstallationState {
  readonly disk?: { readonly freeBytes: number; readonly rate?: GrowthRate | undefined } | undefined;
  /** Absent until an API has run: the service is optional. */
  readonly api?: { readonly missingS: number } | undefined;
  readonly notices?: { readonly haveRecipient: boolean } | undefined;
  readonly heartbeat?: { readonly hasUrl: boolean; readonly switches: readonly SwitchStatus[] } | undefined;
  /** The channels whose replies cannot be fetched. */
  readonly replies?: { readonly failures: readonly Readonly<Record<'name' | 'failure', string>>[] } | undefined;
  readonly ntfyQuota?: { readonly lowHosts: readonly string[] } | undefined;
  /** A recent subscriber without a token that asked for more than the public view. */
  readonly restrictedClient?: { readonly address: string } | undefined;
  /** Why the latest pushes to residents all failed. */
  readonly pushFailure?: string | undefined;
  readonly failingPushServices?: readonly { readonly service: string; readonly failure: string }[];
  /** Absent unless backups are scheduled. `ageS` counts from the last attempt. */
  readonly backup?:
    | {
        readonly everyS: number;
        readonly ageS: number;
        readonly lastMs?: number | undefined;
        readonly failure?: string | undefined;
      }
    | undefined;
  /** Whether an operator backs up by other means. Undefined while Redis is down. */
  readonly isBackupOff?: boolean | undefined;
  /** Absent unless `telltale start` makes backups. */
  readonly nightly?: NightlyBackupState | undefined;
  /** Whether admins have had a notice of the nightly backup's current failure. */
  readonly isBackupFailureSent?: boolean;
  /** The latest time by which retention has run. */
  readonly trustedMs?: number | undefined;
  /** Why the last attempt to pack closed days failed. */
  readonly packingFailure?: string | undefined;
  /** The last restart of each process of `telltale start` that has had one. */
  readonly restarts?: readonly PartRestart[];
}

interface InstallationContext {
  /** Whether anybody could sign in. */
  readonly hasAccounts: boolean;
  /** False while the missing channel is itself a setup step, and for a viewer who is not a global admin. */
  readonly needsNotices: boolean;
  /** False for the embedded database, with nightly backups, without real devices, and for a viewer who is not a global admin. */
  readonly needsBackups?: boolean;
}

export function checkInstallation(
  { disk, api, notices, pushFailure, failingPushServices = [], backup, isBackupOff, packingFailure }: InstallationState,
  context: InstallationContext,
): Finding[] {
  const findings: Finding[] = [];
  if (disk !== undefined) {
    const { level, daysLeft } = forecastDiskSpace(disk.freeBytes, disk.rate);
    if (level !== 'ok') findings.push({ code: 'disk-low', level, facts: { freeBytes: disk.freeBytes, daysLeft } });
  }
  if (context.hasAccounts && (api?.missingS ?? 0) >= API_GRACE_S)
    findings.push({ code: 'api-down', level: 'problem', facts: {} });
  if (context.needsNotices && notices?.haveRecipient === false)
    findings.push({ code: 'notices-unreachable', level: 'warning', facts: {} });
  if (pushFailure !== undefined)
    findings.push({ code: 'resident-push-failing', level: 'problem', facts: { failure: pushFailure } });
  else
    for (const facts of failingPushServices) findings.push({ code: 'push-service-failing', level: 'warning', facts });
  if (backup?.failure !== undefined)
    findings.push({
      code: 'backup-failed',
      level: 'warning',
      facts: { failure: backup.failure, lastMs: backup.lastMs },
    });
  else if (backup !== undefined && backup.ageS > backup.everyS * BACKUP_STALE_AFTER)
    findings.push({ code: 'backup-stale', level: 'warning', facts: { lastMs: backup.lastMs } });
  else if (backup === undefined && isBackupOff === false && context.needsBackups === true)
    findings.push({ code: 'backup-unscheduled', level: 'warning', facts: {} });
  if (packingFailure !== undefined)
    findings.push({ code: 'packing-failed', level: 'warning', facts: { failure: packingFailure } });
  return findings;
}

export function checkRestarts({ restarts = [] }: InstallationState, nowMs: number): Finding[] {
  const newestFirst = restarts.toSorted((a, b) => b.atMs - a.atMs);
  return newestFirst.flatMap((facts): Finding[] => {
    const level = levelOfRestart(facts, nowMs);
    return level === undefined ? [] : [{ code: 'part-restarted', level, facts }];
  });
}

export function checkRetention({ trustedMs }: InstallationState, nowMs: number): Finding[] {
  if (trustedMs === undefined || !hasClockJumped(trustedMs, nowMs)) return [];
  return [{ code: 'retention-paused', level: 'warning', facts: { trustedMs, nowMs } }];
}

/** @param isInUse false without real devices or without a channel, as in the demo */
export function checkHeartbeat({ heartbeat }: InstallationState, isInUse: boolean): Finding[] {
  if (heartbeat === undefined) return [];
  const findings = heartbeat.switches.flatMap(({ name, failure, isPrivate }): Finding[] => {
    if (failure !== undefined) return [{ code: 'switch-failing', level: 'warning', facts: { name, failure } }];
    return isPrivate && !heartbeat.hasUrl ? [{ code: 'switch-private', level: 'info', facts: { name } }] : [];
  });
  const isOn = heartbeat.hasUrl || heartbeat.switches.some(({ failure }) => failure === undefined);
  return isOn || !isInUse ? findings : [...findings, { code: 'no-heartbeat', level: 'info', facts: {} }];
}

/** @param hasPublicAlerts whether a rule can detect real earthquakes, for which a client may well subscribe without a token */
export function checkSubscribers({ restrictedClient }: InstallationState, hasPublicAlerts: boolean): Finding[] {
  if (restrictedClient === undefined) return [];
  const facts = { address: restrictedClient.address };
  return [{ code: 'subscriber-without-token', level: hasPublicAlerts ? 'info' : 'warning', facts }];
}

export function checkPhoneChannels({ ntfyQuota, replies }: InstallationState): Finding[] {
  const hosts = ntfyQuota?.lowHosts ?? [];
  const failing = (replies?.failures ?? []).map((facts): Finding => ({
    code: 'replies-failing',
    level: 'warning',
    facts,
  }));
  return hosts.length > 0 ? [{ code: 'ntfy-quota-low', level: 'warning', facts: { hosts } }, ...failing] : failing;
}
