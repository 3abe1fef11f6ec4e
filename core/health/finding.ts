import type { CapStatus } from '../alerts/alert.ts';
import type { FormulaInput } from '../detection/formula/program.ts';
import type { LimitRequest } from '../detection/rules/plan-limits.ts';
import type { ImpliedUnit } from '../detection/rules/rule-warnings.ts';
import type { Position } from '../geo/position.ts';
import type { KeyValidity } from '../identity/key-validity.ts';
import type { ReadingSkipReason } from '../sensor-health/skipped-readings.ts';
import type { EntryDefect } from '../seismic-formats/unusable-entry.ts';
import type { ProbeOffset } from '../records/calibration.ts';
import type { PartRestart } from './restarts.ts';

/**
 * Finding levels, most severe first. `problem`: an alert would be missed, late or lost. `unknown`: the check could not
 * run. `setup`: a new installation has not completed this step. `warning`: alerts get through, with reduced coverage or
 * redundancy. `info`: a planned state that needs no action, and does not affect the overall status.
 */
export const FINDING_LEVELS = ['problem', 'unknown', 'setup', 'warning', 'info'] as const;
export type FindingLevel = (typeof FINDING_LEVELS)[number];

/** Overall statuses, worst first. */
export const HEALTH_STATUSES = ['problem', 'unknown', 'setup', 'warning', 'ok'] as const;
export type HealthStatus = (typeof HEALTH_STATUSES)[number];

export const PIPELINE_SERVICES = ['ingest', 'worker', 'broadcaster', 'notifier'] as const;
export type PipelineService = (typeof PIPELINE_SERVICES)[number];

export const WORKER_STREAMS = ['triggers', 'alerts', 'registry', 'security'] as const;
export type WorkerStream = (typeof WORKER_STREAMS)[number];

export interface NamedEntity {
  readonly id: string;
  readonly name: string;
}

/** The names of the first few of `total` devices. */
export interface TruncatedDeviceList {
  readonly names: readonly string[];
  readonly total: number;
}

export interface OfflineCauses {
  /** Present if a gateway hears some of the offline devices, but discards their values. */
  readonly discarded?: TruncatedDeviceList & {
    /** That of the first. */
    readonly reason: string;
    readonly silent: TruncatedDeviceList;
  };
}

export interface LockedOutDevices extends TruncatedDeviceList {
  /** The first of them that sends through a gateway. */
  readonly adoption?:
    | { readonly gateway: string; readonly sensor: string; readonly refusal: string | undefined }
    | undefined;
  /** Whether any of them holds its own keys. */
  readonly hasOwnKeys?: boolean;
}

export interface UnknownInputs extends TruncatedDeviceList {
  /** Each input of the formula that is unknown, with the devices for which it is. */
  readonly inputs: readonly (FormulaInput & TruncatedDeviceList)[];
}

export interface LimitRepair {
  readonly action: 'meant' | 'keep' | 'refit';
  /** With its unit. */
  readonly limit: string;
  readonly input: Omit<LimitRequest, 'exempt'>;
}

/** The numbers are those of one side and one device, with its display unit. See `Misfit`. */
interface LimitMisfit extends TruncatedDeviceList {
  readonly limit: string;
  readonly recovery: string;
  readonly value: string | undefined;
  readonly repairs: readonly LimitRepair[];
}

export interface QuorumVoteCount {
  readonly votes: number;
  readonly needed: number;
}

/** The time between a device's readings, and the longest that the rule's `field` allows. */
export interface ReadingGap {
  readonly intervalS: number;
  readonly maxS: number;
  readonly field: 'over_s' | 'long_s' | `inputs.${string}.max_age_s`;
}

/** How many would be left after the loss of the worst machine. */
interface Shortfall {
  readonly left: number;
  readonly needed: number;
}

type NoFacts = Readonly<Record<string, never>>;

export interface SystemFindingParams {
  'redis-down': NoFacts;
  'database-down': NoFacts;
  'database-unwritable': { readonly reason: string };
  'broker-down': { readonly failure: string };
  'link-broken': { readonly link: PipelineService; readonly failure: string };
  'not-probed': NoFacts;
  'probe-partial': NoFacts;
  'no-worker': NoFacts;
  'shards-unowned': { readonly shards: readonly number[] };
  'stream-unowned': { readonly stream: WorkerStream };
  'detection-behind': { readonly ageS: number };
  'storing-behind': { readonly ageS: number; readonly entries: number };
  'alerts-unstored': { readonly ageS: number };
  'notifier-behind': { readonly ageS: number };
  'deliveries-stuck': { readonly count: number };
  'routing-unknown': NoFacts;
  'disk-low': { readonly freeBytes: number; readonly daysLeft: number | undefined };
  /** `lastMs`: the last successful scheduled backup, in Unix milliseconds. */
  'backup-failed': { readonly failure: string; readonly lastMs: number | undefined };
  'report-unsent': { readonly failure: string };
  'backup-stale': { readonly lastMs: number | undefined };
  'backup-unscheduled': NoFacts;
  'backup-nightly': { readonly folder: string; readonly hours: number; readonly isOnSameDisk: boolean };
  /** Without `failure`, no attempt has ended since it was due. */
  'backup-nightly-missed': { readonly failure: string | undefined; readonly lastMs: number | undefined };
  'retention-paused': { readonly trustedMs: number; readonly nowMs: number };
  'packing-failed': { readonly failure: string };
  'catalogue-cut-off': { readonly source: string };
  'catalogue-entries-unusable': {
    readonly source: string;
    readonly count: number;
    readonly defects: readonly EntryDefect[];
  };
  'api-down': NoFacts;
  'part-restarted': PartRestart;
  'subscriber-without-token': { readonly address: string };
  'notices-unreachable': NoFacts;
  'no-heartbeat': NoFacts;
  'switch-failing': { readonly name: string; readonly failure: string };
  'switch-private': { readonly name: string };
  'replies-failing': { readonly name: string; readonly failure: string };
  'ntfy-quota-low': { readonly hosts: readonly string[] };
  'push-service-failing': { readonly service: string; readonly failure: string };
  'resident-push-failing': { readonly failure: string };
  'machine-loss-survivable': { readonly machines: readonly string[] };
  'machine-loss-services': { readonly services: readonly string[] };
  'machine-loss-redis-single': NoFacts;
  'machine-loss-redis-election': Shortfall & { readonly isCluster: boolean };
  'machine-loss-redis-replicas': Shortfall;
  'machine-loss-redis-asynchronous': NoFacts;
  'machine-loss-standbys': Shortfall;
  'machine-loss-standbys-hidden': NoFacts;
  'machine-loss-database-asynchronous': NoFacts;
  'machine-loss-database-url': NoFacts;
}

export interface DetectionFindingParams {
  'no-rule': NoFacts;
  'rule-unreadable': NoFacts;
  /** `trigger`: the quorum's trigger rule, if that is what is muted. */
  'rule-muted': { readonly until: string; readonly trigger?: string; readonly timeZone?: string };
  'rule-off-schedule': { readonly trigger?: string };
  'devices-muted': TruncatedDeviceList;
  'keys-invalid': LockedOutDevices;
  'readings-refused': LockedOutDevices;
  /** `reason` is that of the first device. */
  /** `lost` is set if ingest rejected the first device's message: the rule's metrics that are known to have been in it. */
  'value-dropped': TruncatedDeviceList & { readonly reason: string; readonly lost?: readonly string[] };
  'readings-too-rare': TruncatedDeviceList & ReadingGap;
  'duration-long': { readonly seconds: number };
  'duration-unmeasured': TruncatedDeviceList;
  'unit-unspecified': ImpliedUnit & { readonly rule: string };
  'unit-unspecified-floor': ImpliedUnit & { readonly rule: string };
  'zone-missing': { readonly zone: string };
  'no-devices': { readonly metrics: readonly string[] };
  'only-simulated': NoFacts;
  'unit-mismatch': TruncatedDeviceList & { readonly unit: string };
  'readings-skipped': TruncatedDeviceList & { readonly reason: ReadingSkipReason };
  'devices-offline': TruncatedDeviceList & OfflineCauses;
  /** `isWaiting`: none of the devices has sent anything yet. */
  'metric-missing': TruncatedDeviceList & { readonly metrics: readonly string[]; readonly isWaiting?: boolean };
  'metric-overdue': TruncatedDeviceList & { readonly metrics: readonly string[] };
  /** `found`: the devices' spellings of the rule's `tags`. */
  'tag-mismatch': TruncatedDeviceList & { readonly tags: readonly string[]; readonly found: readonly string[] };
  'alert-suppressed': TruncatedDeviceList;
  'probe-hidden': TruncatedDeviceList;
  'probes-share-alert': TruncatedDeviceList;
  'already-silent': TruncatedDeviceList;
  'test-devices': TruncatedDeviceList;
  'devices-in-maintenance': TruncatedDeviceList;
  'devices-disabled': TruncatedDeviceList;
  'limit-unreachable': TruncatedDeviceList & { readonly limit: number };
  'limit-wrong-unit': LimitMisfit;
  'limit-far': LimitMisfit;
  'limit-cannot-end': LimitMisfit;
  'formula-input-unsent': UnknownInputs;
  /** The device has sent the metric, but detection holds no value of it. */
  'formula-input-missing': UnknownInputs;
  'formula-input-expired': UnknownInputs;
  'formula-input-unit': UnknownInputs;
  /** `values` are the inputs of the first device, such as `flow = 0`. */
  'formula-undefined': TruncatedDeviceList & { readonly values: readonly string[] };
  'formula-old-worker': TruncatedDeviceList;
  'trigger-missing': { readonly triggers: readonly string[] };
  'too-few-sensors': QuorumVoteCount & { readonly unplaced: number };
  'shared-votes': QuorumVoteCount & { readonly devices: number; readonly shared: 'owner' | 'site' | 'both' };
  'gateway-votes': QuorumVoteCount & { readonly devices: number; readonly gateways: readonly string[] };
  'too-far-apart': QuorumVoteCount & { readonly withinKm: number };
  'voters-in-maintenance': QuorumVoteCount & TruncatedDeviceList;
  'voters-offline': QuorumVoteCount & TruncatedDeviceList;
  'voters-faulty': QuorumVoteCount & TruncatedDeviceList;
  'voters-quarantined': QuorumVoteCount & TruncatedDeviceList;
  'voter-clocks': TruncatedDeviceList & { readonly toleranceS: number; readonly corrected?: number };
  'window-too-short': TruncatedDeviceList & { readonly intervalS: number; readonly windowS: number };
  'voters-slow': TruncatedDeviceList & { readonly intervalS: number };
  'clocks-unknown': NoFacts;
  /** Replaces a quorum rule's findings for zone-limited users, as its stations span all zones. */
  'quorum-impaired': NoFacts;
  'zone-offline': OfflineCauses & {
    readonly zone: NamedEntity | null;
    readonly hasZones: boolean;
    readonly devices: readonly NamedEntity[];
    readonly offline: number;
    readonly total: number;
    readonly delayS: number | null;
    readonly isUndetected: boolean;
  };
  'battery-low': TruncatedDeviceList;
  /** The names are of probes: `Fridge 1 (temperature)`. */
  'calibration-overdue': TruncatedDeviceList;
  'calibration-large': TruncatedDeviceList;
  'reboot-loop': TruncatedDeviceList;
  'clocks-off': {
    readonly devices: readonly (NamedEntity & { readonly behindMs: number })[];
    readonly total: number;
    readonly isRejected: boolean;
  };
}

/** A route's minimum, and the highest that would admit the alert. */
export interface RouteExclusion {
  readonly setting: string;
  readonly highest: string | number;
}

interface Unreached {
  readonly zones: readonly string[] | null;
  readonly exclusion?: RouteExclusion | undefined;
}

export interface DeliveryFindingParams {
  'no-channel': NoFacts;
  'no-route': Unreached & { readonly severity: string; readonly untagged?: boolean };
  'no-recipient': Unreached;
  'channels-failing': Unreached;
  'level-unrouted': { readonly severity: string; readonly routed: string };
  'routes-closed': { readonly hours: string };
  'summary-only': NoFacts;
  'route-unreadable': NoFacts;
  'route-no-channel': NoFacts;
  'route-no-audience': NoFacts;
  'route-unreachable': NoFacts;
  'route-unknown-rules': { readonly rules: readonly string[]; readonly suggestion: string | undefined };
  'route-no-alerts': { readonly rules: readonly string[]; readonly areTriggers: boolean };
  'route-names-triggers': { readonly rules: readonly string[] };
  /** `steps` count from 1. */
  'escalation-unreachable': { readonly steps: readonly number[] };
  'escalation-gap': { readonly zones: readonly string[] };
  'escalation-unused': NoFacts;
  'accounts-exceed-routes': { readonly handles: readonly string[] };
  'accounts-lack-sites': { readonly handles: readonly string[] };
  'address-rejected': { readonly handles: readonly string[]; readonly failure: string };
  'channel-failing': { readonly name: string; readonly failure: string; readonly isDisabled: boolean };
}

export interface FeedOutage {
  /** Null if every feed is connected, but silent. */
  readonly feed: { readonly address: string; readonly error: string | null } | null;
  /** Number of stations that the outage has taken offline so far. */
  readonly stations: number;
  /** The rules that cannot fire as a result. */
  readonly rules?: readonly string[];
  readonly stopsDetection?: boolean;
}

/** The first of `total` devices of a gateway that have one kind of misreading. */
export interface MisreadMetric {
  readonly device: string;
  readonly metric: string;
  readonly detail: string;
  readonly total: number;
}

export interface CorrectableMetric extends MisreadMetric {
  readonly command: string;
}

export interface GatewayFindingParams {
  /** `rules`: those that cannot fire as a result. */
  'gateway-offline': { readonly sensors: number; readonly rules?: readonly string[] };
  'gateway-revoked': TruncatedDeviceList;
  'gateway-not-delivering': { readonly sensors: number; readonly error: string };
  'gateway-input-down':
    | { readonly address: string; readonly error: string | null; readonly isRefused?: boolean }
    | FeedOutage;
  'gateway-outdated': { readonly version: string };
  'gateway-queue-full': { readonly percent: number };
  'gateway-dropping': { readonly readings: number };
  'metric-misnamed': CorrectableMetric;
  'metric-unit-ignored': CorrectableMetric;
  'metric-by-position': CorrectableMetric;
  'sensors-merged': CorrectableMetric;
  'metric-moved': MisreadMetric;
  'metric-shared': MisreadMetric;
}

export type FindingParamsByCode = SystemFindingParams &
  GatewayFindingParams &
  DetectionFindingParams &
  DeliveryFindingParams;
export type FindingCode = keyof FindingParamsByCode;

export interface FindingSubject {
  readonly type: 'rule' | 'route' | 'channel' | 'zone' | 'gateway';
  readonly id: string;
}

export interface FindingOf<Code extends FindingCode> {
  readonly code: Code;
  readonly level: FindingLevel;
  readonly facts: FindingParamsByCode[Code];
  /** Whether the rule cannot fire at all, where `level` does not imply it (exercise rule, one device of many). */
  readonly isTotal?: boolean | undefined;
  /** Whether the finding concerns only exercise devices or an exercise rule, such as those of the demo. */
  readonly isExercise?: boolean | undefined;
  /** The devices that look offline are all too new to tell, so admins get no notice yet. */
  readonly isPremature?: boolean;
  /** People get an absence rule's alert about each of the offline devices, so admins get no notice. */
  readonly isAlerted?: boolean;
  /** The machine is so busy that a running worker can look as if it were down. */
  readonly isOverloaded?: boolean;
  /** Absent if the finding concerns the whole installation. */
  readonly subject?: FindingSubject | undefined;
  /** The lower limit of a range, if only that end is affected. */
  readonly below?: string;
  /** When the problem began, in Unix milliseconds, if known. */
  readonly sinceMs?: number | undefined;
}

export type Finding = { [Code in FindingCode]: FindingOf<Code> }[FindingCode];

/** Sorts by severity. The sort is stable, so platform findings precede rule findings within a level. */
export const sortFindingsBySeverity = (findings: readonly Finding[]): readonly Finding[] =>
  findings.toSorted((a, b) => FINDING_LEVELS.indexOf(a.level) - FINDING_LEVELS.indexOf(b.level));

/** Identifies a finding across checks. */
export const findingKey = ({ code, subject, facts }: Finding): string =>
  [
    code,
    subject?.id,
    'link' in facts && facts.link,
    'stream' in facts && facts.stream,
    'feed' in facts && 'feed',
    'part' in facts && facts.part,
    code === 'push-service-failing' && facts.service,
  ]
    .filter(Boolean)
    .join('|');

/** A device as stored in the Redis registry. */
export interface FleetDevice {
  readonly id: string;
  readonly name?: string | undefined;
  readonly site: string | null;
  readonly site_id?: string | undefined;
  readonly owner: string | null;
  readonly position: Position | null;
  readonly zones: readonly string[];
  readonly tags: readonly string[];
  readonly status: CapStatus;
  /** Units by metric name. */
  readonly metrics: ReadonlyMap<string, string | null>;
  /** By metric name: the unit in which people read it, and the one that its sensor states. */
  readonly display_units?: ReadonlyMap<string, string> | undefined;
  readonly stated_units?: ReadonlyMap<string, string> | undefined;
  readonly labels?: ReadonlyMap<string, string> | undefined;
  /** Metrics without a unit that are known to be numbers. */
  readonly numbers?: readonly string[] | undefined;
  readonly calibrations?: readonly ProbeOffset[] | undefined;
  /** Signing keys and API keys, including expired and revoked ones. */
  readonly keys?: readonly KeyValidity[] | undefined;
  readonly apiKeys?: readonly KeyValidity[] | undefined;
}

const MAX_NAMED_DEVICES = 3;

export const truncateDeviceList = (devices: readonly Pick<FleetDevice, 'id' | 'name'>[]): TruncatedDeviceList => ({
  names: devices.slice(0, MAX_NAMED_DEVICES).map(({ id, name }) => name ?? id),
  total: devices.length,
});

export const warnOfDevices = (
  code: { [Code in FindingCode]: TruncatedDeviceList extends FindingParamsByCode[Code] ? Code : never }[FindingCode],
  devices: Parameters<typeof truncateDeviceList>[0],
) => (devices.length > 0 ? [{ code, level: 'warning', facts: truncateDeviceList(devices) } as Finding] : []);

/** A metric's name, after its label if all of these devices have the same one. */
export function describeMetric(metric: string, devices: readonly Pick<FleetDevice, 'labels'>[]): string {
  const [label, ...others] = new Set(devices.map(({ labels }) => labels?.get(metric)));
  return label === undefined || others.length > 0 ? metric : `${label} (${metric})`;
}
