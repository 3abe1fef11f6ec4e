import type { Finding, PipelineService, WorkerStream } from './finding.ts';

/** Storage lag that raises a warning. A normal batch or a worker failover takes less. */
const STORING_WARNING_S = 10;
const STORING_PROBLEM_S = 30;
const DETECTION_PROBLEM_S = 5;
const NOTIFIER_PROBLEM_S = 10;

/** Runnable processes per core at which a worker can miss the renewal of its leases. */
const OVERLOAD = 4;

/** The failure of the link `notifier` while the probe's last result is old. */
export const NOTIFIER_NOT_RUNNING = 'the notifier does not run';

export interface ProbeResult {
  /** When the probe last passed end to end, in Unix milliseconds. */
  readonly passedMs: number | undefined;
  readonly broken: readonly { readonly link: PipelineService; readonly failure: string }[];
  /** False if the notifier has no ingest URL to send its probe reading to. */
  readonly isEndToEnd: boolean;
  /** PostgreSQL's error, if it could not store the result. */
  readonly writeFailure: string | undefined;
  readonly isStreamOnly: boolean;
}

/** Service state as read from Redis. Ages are those of the oldest unprocessed entry, in seconds. */
export interface PipelineState {
  readonly workers: number;
  readonly unownedShards: readonly number[];
  readonly unownedStreams: readonly WorkerStream[];
  readonly detectionAgeS: number;
  readonly storing: { readonly entries: number; readonly ageS: number };
  readonly unstoredAlertAgeS: number;
  readonly unnotifiedAlertAgeS: number;
  /** Why ingest cannot connect to the MQTT broker. */
  readonly brokerFailure: string | undefined;
}

export interface SystemHealthState {
  /** Undefined while Redis is down. */
  readonly pipeline: PipelineState | undefined;
  /** Undefined if no notifier has ever reported. */
  readonly probe: ProbeResult | undefined;
  readonly isDatabaseUp: boolean;
  readonly stuckDeliveries: number;
  /** The load average of the machine that checks, per core. */
  readonly load: number;
}

/** Faults of the platform itself, which concern every rule. */
export function checkSystemHealth(
  { pipeline, probe, isDatabaseUp, stuckDeliveries, load }: SystemHealthState,
  nowMs: number,
): readonly Finding[] {
  const findings: Finding[] = [];
  if (pipeline === undefined) findings.push({ code: 'redis-down', level: 'problem', facts: {} });
  else findings.push(...checkProbe(probe), ...checkLeases(pipeline), ...checkBacklogs(pipeline, nowMs));
  if (pipeline?.brokerFailure !== undefined)
    findings.push({ code: 'broker-down', level: 'problem', facts: { failure: pipeline.brokerFailure } });
  if (stuckDeliveries > 0)
    findings.push({ code: 'deliveries-stuck', level: 'problem', facts: { count: stuckDeliveries } });
  if (!isDatabaseUp) findings.push({ code: 'database-down', level: 'problem', facts: {} });
  else if (probe?.writeFailure !== undefined) {
    findings.push({ code: 'database-unwritable', level: 'problem', facts: { reason: probe.writeFailure } });
  }
  const isLoadSymptom = (finding: Finding): boolean =>
    finding.code === 'link-broken' ? finding.facts.link === 'worker' : /^no-worker|-unowned|-behind/.test(finding.code);
  return findings.map((each) => (load >= OVERLOAD && isLoadSymptom(each) ? { ...each, isOverloaded: true } : each));
}

function checkProbe(probe: ProbeResult | undefined): readonly Finding[] {
  if (probe === undefined) return [{ code: 'not-probed', level: 'unknown', facts: {} }];
  const broken = probe.broken.map((facts): Finding => ({
    code: 'link-broken',
    level: 'problem',
    facts,
    sinceMs: probe.passedMs,
  }));
  return probe.isEndToEnd ? broken : [...broken, { code: 'probe-partial', level: 'unknown', facts: {} }];
}

function checkLeases({ workers, unownedShards: shards, unownedStreams }: PipelineState): readonly Finding[] {
  if (workers === 0) return [{ code: 'no-worker', level: 'problem', facts: {} }];
  const streams = unownedStreams.map((stream): Finding => ({
    code: 'stream-unowned',
    level: 'problem',
    facts: { stream },
  }));
  return shards.length === 0 ? streams : [{ code: 'shards-unowned', level: 'problem', facts: { shards } }, ...streams];
}

function checkBacklogs(state: PipelineState, nowMs: number): readonly Finding[] {
  const aged = (ageS: number) => ({ level: 'problem', sinceMs: nowMs - ageS * 1000, facts: { ageS } }) as const;
  const findings: Finding[] = [];
  if (state.detectionAgeS >= DETECTION_PROBLEM_S)
    findings.push({ code: 'detection-behind', ...aged(state.detectionAgeS) });
  if (state.unnotifiedAlertAgeS >= NOTIFIER_PROBLEM_S)
    findings.push({ code: 'notifier-behind', ...aged(state.unnotifiedAlertAgeS) });
  if (state.storing.ageS >= STORING_WARNING_S) {
    const level = state.storing.ageS >= STORING_PROBLEM_S ? 'problem' : 'warning';
    findings.push({ code: 'storing-behind', ...aged(state.storing.ageS), level, facts: state.storing });
  }
  if (state.unstoredAlertAgeS >= STORING_PROBLEM_S)
    findings.push({ code: 'alerts-unstored', ...aged(state.unstoredAlertAgeS) });
  return findings;
}

/** What a platform finding stops from working. Storage faults stop neither detection nor notifications. */
export function capabilityStoppedBy(finding: Finding): 'rules' | 'quorums' | 'notifications' | 'streams' | undefined {
  if (finding.code === 'link-broken') {
    const { link } = finding.facts;
    return link === 'notifier' ? 'notifications' : link === 'broadcaster' ? 'streams' : 'rules';
  }
  if (finding.code === 'stream-unowned') return finding.facts.stream === 'triggers' ? 'quorums' : undefined;
  if (finding.code === 'notifier-behind') return 'notifications';
  return ['redis-down', 'no-worker', 'shards-unowned', 'detection-behind'].includes(finding.code) ? 'rules' : undefined;
}
