import type { Alert } from '../../../../contracts/api/alerts.ts';
import type { PublicAlert } from '../../../../contracts/api/public.ts';
import { toPublicAlert } from '../../../../control/notifications/subscribers/public-alert.ts';
import type { ZoneScope } from '../../../../control/zone-scope.ts';
import { toPublicEarthquakeView, type PublicEarthquakeView } from '../../../../core/alerts/public-view.ts';
import { overlapsZones } from '../../../../core/notifications/route-match.ts';
import {
  toAlertChange,
  type TrackedAlert,
  type TrackedAlertVersion,
} from '../../../../core/notifications/tracked-alert.ts';
import type { TriggeredStation } from '../../map/map-request.ts';
import { toAlertView, type AlertViewContext } from '../recipient-view.ts';

/** The alert as the API would show it to an account of these zones. */
export function toQuorumAlert(
  alert: TrackedAlert,
  snapshot: TrackedAlertVersion,
  around: AlertViewContext,
  zones: ZoneScope,
): Alert {
  const { lat, lon } = alert.position ?? {};
  // Without an origin, the alert has the position of its first triggered station, which may be in another zone.
  const isCoarse =
    zones !== null &&
    ![...around.devices.values()].some(
      (device) => overlapsZones(zones, device.zones) && device.position?.lat === lat && device.position?.lon === lon,
    );
  // In versions that detection writes, `atMs` is the earthquake's origin time, so the end is when the version was decided.
  const endedMs = snapshot.actor === 'detection' ? snapshot.decidedMs : snapshot.atMs;
  return toAlertView(alert, snapshot, around, { zones, isCoarse, endedMs });
}

/** The public view in the shape of a full alert, so that a webhook that is only in the warned area gets every field. */
export function toRedactedAlert(alert: TrackedAlert, snapshot: TrackedAlertVersion, around: AlertViewContext): Alert {
  const { position, evidence, subject } = publicViewOf(alert, snapshot);
  const view = toQuorumAlert(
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
