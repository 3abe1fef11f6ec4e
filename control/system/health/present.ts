/** A health report in the shapes of the API. */
import type { Health } from '../../../contracts/api/health.ts';
import type { PlatformProblem } from '../../../contracts/api/platform.ts';
import type { ProbeStatus, PipelineStage } from '../../../contracts/api/probe.ts';
import { describeFinding, type HealthLanguage } from '../../../core/health/describe-finding.ts';
import type { Finding, FindingCode } from '../../../core/health/finding.ts';
import type { HealthReport } from './report.ts';

const MAX_FINDINGS = 100;

const toMoment = (ms: number | undefined): string | null => (ms === undefined ? null : new Date(ms).toISOString());

export function toHealth({ status, findings, rules, snapshot }: HealthReport, language: HealthLanguage): Health {
  return {
    status,
    checked_at: new Date(snapshot.nowMs).toISOString(),
    probed_at: snapshot.probe?.isEndToEnd === true ? toMoment(snapshot.probe.passedMs) : null,
    findings: findings.slice(0, MAX_FINDINGS).map((finding) => ({
      ...{ code: finding.code, level: finding.level, subject: finding.subject ?? null },
      ...describeFinding(finding, language),
      since: toMoment(finding.sinceMs),
      details: toReleasedTrouble(finding),
    })),
    finding_count: findings.length,
    rules: rules.map(({ rule, canFire, notifies }) => ({ id: rule.id, can_fire: canFire, notifies })),
  };
}

/** `way-broken` and `behind` already say these. */
const LEASE_CODES: ReadonlySet<FindingCode> = new Set(['no-worker', 'shards-unowned']);

export function toTroubles({ withSymptoms: findings }: HealthReport): PlatformProblem[] {
  return findings.slice(0, MAX_FINDINGS).flatMap((finding): PlatformProblem[] => {
    const released = toReleasedTrouble(finding);
    if (released !== undefined) return [released];
    if (finding.level !== 'problem' || LEASE_CODES.has(finding.code)) return [];
    return [{ kind: 'other', since: toMoment(finding.sinceMs), code: finding.code, ...describeFinding(finding) }];
  });
}

function toReleasedTrouble(finding: Finding): PlatformProblem | undefined {
  const since = toMoment(finding.sinceMs);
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

const LINK_OF: Partial<Record<FindingCode, PipelineStage>> = {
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

/** The worst problem as the link that it breaks. Both fields are null until a notifier has probed. */
export function toProof({ withSymptoms: findings, snapshot: { probe, pipeline } }: HealthReport): ProbeStatus {
  const worst =
    probe === undefined && pipeline !== undefined ? undefined : findings.find(({ level }) => level === 'problem');
  return { proved_at: toMoment(probe?.passedMs), broken: worst === undefined ? null : toBrokenLink(worst) };
}

function toBrokenLink(finding: Finding): NonNullable<ProbeStatus['broken']> {
  if (finding.code === 'link-broken') return finding.facts;
  if (finding.code === 'channel-failing')
    return { link: 'channels', failure: `${finding.facts.name}: ${finding.facts.failure}` };
  const { title, cause } = describeFinding(finding);
  return {
    link: LINK_OF[finding.code] ?? (finding.subject?.type === 'route' ? 'channels' : 'worker'),
    failure: `${title}: ${cause}`,
  };
}
