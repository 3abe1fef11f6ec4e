/** Client-side types for the messages of `/ws/alerts`. docs/asyncapi.json is the reference. */

/** CAP 1.2 severity, most severe first. */
export type Severity = 'Extreme' | 'Severe' | 'Moderate' | 'Minor' | 'Unknown';
/** CAP 1.2 status. Only `Actual` alerts call for action. */
export type CapStatus = 'Actual' | 'Exercise' | 'Test';
export type RuleKind = 'threshold' | 'rate' | 'deviation' | 'absence' | 'geofence' | 'formula' | 'quorum';

/** All given fields must match. Omitted fields match everything, but `status` defaults to `['Actual']`. */
export interface AlertFilter {
  readonly zones?: readonly string[];
  /** Bounding box in degrees: west, south, east, north. */
  readonly bbox?: readonly [number, number, number, number];
  readonly near?: { readonly lat: number; readonly lon: number; readonly radius_m: number };
  readonly min_severity?: Severity;
  /** Modified Mercalli intensity, 3 to 10, that an earthquake must be expected to reach in this area. */
  readonly min_intensity?: number;
  readonly kinds?: readonly RuleKind[];
  readonly status?: readonly CapStatus[];
}

/** A position in the alert stream. Persist it to resume from there after a restart. */
export interface Place {
  readonly epoch: string;
  readonly cursor: string;
}

/** Rings around one centre, innermost first: at least `intensity` is expected within `radius_m`. */
export interface Footprint {
  readonly lat: number;
  readonly lon: number;
  readonly rings: readonly { readonly intensity: number; readonly radius_m: number }[];
}

/** The expected shaking of an earthquake. Read it with `shakingAt`. */
export interface Shaking {
  /** Absent until the magnitude can be estimated. */
  readonly magnitude?: number | undefined;
  /** The magnitude lies in this range with a probability of about four in five. */
  readonly magnitude_range?: { readonly low: number; readonly high: number } | undefined;
  /** The current estimate around the epicentre. Absent without a magnitude. */
  readonly source?: Footprint | undefined;
  /** Footprints around the sites that measured strong shaking. */
  readonly sites: readonly Footprint[];
  /** The warned area of this and all earlier versions of the alert. It never shrinks. */
  readonly warned: readonly Footprint[];
  readonly s_wave_m_s: number;
  /** Centre of the first estimate. It is the same in every version, so a title made from it does not change. */
  readonly anchor?: { readonly lat: number; readonly lon: number } | undefined;
  /** Zones in which intensity III or more is expected. */
  readonly warned_zones?: readonly { readonly zone: string; readonly intensity: number }[] | undefined;
}

/** `at_us` is when the version was published. */
interface HistoryEntry {
  readonly at_us: number;
  readonly lat: number;
  readonly lon: number;
}

/** What `placeWarning` needs from the earlier versions of an earthquake's alert. */
export interface WarningHistory {
  readonly origins: readonly (HistoryEntry & {
    readonly depth_m: number;
    readonly time_us: number;
    readonly magnitude?: number | undefined;
  })[];
  readonly reached: readonly (HistoryEntry & { readonly radius_m: number })[];
  /** The cancelled alert that this one raises again. */
  readonly replaces?: string | undefined;
  /** Since when most of its stations had been silent, if they were at its end. Unix microseconds. */
  readonly silent_us?: number | undefined;
}

export interface Evidence {
  readonly rule_version: number;
  readonly limit?: number | undefined;
  readonly zone?: string | undefined;
  readonly measure?: number | undefined;
  /** Unit of the values, if the rule specifies one. */
  readonly unit?: string | undefined;
  /** For a formula rule. Its result is `measure`, and `readings` are its inputs in their primary units. */
  readonly formula?:
    | {
        readonly text: string;
        /** `measure` is 1 for true, and 0 for false. */
        readonly is_condition: boolean;
        /** A free-text label for `measure` and `limit`. */
        readonly unit?: string | undefined;
        /** The result is unknown at this transition. `measure` and the inputs are the last known ones. */
        readonly is_outdated?: true | undefined;
        /** On a raise: when the result crossed the limit. On a clear: when it recovered, if that was earlier. */
        readonly since_us?: number | undefined;
        /** Each input as the formula saw it. Its value is null if it was unknown. */
        readonly inputs: readonly {
          readonly name: string;
          readonly metric: string;
          readonly value: number | null;
          readonly unit?: string | undefined;
        }[];
      }
    | undefined;
  readonly silent_metrics?: readonly { readonly metric: string; readonly since_us: number }[] | undefined;
  /** Of a limit on consumption: its sliding window. `limit` and `measure` are per second. */
  readonly per?: 'hour' | 'day' | undefined;
  readonly offline_since_us?: number | undefined;
  readonly still_reporting?: true | undefined;
  readonly fraction?: number | undefined;
  readonly origin?:
    | {
        readonly lat: number;
        readonly lon: number;
        readonly depth_m: number;
        readonly time_us: number;
        readonly error_m: number;
      }
    | undefined;
  readonly shaking?: Shaking | undefined;
  readonly warning_history?: WarningHistory | undefined;
  readonly readings: readonly {
    readonly device: string;
    readonly metric: string;
    readonly time_us: number;
    readonly value: number;
  }[];
}

/** One state change of an alert. Times are Unix microseconds. */
export interface Transition {
  readonly alert_id: string;
  readonly rule: string;
  readonly rule_kind: string;
  readonly subject: string;
  /** Starts at 1 when the alert is raised and increases with each transition. */
  readonly version: number;
  readonly kind: 'raised' | 'updated' | 'cleared' | 'cancelled';
  readonly severity: Severity;
  readonly status: CapStatus;
  readonly headline: string;
  readonly at_us: number;
  readonly decided_us: number;
  /** Who caused the transition: `detection` or `operator:<name>`. */
  readonly actor: string;
  readonly acknowledged_by?: string | undefined;
  /** When the acknowledgement expires, in Unix microseconds. */
  readonly acknowledged_until_us?: number | undefined;
  /** The id of the alert that this one takes over or continues. */
  readonly follows?: string | undefined;
  /** Why the alert ended, in the public view, which hides the actor. */
  readonly end_cause?: 'resolved' | 'false-alarm' | 'unwatched' | undefined;
  readonly note?: string | undefined;
  readonly position: { readonly lat: number; readonly lon: number } | null;
  readonly zones: readonly string[];
  readonly evidence: Evidence;
}

export interface AlertMessage extends Transition, Place {
  readonly type: 'alert';
  /** Set when this transition makes the alert start or stop matching the client's filters. */
  readonly filter?: 'enter' | 'leave' | undefined;
}

export interface GapMessage extends Place {
  readonly type: 'gap';
  readonly reason: 'too-old' | 'beyond-end' | 'other-epoch' | 'log-lost';
}

export type ErrorCode =
  | 'invalid-message'
  | 'unknown-type'
  | 'not-text'
  | 'not-json'
  | 'message-too-large'
  | 'too-many-messages'
  | 'unauthorized'
  | 'token-expired'
  | 'too-many-connections'
  | 'internal-error';

export interface HelloMessage extends Place {
  readonly type: 'hello';
  readonly heartbeat_s: number;
  readonly reconnect: { readonly min_ms: number; readonly max_ms: number };
  readonly token_required: boolean;
  /** The server's time in Unix microseconds. Older servers omit it. */
  readonly time_us?: number | undefined;
}

export type ServerMessage =
  | HelloMessage
  | {
      readonly type: 'authenticated';
      readonly account: string;
      readonly expires_at: string;
      readonly expires_in_s: number;
    }
  | ({ readonly type: 'subscribed'; readonly notice?: string | undefined } & Place)
  | ({ readonly type: 'live' } & Place)
  | AlertMessage
  | GapMessage
  | ({ readonly type: 'heartbeat'; readonly live: boolean } & Place)
  | { readonly type: 'pulse'; readonly current: boolean }
  | { readonly type: 'reconnect'; readonly after_ms: number }
  | { readonly type: 'error'; readonly code: ErrorCode; readonly detail: string };

export type ClientMessage =
  | { readonly type: 'authenticate'; readonly token: string }
  | {
      readonly type: 'subscribe';
      readonly filters?: readonly AlertFilter[] | undefined;
      readonly resume?: Place | undefined;
    }
  | ({ readonly type: 'resume' } & Place);

/** Response of `GET /v1/alerts/active`. */
export interface ActiveAlerts extends Place {
  readonly alerts: readonly Transition[];
}

const EPOCH = /^[\w-]{1,64}$/;
const CURSOR = /^(0|[1-9]\d{0,15})-(0|[1-9]\d{0,15})$/;

/** Returns undefined for invalid or unknown messages: a newer server may send types that this client does not know. */
export function parseServerMessage(data: unknown): ServerMessage | undefined {
  if (typeof data !== 'string') return undefined;
  let value: unknown;
  try {
    value = JSON.parse(data);
  } catch {
    return undefined;
  }
  if (typeof value !== 'object' || value === null || !('type' in value)) return undefined;
  switch (value.type) {
    case 'subscribed':
    case 'live':
    case 'alert':
    case 'gap':
    case 'heartbeat':
    case 'hello':
      return hasPlace(value) ? (value as ServerMessage) : undefined;
    case 'authenticated':
    case 'pulse':
    case 'reconnect':
    case 'error':
      return value as ServerMessage;
    default:
      return undefined;
  }
}

/** Returns undefined for an invalid value, such as a corrupted persisted position. */
export function parsePlace(value: unknown): Place | undefined {
  if (typeof value !== 'object' || value === null || !hasPlace(value)) return undefined;
  const { epoch, cursor } = value as Place;
  return { epoch, cursor };
}

function hasPlace(value: object): boolean {
  return 'epoch' in value && matches(value.epoch, EPOCH) && 'cursor' in value && matches(value.cursor, CURSOR);
}

function matches(value: unknown, shape: RegExp): boolean {
  return typeof value === 'string' && shape.test(value);
}

/** Whether position `one` is before `other`. Both must be in the same epoch. */
export function isPositionBefore(one: Place, other: Place): boolean {
  const [ms, seq] = partsOf(one);
  const [otherMs, otherSeq] = partsOf(other);
  return ms < otherMs || (ms === otherMs && seq < otherSeq);
}

function partsOf({ cursor }: Place): readonly [number, number] {
  const [ms = 0, seq = 0] = cursor.split('-').map(Number);
  return [ms, seq];
}
