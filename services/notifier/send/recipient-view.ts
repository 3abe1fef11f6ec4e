import type { Alert } from '../../../contracts/api/alerts.ts';
import type { PublicAlert } from '../../../contracts/api/public.ts';
import type { DeviceRecord } from '../../../contracts/redis/registry.ts';
import { toApiAlert } from '../../../control/alerting/alerts/to-alert-response.ts';
import type { VisibleDevices } from '../../../control/alerting/alerts/visible-devices.ts';
import type { ExcursionSource } from '../../../control/alerting/excursions/excursion.ts';
import { toPublicAlert } from '../../../control/notifications/subscribers/public-alert.ts';
import type { ZoneScope } from '../../../control/zone-scope.ts';
import { isLocatedAtDevice } from '../../../core/alerts/follows-device.ts';
import { toPublicEarthquakeView, type PublicEarthquakeView } from '../../../core/alerts/public-view.ts';
import { overlapsZones } from '../../../core/notifications/route-match.ts';
import {
  isFoundLate,
  toAlertChange,
  type TrackedAlertVersion,
  type TrackedAlert,
} from '../../../core/notifications/tracked-alert.ts';
import type { Place } from '../../../core/places/place.ts';
import type { TriggeredStation } from '../map/map-request.ts';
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
  };
}

export const deviceIdsOfAlert = ({ subject, latest, recent, peak }: TrackedAlert): readonly string[] => [
  subject,
  ...[latest, peak, ...recent].flatMap(({ evidence }) => evidence.readings.map(({ device }) => device)),
];

/** The alert as the API would show it to an account of these zones. */
export function toZoneRestrictedAlert(
  alert: TrackedAlert,
  snapshot: TrackedAlertVersion,
  around: AlertViewContext,
  zones: ZoneScope,
): Alert {
  const { kind, evidence, acknowledged } = snapshot;
  const visible = [...around.devices.values()].filter((device) => overlapsZones(zones, device.zones));
  const seen: VisibleDevices = new Map(
    visible.map(({ id, name = id, metrics }) => [id, { id, name, units: Object.fromEntries(metrics) }]),
  );
  const state = kind === 'cleared' || kind === 'cancelled' ? kind : 'active';
  const { position } = alert;
  // Without an origin, a quorum alert has the position of its first triggered station, which may be in another zone.
  // The alert of a device that has moved out of the zones has the new position.
  const isCoarse =
    zones !== null &&
    (alert.ruleKind === 'quorum'
      ? !visible.some((device) => device.position?.lat === position?.lat && device.position?.lon === position?.lon)
      : isLocatedAtDevice(alert.ruleKind) && around.devices.has(alert.subject) && !seen.has(alert.subject));
  const coordinate = (value: number | undefined): number | null =>
    value === undefined ? null : isCoarse ? Math.round(value * 10) / 10 : value;
  const isExpired = state === 'active' && (acknowledged?.untilMs ?? Infinity) <= Date.now();
  return toApiAlert(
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
      // The event time of a quorum is its origin time in every version that detection writes.
      ended_ms:
        state === 'active'
          ? null
          : alert.ruleKind === 'quorum' && snapshot.actor === 'detection'
            ? snapshot.decidedMs
            : snapshot.atMs,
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
    },
    seen,
    around.named,
  );
}

/** The public view in the shape of a full alert, so that a webhook that is only in the warned area gets every field. */
export function toRedactedAlert(alert: TrackedAlert, snapshot: TrackedAlertVersion, around: AlertViewContext): Alert {
  const { position, evidence, subject } = publicViewOf(alert, snapshot);
  const view = toZoneRestrictedAlert(
    { ...alert, position, subject },
    { ...snapshot, evidence, acknowledged: null },
    { ...around, devices: new Map(), cause: null },
    [],
  );
  return { ...view, warned_only: true };
}

export const publicViewOf = (alert: TrackedAlert, snapshot: TrackedAlertVersion): PublicEarthquakeView =>
  toPublicEarthquakeView({ ...toAlertChange(alert, snapshot), zones: [] });

export const toPublicSubscriberAlert = (
  alert: TrackedAlert,
  snapshot: TrackedAlertVersion,
  around: AlertViewContext,
): PublicAlert =>
  toPublicAlert(
    { ...toAlertChange(alert, snapshot), zones: [...snapshot.zones] },
    around.rule,
    around.named,
    alert.raisedMs,
  );

/** The triggered stations in these zones, numbered in the order of their triggers. */
export function findTriggeredStations(
  { evidence }: TrackedAlertVersion,
  { devices }: AlertViewContext,
  zones: ZoneScope,
): readonly TriggeredStation[] {
  return [...evidence.readings]
    .sort((a, b) => a.time_us - b.time_us)
    .flatMap(({ device: id }, index) => {
      const device = devices.get(id);
      if (!device?.position || !overlapsZones(zones, device.zones)) return [];
      const { lat, lon } = device.position;
      return [{ name: device.name ?? id, position: { lat, lon }, order: index + 1 }];
    });
}
