import type { Pool } from 'pg';
import { alertStartedAt, periodOf } from '../../../contracts/alerts/alert-period.ts';
import type { BriefIncident, TimelineIncident } from '../../../contracts/api/alert-timeline.ts';
import type { Alert, Excursion } from '../../../contracts/api/alerts.ts';
import type { Actor } from '../../actor.ts';
import { withFewDevices } from '../alerts/causes.ts';
import { SELECT_ALERT_SQL, type StoredAlert } from '../alerts/stored-alert.ts';
import { toApiAlerts } from '../alerts/to-alert-response.ts';
import { redactOutsideAlert } from '../alerts/warned-alert.ts';
import { toIsoTimestamp, toIsoTimestampOrNull } from '../alerts/wire.ts';
import { worstPeakOf } from '../excursions/excursion.ts';
import type { FoundIncident } from './find-incidents.ts';

/** Loads the whole alerts of a few incidents, by their ids. */
export async function loadAlertsOf(
  database: Pool,
  actor: Actor,
  incidents: readonly FoundIncident[],
): Promise<ReadonlyMap<string, Alert>> {
  if (incidents.length === 0) return new Map();
  const ids = incidents.flatMap(({ alerts }) => alerts);
  const { rows } = await database.query<StoredAlert>(`${SELECT_ALERT_SQL} WHERE a.id = ANY($2)`, [actor.zones, ids]);
  const alerts = await toApiAlerts(database, actor, rows.map(redactOutsideAlert));
  return new Map(alerts.map((alert) => [alert.id, alert]));
}

/** @param loaded the result of `loadAlertsOf`; an incident whose alerts it has gets their values and times */
export function toApiIncident(incident: FoundIncident, loaded: ReadonlyMap<string, Alert>): TimelineIncident {
  const { id, headline, state, severity, status, concern, outage, crossings } = incident;
  return {
    id,
    headline,
    state,
    severity,
    status,
    concern,
    ...(outage && { outage: withFewDevices(outage) }),
    ...(crossings !== undefined && { crossings }),
    started_at: toIsoTimestamp(incident.startedMs),
    ended_at: toIsoTimestampOrNull(incident.endedMs),
    ...(incident.endReason !== null && { end_reason: incident.endReason }),
    ...(incident.isUnacknowledged && { unacknowledged: true }),
    ...(incident.isEscalated && { escalated: true }),
    ...detailsOf(incident.alerts.flatMap((alert) => loaded.get(alert) ?? [])),
    // Between crossings, the newest alert has ended.
    ...(state === 'active' && { ended_at: null }),
  };
}

export function toBriefIncident(incident: FoundIncident): BriefIncident {
  const { startedMs, endedMs, severity, status, isUnacknowledged } = incident;
  return [Math.floor(startedMs), endedMs === null ? null : Math.floor(endedMs), severity, status, isUnacknowledged];
}

function detailsOf(alerts: readonly Alert[]): Partial<TimelineIncident> {
  const newest = alerts.at(-1);
  if (newest === undefined) return {};
  const { excursion, formula, device, near, shaking } = newest;
  const endedAt = periodOf(newest)?.ended_at;
  return {
    started_at: toIsoTimestamp(Math.min(...alerts.map((alert) => Date.parse(alertStartedAt(alert))))),
    ...(typeof endedAt === 'string' && { ended_at: endedAt }),
    ...(excursion && { excursion: { ...excursion, peak: peakOf(excursion, alerts) } }),
    ...(formula && { formula }),
    ...(device === null && near !== null && { near: near.name }),
    ...(typeof shaking?.magnitude === 'number' && { magnitude: shaking.magnitude }),
  };
}

/** An earlier alert of the incident may have seen a worse value than the newest. */
function peakOf({ measure, unit, condition }: Excursion, alerts: readonly Alert[]): Excursion['peak'] {
  const peaks = alerts.map(({ excursion: each }) =>
    each?.measure === measure && each.unit === unit && each.condition === condition ? each.peak : null,
  );
  return worstPeakOf(condition, peaks);
}
