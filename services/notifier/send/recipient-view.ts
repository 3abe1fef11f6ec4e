import type { Alert } from '../../../contracts/api/alerts.ts';
import type { DeviceRecord } from '../../../contracts/redis/registry.ts';
import { toApiAlert } from '../../../control/alerting/alerts/to-alert-response.ts';
import type { VisibleDevices } from '../../../control/alerting/alerts/visible-devices.ts';
import type { ExcursionSource } from '../../../control/alerting/excursions/excursion.ts';
import type { ZoneScope } from '../../../control/zone-scope.ts';
import { isLocatedAtDevice } from '../../../core/alerts/follows-device.ts';
import { overlapsZones } from '../../../core/notifications/route-match.ts';
import {
  endReasonOfTracked,
  isFoundLate,
  type TrackedAlertVersion,
  type TrackedAlert,
} from '../../../core/notifications/tracked-alert.ts';
import type { Place } from '../../../core/places/place.ts';
import type { FoundExcursion } from './excursion-lookup.ts';

export interface AlertViewContext {
  /** The rule's definition; undefined once it is deleted. */
  readonly rule: unknown;
  readonly devices: ReadonlyMap<string, DeviceRecord>;
  readonly zoneNames: ReadonlyMap<string, string | undefined>;
  readonly cause: Alert['cause'];
  /** The named places that the recipient may see. */
  readonly named: readonly Place[];
  readonly excursion?: FoundExcursion | undefined;
}

/** A cancellation's reason would change the excursion in webhook bodies, which keep the values of earlier releases. */
const clearReasonOf = ({ endReason }: TrackedAlert, state: Alert['state']) => (state === 'cleared' ? endReason : null);

/** The latest version of an alert, in the form in which its excursion is measured. */
export function toExcursionSource(alert: TrackedAlert, rule: unknown): ExcursionSource {
  const { version, kind, evidence, atMs } = alert.latest;
  const state = kind === 'cleared' || kind === 'cancelled' ? kind : 'active';
  return {
    version,
    state,
    evidence,
    rule,
    rule_id: alert.rule,
    rule_kind: alert.ruleKind,
    subject: alert.subject,
    began_ms: alert.beganMs,
    ended_ms: state === 'active' ? null : atMs,
    raise_evidence: alert.raiseEvidence,
    end_reason: clearReasonOf(alert, state),
    follows: alert.follows,
  };
}

export const deviceIdsOfAlert = ({ subject, latest, recent, peak }: TrackedAlert): readonly string[] => [
  subject,
  ...[latest, peak, ...recent].flatMap(({ evidence }) => evidence.readings.map(({ device }) => device)),
];

/** The metrics that are not numbers. */
export const switchesOf = ({ metrics, numbers = [] }: DeviceRecord): string[] =>
  [...metrics.keys()].filter((metric) => metrics.get(metric) === null && !numbers.includes(metric));

/** The alert as the API would show it to an account of these zones. */
export function toZoneRestrictedAlert(
  alert: TrackedAlert,
  snapshot: TrackedAlertVersion,
  around: AlertViewContext,
  zones: ZoneScope,
): Alert {
  const device = around.devices.get(alert.subject);
  // The alert of a device that has moved out of the zones has the new position.
  const isCoarse = isLocatedAtDevice(alert.ruleKind) && device !== undefined && !overlapsZones(zones, device.zones);
  const view = toAlertView(alert, snapshot, around, { zones, isCoarse, endedMs: snapshot.atMs });
  const { incident, follows } = alert;
  return { ...view, ...(incident !== undefined && { incident }), ...(follows !== undefined && { follows }) };
}

interface ViewOptions {
  readonly zones: ZoneScope;
  /** Rounds a position that would give away a device outside the zones. */
  readonly isCoarse: boolean;
  /** Used only if this version ends the alert. */
  readonly endedMs: number;
}

export function toAlertView(
  alert: TrackedAlert,
  snapshot: TrackedAlertVersion,
  around: AlertViewContext,
  { zones, isCoarse, endedMs }: ViewOptions,
): Alert {
  const { kind, evidence, acknowledged } = snapshot;
  const visible = [...around.devices.values()].filter((device) => overlapsZones(zones, device.zones));
  const seen: VisibleDevices = new Map(
    visible.map((device) => {
      const { id, name = id, metrics } = device;
      const site = device.site_id === undefined ? null : device.site;
      return [id, { id, name, site, units: Object.fromEntries(metrics), switches: switchesOf(device) }];
    }),
  );
  const state = kind === 'cleared' || kind === 'cancelled' ? kind : 'active';
  const { position } = alert;
  const coordinate = (value: number | undefined): number | null => {
    if (value === undefined) return null;
    return isCoarse ? Math.round(value * 10) / 10 : value;
  };
  const isExpired = state === 'active' && (acknowledged?.untilMs ?? Infinity) <= Date.now();
  const view = toApiAlert(
    {
      id: alert.id,
      version: snapshot.version,
      state,
      past: isFoundLate(alert),
      severity: snapshot.severity,
      status: snapshot.status,
      headline: alert.headline,
      rule_id: alert.rule,
      rule_kind: alert.ruleKind,
      rule: around.excursion?.rule ?? around.rule,
      subject: alert.subject,
      lat: coordinate(position?.lat),
      lon: coordinate(position?.lon),
      is_coarse: isCoarse,
      zones: snapshot.zones.flatMap((id) => {
        const name = around.zoneNames.get(id);
        return name !== undefined && overlapsZones(zones, [id]) ? [{ id, name }] : [];
      }),
      began_ms: alert.beganMs,
      began_us: String(Math.round(alert.beganMs * 1000)),
      raised_ms: alert.raisedMs,
      updated_ms: snapshot.decidedMs,
      ended_ms: state === 'active' ? null : endedMs,
      acknowledged_by: isExpired ? null : (acknowledged?.by ?? null),
      acknowledged_ms: acknowledged?.atMs ?? null,
      until_ms: acknowledged?.untilMs ?? null,
      cause: around.cause?.text ?? null,
      cause_by: around.cause?.by ?? null,
      cause_ms: around.cause === null ? null : Date.parse(around.cause.at),
      copied: null,
      delay: null,
      evidence,
      raise_evidence: alert.raiseEvidence,
      excursion: around.excursion,
      end_reason: clearReasonOf(alert, state),
    },
    seen,
    around.named,
  );
  return state === 'active' ? view : { ...view, end_reason: view.end_reason ?? endReasonOfTracked(alert) ?? undefined };
}
