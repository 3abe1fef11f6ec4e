import { setTimeout as delay } from 'node:timers/promises';
import type { Pool } from 'pg';
import { HealthMonitor } from '../../../control/system/health/monitor.ts';
import type { HealthReport } from '../../../control/system/health/report.ts';
import { describeFinding, type RuleNames } from '../../../core/health/describe-finding.ts';
import type { Finding as HealthFinding, FindingCode } from '../../../core/health/finding.ts';
import type { InstallationState } from '../../../core/health/installation.ts';
import { CLOCK_SKEW_WARNING_MS } from '../../../core/telemetry/clock-offset.ts';
import { formatCountWithVerb } from '../../output/counted.ts';
import { withRedis } from '../../stores/with-stores.ts';
import {
  okFinding,
  problemFinding,
  warningFinding,
  type DoctorCheckName,
  type DoctorFinding,
  isProblem,
} from './doctor-finding.ts';

/** Grace period for lease handover, which takes up to 2 s, or 4 s if the previous owner died. */
const HAND_OVER_MS = 5000;
const MAX_FINDINGS = 100;

/** Maps finding codes to the check names of earlier releases. These findings are printed without a title. */
const CHECK_OF: Partial<Record<FindingCode, DoctorCheckName>> = {
  'no-worker': 'leases',
  'shards-unowned': 'leases',
  'stream-unowned': 'leases',
  'detection-behind': 'detection',
  'storing-behind': 'backlog',
  'alerts-unstored': 'backlog',
  'clocks-off': 'device-clocks',
  'channel-failing': 'channels',
  'deliveries-stuck': 'channels',
  'disk-low': 'storage',
};

/**
 * Returns the health model's findings, plus an "ok" line for each component that has none.
 * @param database undefined if the database is unusable
 */
export async function checkHealth(
  database: Pool | undefined,
  redisUrl: string,
  handOverMs = HAND_OVER_MS,
): Promise<readonly DoctorFinding[]> {
  return await withRedis(redisUrl, async (redis) => {
    const monitor = new HealthMonitor({ database, redis });
    const runCheck = async (): Promise<readonly DoctorFinding[]> =>
      toFindings(await monitor.invalidate().report(), database !== undefined);
    return await retryCheck(
      handOverMs,
      runCheck,
      ({ check, level }) => level === 'problem' && (check === 'leases' || check === 'backlog'),
    );
  });
}

function toFindings(report: HealthReport, hasDatabase: boolean): readonly DoctorFinding[] {
  // The database checks have already reported why the database is unusable, or else the units of the rules.
  const all = report.findings.filter(({ code }) => code !== (hasDatabase ? 'unit-unspecified' : 'database-down'));
  const isDatabaseDown = report.findings.some(({ code }) => code === 'database-down');
  // Other commands need the id.
  const { rules } = report.snapshot.model.registry;
  const ruleNames = new Map(rules.map(({ id, headline }) => [id, `${JSON.stringify(headline)} (${id})`]));
  const found = all.slice(0, MAX_FINDINGS).map((finding) => toFinding(finding, ruleNames, isDatabaseDown));
  const more = all.length - found.length;
  return [
    ...describeHealthy(report, hasDatabase).filter(
      ({ check }) => !all.some((finding) => finding.level !== 'info' && checkOf(finding) === check),
    ),
    ...found,
    ...(more > 0 ? [warningFinding('health', `${more} more findings are not listed`, 'fix these first')] : []),
  ];
}

function checkOf({ code, subject }: HealthFinding): DoctorCheckName {
  if (code.startsWith('backup-')) return 'backups';
  if (code === 'packing-failed') return 'chunks';
  if (code.startsWith('machine-loss-')) return 'machines';
  const check = CHECK_OF[code];
  if (check !== undefined) return check;
  if (subject?.type === 'route') return 'routes';
  return subject?.type === 'zone' || code === 'zone-offline' ? 'devices' : 'health';
}

const PREFIXES = { problem: '', warning: '', setup: 'setup step: ', unknown: 'unknown: ' } as const;

function toFinding(finding: HealthFinding, ruleNames: RuleNames, isDatabaseDown: boolean): DoctorFinding {
  const { title, cause, fix } = describeFinding(finding, 'en', ruleNames);
  if (finding.level === 'info') return okFinding(checkOf(finding), `note: ${title}: ${cause}`);
  const found = finding.code in CHECK_OF ? cause : `${PREFIXES[finding.level]}${title}: ${cause}`;
  const check = checkOf(finding);
  const advice = isDatabaseDown && check === 'backlog' ? 'fix the database first; workers then store the backlog' : fix;
  return (finding.level === 'problem' ? problemFinding : warningFinding)(check, found, advice);
}

function describeHealthy(
  { snapshot: { pipeline, routing, installation }, rules, findings }: HealthReport,
  hasDatabase: boolean,
): readonly DoctorFinding[] {
  if (pipeline === undefined) return [];
  const { workers, storing } = pipeline;
  const actual = rules.filter(({ rule }) => rule.status === 'Actual');
  const isWorking = actual.every(
    ({ canFire, notifies }) => canFire === 'yes' && (notifies === 'yes' || notifies === 'stream'),
  );
  const channels = routing?.channels.size ?? 0;
  const backups = describeBackups(installation);
  const waiting = `${formatCountWithVerb(storing.entries, 'message')} waiting to be stored, the oldest for ${Math.round(storing.ageS)} s`;
  return [
    okFinding(
      'leases',
      `${formatCountWithVerb(workers, 'worker')} running; all shards and quorum evaluation are assigned`,
    ),
    okFinding('backlog', storing.entries === 0 ? 'everything that was acknowledged is stored' : waiting),
    ...(hasDatabase && !findings.some(({ code }) => code === 'voter-clocks')
      ? [okFinding('device-clocks', `no device clock is more than ${CLOCK_SKEW_WARNING_MS / 1000} s off`)]
      : []),
    ...(backups === undefined ? [] : [okFinding('backups', backups)]),
    ...(channels > 0
      ? [okFinding('channels', `${formatCountWithVerb(channels, 'channel')} enabled, and none is failing`)]
      : []),
    ...(isWorking && actual.length > 0
      ? [
          okFinding(
            'health',
            `every rule for real alerts (${actual.length}) can fire, and its alerts would be delivered`,
          ),
        ]
      : []),
  ];
}

function describeBackups({ backup, nightly, isBackupOff }: InstallationState): string | undefined {
  if (backup === undefined && nightly !== undefined) return `a backup is made each night, in ${nightly.folder}`;
  if (backup === undefined) return isBackupOff ? 'backups are not monitored, as set by "--every off"' : undefined;
  if (backup.lastMs === undefined) return 'backups are scheduled; none has finished yet';
  return `the last scheduled backup finished at ${new Date(backup.lastMs).toISOString()}`;
}

/**
 * Warns about shared channels whose destination no global admin has confirmed. Delivery failures are covered by
 * `checkHealth`.
 */
export async function checkUnconfirmedChannels(database: Pool): Promise<readonly DoctorFinding[]> {
  const { rows } = await database.query<{ id: string }>(
    'SELECT id FROM channels WHERE needs_review AND NOT disabled ORDER BY id',
  );
  return rows.map(({ id }) =>
    warningFinding(
      'channels',
      `a zone admin set the destination of the shared channel ${id}: it delivers alerts, but no sign-in links`,
      `check its destination and replace its credentials, then confirm it with {"zones": null} in "telltale channels set ${id} <file>"`,
    ),
  );
}

const RETRY_INTERVAL_MS = 250;

/**
 * Repeats a check until it has no transient findings (such as a lease handover) or the timeout expires. Returns the
 * last findings.
 */
export async function retryCheck(
  timeoutMs: number,
  check: () => Promise<readonly DoctorFinding[]>,
  isTransient: (finding: DoctorFinding) => boolean = isProblem,
): Promise<readonly DoctorFinding[]> {
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    const findings = await check();
    if (!findings.some(isTransient) || performance.now() > deadlineMs) return findings;
    await delay(RETRY_INTERVAL_MS);
  }
}
