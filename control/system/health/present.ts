/** Converts a health report to the API's response formats. */
import type { HealthResponse } from '../../../contracts/api/health.ts';
import type { SystemProblem } from '../../../contracts/api/platform.ts';
import type { ProbeStatus, PipelineStage } from '../../../contracts/api/probe.ts';
import {
  describeFinding,
  deviceNamesIn,
  type HealthLanguage,
  type RuleNames,
} from '../../../core/health/describe-finding.ts';
import type { Finding, FindingCode } from '../../../core/health/finding.ts';
import type { HealthReport } from './report.ts';

const MAX_FINDINGS = 100;

const toTimestamp = (ms: number | undefined): string | null => (ms === undefined ? null : new Date(ms).toISOString());

export function toHealthResponse(
  { status, findings, rules, ruleNames, snapshot }: HealthReport,
  language: HealthLanguage,
): HealthResponse {
  return {
    status,
    checked_at: new Date(snapshot.nowMs).toISOString(),
    probed_at: snapshot.probe?.isEndToEnd === true ? toTimestamp(snapshot.probe.passedMs) : null,
    findings: findings.slice(0, MAX_FINDINGS).map((finding) => ({
      code: finding.code,
      level: finding.level,
      subject: finding.subject ?? null,
      ...describeFinding(finding, language, ruleNames),
      ...(deviceNamesIn(finding).length > 0 && { device_names: [...deviceNamesIn(finding)] }),
      since: toTimestamp(finding.sinceMs),
      ...(finding.code === 'rule-muted' && { until: new Date(finding.facts.until).toISOString() }),
      ...('repairs' in finding.facts && { repairs: [...finding.facts.repairs] }),
      details: toLegacyProblem(finding),
    })),
    finding_count: findings.length,
    rules: rules.map(({ rule, canFire, notifies }) => ({ id: rule.id, can_fire: canFire, notifies })),
  };
}

/** Findings that `way-broken` and `behind` already report. */
const LEASE_CODES: ReadonlySet<FindingCode> = new Set(['no-worker', 'shards-unowned']);

export function toPlatformProblems({ withSymptoms: findings, ruleNames }: HealthReport): SystemProblem[] {
  return findings.slice(0, MAX_FINDINGS).flatMap((finding): SystemProblem[] => {
    const legacy = toLegacyProblem(finding);
    if (legacy !== undefined) return [legacy];
    if (finding.level !== 'problem' || LEASE_CODES.has(finding.code)) return [];
    const text = describeFinding(finding, 'en', ruleNames);
    return [{ kind: 'other', since: toTimestamp(finding.sinceMs), code: finding.code, ...text }];
  });
}

function toLegacyProblem(finding: Finding): SystemProblem | undefined {
  const since = toTimestamp(finding.sinceMs);
  if (finding.code === 'link-broken') return { kind: 'way-broken', since, ...finding.facts };
  if (finding.code === 'detection-behind')
    return { kind: 'behind', since, part: 'detection', by_s: finding.facts.ageS };
  if (finding.code === 'storing-behind') return { kind: 'behind', since, part: 'storing', by_s: finding.facts.ageS };
  if (finding.code === 'channel-failing') {
    const { name, failure } = finding.facts;
    return { kind: 'channel-fails', since, channel: { id: finding.subject?.id ?? '', name }, failure };
  }
  if (finding.code === 'zone-offline') {
    const { zone, devices, offline: silent, total, delayS, isUndetected: unnoticed } = finding.facts;
    return { kind: 'silent-devices', since, zone, devices: [...devices], silent, total, delay_s: delayS, unnoticed };
  }
  if (finding.code !== 'clocks-off') return undefined;
  const { devices, total, isRejected: refused } = finding.facts;
  return {
    kind: 'clocks-off',
    since,
    devices: devices.map(({ id, name, behindMs }) => ({ id, name, behind_ms: behindMs })),
    total,
    refused,
  };
}

const STAGE_BY_CODE: Partial<Record<FindingCode, PipelineStage>> = {
  'redis-down': 'ingest',
  'broker-down': 'ingest',
  'notifier-behind': 'notifier',
  'deliveries-stuck': 'notifier',
  'no-channel': 'channels',
  'no-route': 'channels',
  'no-recipient': 'channels',
  'channels-failing': 'channels',
  'summary-only': 'channels',
};

/** Reports the worst problem as a failing pipeline stage. Both fields are null until a notifier has probed. */
export function toProbeStatus({
  withSymptoms: findings,
  ruleNames,
  snapshot: { probe, pipeline },
}: HealthReport): ProbeStatus {
  const worst =
    probe === undefined && pipeline !== undefined ? undefined : findings.find(({ level }) => level === 'problem');
  return {
    proved_at: toTimestamp(probe?.passedMs),
    broken: worst === undefined ? null : toFailingStage(worst, ruleNames),
  };
}

function toFailingStage(finding: Finding, ruleNames: RuleNames): NonNullable<ProbeStatus['broken']> {
  if (finding.code === 'link-broken') return finding.facts;
  if (finding.code === 'channel-failing')
    return { link: 'channels', failure: `${finding.facts.name}: ${finding.facts.failure}` };
  const { title, cause } = describeFinding(finding, 'en', ruleNames);
  return {
    link: STAGE_BY_CODE[finding.code] ?? (finding.subject?.type === 'route' ? 'channels' : 'worker'),
    failure: `${title}: ${cause}`,
  };
}
