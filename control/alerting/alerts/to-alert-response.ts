import type { Pool } from 'pg';
import type { AlertPeriod } from '../../../contracts/alerts/alert-period.ts';
import type { Alert } from '../../../contracts/api/alerts.ts';
import { concernOfAlert } from '../../../core/alerts/concern.ts';
import type { Place } from '../../../core/places/place.ts';
import { displayUnitOf } from '../../../core/telemetry/value-unit.ts';
import type { Actor } from '../../actor.ts';
import { toApiExcursion } from '../excursions/excursion.ts';
import { toApiFormula } from '../excursions/formula-excursion.ts';
import { withCurrentExcursions } from '../excursions/measure-excursion.ts';
import { toApiNearbyPlace, toApiShaking } from '../places/alert-places.ts';
import { listNamedPlaces } from '../places/list-places.ts';
import { loadOwnZonePlaces } from '../places/own-zones.ts';
import { toApiQuorumSummary, toApiSeismicWave } from './quorum-summary.ts';
import { loadVisibleDevices, type VisibleDevices } from './visible-devices.ts';
import { storedEndReasonOf, type StoredAlert } from './stored-alert.ts';
import { toIsoTimestampOrNull, toIsoTimestamp, toPoint, optionalTokenName } from './wire.ts';

/** Converts stored alerts to their API form, omitting devices that are hidden from the actor. */
export async function toApiAlerts(
  database: Pool,
  actor: Actor,
  alerts: readonly StoredAlert[],
): Promise<readonly Alert[]> {
  const ids = alerts.flatMap(({ subject, evidence }) => [subject, ...evidence.readings.map(({ device }) => device)]);
  const visible = alerts.length === 0 ? new Map() : await loadVisibleDevices(database, actor, ids);
  const named = alerts.some(({ evidence }) => evidence.shaking ?? evidence.origin)
    ? await listNamedPlaces(database, actor)
    : [];
  const ownZonesOf = await loadOwnZonePlaces(database, actor, alerts);
  return (await withCurrentExcursions(database, alerts)).map((alert) =>
    withConcern(toApiAlert(alert, visible, named, ownZonesOf(alert))),
  );
}

/** Not part of `toApiAlert`, from which the notifier derives the bodies of webhooks. */
export const withConcern = (alert: Alert): Alert => Object.assign(alert, { concern: concernOfAlert(alert) });

/**
 * @param named the named places that the reader may see
 * @param ownZones listed with the named places, but never in the title
 */
export function toApiAlert(
  stored: StoredAlert,
  visible: VisibleDevices,
  named: readonly Place[],
  ownZones: readonly Place[] = [],
): Alert {
  const { id, version, state, severity, status, headline, subject, evidence, zones, lat, lon } = stored;
  const { acknowledged_by: by, acknowledged_ms: acknowledgedMs, cause, cause_by: causeBy } = stored;
  const device = stored.rule_kind === 'quorum' ? undefined : visible.get(subject);
  const wave = toApiSeismicWave(stored.rule_id, stored.rule, evidence);
  // The stored position is the first estimate; prefer the latest one.
  const position = wave?.origin ?? (lat === null || lon === null ? null : toPoint({ lat, lon }));
  const excursion = device && toApiExcursion(stored, device.units);
  const series = excursion?.unit ? device?.unitChoices?.find(({ name }) => name === excursion.metric) : undefined;
  if (excursion && series?.unit) excursion.display_unit = displayUnitOf(series) ?? series.unit;
  if (excursion && device.labels) excursion.labels = device.labels;
  const formula = device && toApiFormula(stored, device.switches);
  return {
    // V8 is many times slower to add properties after a leading spread.
    id,
    version,
    state,
    severity,
    status,
    headline,
    ...toApiIncidentFields(stored, excursion ?? formula),
    rule: { id: stored.rule_id, kind: stored.rule_kind, version: evidence.rule_version },
    device: device === undefined ? null : { id: device.id, name: device.name },
    ...(typeof device?.site === 'string' && { site: device.site }),
    position,
    near: position && toApiNearbyPlace(evidence, { lat: position.coordinates[1], lon: position.coordinates[0] }, named),
    zones: [...zones],
    began_at: toIsoTimestamp(stored.began_ms),
    raised_at: toIsoTimestamp(stored.raised_ms),
    updated_at: toIsoTimestamp(stored.updated_ms),
    ended_at: toIsoTimestampOrNull(stored.ended_ms),
    acknowledged:
      by === null
        ? null
        : {
            by,
            ...optionalTokenName(stored.acknowledged_token),
            at: toIsoTimestamp(acknowledgedMs ?? stored.updated_ms),
            until: toIsoTimestampOrNull(stored.until_ms),
          },
    cause:
      cause === null
        ? null
        : {
            text: cause,
            by: causeBy ?? '',
            ...optionalTokenName(stored.cause_token),
            at: toIsoTimestamp(stored.cause_ms ?? 0),
          },
    agreement: toApiQuorumSummary(stored.rule, evidence, (voter) => visible.has(voter)),
    // A formula's inputs are different quantities, so none of them is the largest.
    strongest: stored.rule_kind === 'formula' ? null : findStrongest(evidence, visible),
    ...(excursion && { excursion }),
    ...(formula && { formula }),
    wave,
    ...(stored.past === true && { past: true as const }),
    ...(evidence.continues && { continues: evidence.continues.alert }),
    ...(stored.is_outside === true && { warned_only: true as const }),
    ...toApiShaking(evidence, [...ownZones, ...named]),
  };
}

/** The record of the incident, and the fields of earlier releases that derive from it. */
function toApiIncidentFields(stored: StoredAlert, period: AlertPeriod | undefined): Partial<Alert> {
  const { id, state, incident_id: incident, follows, replaced_by: replacedBy } = stored;
  // For an alert of an earlier release, only its excursion shows that an edit ended it.
  const reason = period?.ended_by_rule_change === true ? 'limits_changed' : storedEndReasonOf(stored);
  const isDeviceCancellation = state === 'cancelled' && stored.rule_kind !== 'quorum';
  const isTakeover = stored.raise_evidence?.replaces !== undefined && stored.raise_evidence.continues === undefined;
  return {
    ...(incident !== undefined && { incident: incident ?? id }),
    ...(typeof follows === 'string' && { follows, ...(isTakeover && { replaces: follows }) }),
    ...(reason !== null && { end_reason: reason }),
    ...(isDeviceCancellation && reason !== null && reason !== 'false_alarm' && { unmonitored: true as const }),
    ...(typeof replacedBy === 'string' && { replaced_by: replacedBy }),
  };
}

function findStrongest(evidence: StoredAlert['evidence'], visible: VisibleDevices): Alert['strongest'] {
  const byStrength = evidence.readings
    .filter(({ device }) => visible.has(device))
    .sort((a, b) => Math.abs(b.value) - Math.abs(a.value));
  const [strongest] = byStrength;
  const device = visible.get(strongest?.device ?? '');
  if (strongest === undefined || device === undefined) return null;
  return {
    device: { id: device.id, name: device.name },
    value: strongest.value,
    unit: evidence.unit ?? device.units[strongest.metric] ?? null,
  };
}
