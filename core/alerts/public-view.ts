import { coarsenDevicePosition, coarsenEpicentre } from '../geo/coarsen.ts';
import type { Position } from '../geo/position.ts';
import type { CapStatus, Evidence, Severity, TransitionKind } from './alert.ts';
import { endCauseOf, type EndingTransition } from './end-cause.ts';

/**
 * What anonymous clients may know about an earthquake. It is a valid transition on the wire, but a full transition is not
 * assignable to it.
 */
export interface PublicEarthquakeView {
  readonly alert_id: string;
  readonly rule: string;
  readonly rule_kind: string;
  /** Set to the alert id, as the real subject is private. */
  readonly subject: string;
  readonly version: number;
  readonly kind: TransitionKind;
  readonly severity: Severity;
  readonly status: CapStatus;
  readonly headline: string;
  readonly at_us: number;
  readonly decided_us: number;
  readonly actor: 'detection' | 'operator:anonymous';
  readonly end_cause?: EndingTransition['end_cause'];
  readonly position: Position | null;
  readonly zones: string[];
  readonly evidence: Pick<
    Evidence,
    'rule_version' | 'limit' | 'measure' | 'fraction' | 'origin' | 'shaking' | 'warning_history'
  > & {
    readings: [];
  };
}

type Source = Omit<PublicEarthquakeView, 'actor' | 'evidence'> & {
  readonly actor: string;
  readonly evidence: Evidence;
};

/** Copies only allow-listed fields. Never spread the source: a new field must stay private until it is added here. */
export function toPublicEarthquakeView(earthquake: Source): PublicEarthquakeView {
  const { position, evidence } = earthquake;
  const endCause = endCauseOf(earthquake);
  return {
    alert_id: earthquake.alert_id,
    rule: earthquake.rule,
    rule_kind: earthquake.rule_kind,
    subject: earthquake.alert_id,
    version: earthquake.version,
    kind: earthquake.kind,
    severity: earthquake.severity,
    status: earthquake.status,
    headline: earthquake.headline,
    at_us: earthquake.at_us,
    decided_us: earthquake.decided_us,
    actor: earthquake.actor === 'detection' ? 'detection' : 'operator:anonymous',
    ...(endCause && { end_cause: endCause }),
    position: toPublicPosition(position, evidence),
    zones: [...earthquake.zones],
    evidence: toPublicEvidence(evidence),
  };
}

/** Removes the installation's zones, which stay private while the public page shows only the demo. */
export function withoutZones<T extends Pick<Source, 'zones' | 'evidence'>>(earthquake: T): T {
  const { shaking } = earthquake.evidence;
  const evidence = { ...earthquake.evidence, shaking: shaking && { ...shaking, warned_zones: undefined } };
  return { ...earthquake, zones: [], evidence };
}

export function toPublicPosition(position: Position | null, { origin }: Evidence): Position | null {
  return origin === undefined ? position && coarsenDevicePosition(position) : coarsenEpicentre(origin);
}

export function toPublicEvidence(evidence: Evidence): PublicEarthquakeView['evidence'] {
  const { origin } = evidence;
  return {
    rule_version: evidence.rule_version,
    limit: evidence.limit,
    measure: evidence.measure,
    fraction: evidence.fraction,
    origin: origin && {
      ...coarsenEpicentre(origin),
      depth_m: origin.depth_m,
      time_us: origin.time_us,
      error_m: origin.error_m,
    },
    shaking: evidence.shaking,
    ...(evidence.warning_history && { warning_history: evidence.warning_history }),
    readings: [],
  };
}
