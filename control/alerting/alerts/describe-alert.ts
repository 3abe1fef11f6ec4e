import type { Pool } from 'pg';
import type { Alert } from '../../../contracts/api/alerts.ts';
import type { Place } from '../../../core/places/place.ts';
import type { Actor } from '../../actor.ts';
import { describeNear, describeShaking } from '../places/alert-places.ts';
import { listNamedPlaces } from '../places/named-places.ts';
import { describeAgreement, describeWave } from './quorum-facts.ts';
import { loadSeenDevices, type SeenDevices } from './seen-devices.ts';
import type { StoredAlert } from './stored-alert.ts';
import { momentOrNull, toMoment, toPoint } from './wire.ts';

/** As the API tells them, without what the actor may not see of their devices. */
export async function describeAlerts(
  database: Pool,
  actor: Actor,
  alerts: readonly StoredAlert[],
): Promise<readonly Alert[]> {
  const ids = alerts.flatMap(({ subject, evidence }) => [subject, ...evidence.readings.map(({ device }) => device)]);
  const seen = alerts.length === 0 ? new Map() : await loadSeenDevices(database, actor, ids);
  const named = alerts.some(({ evidence }) => evidence.shaking ?? evidence.origin)
    ? await listNamedPlaces(database, actor)
    : [];
  return alerts.map((alert) => describeAlert(alert, seen, named));
}

/** @param named the named places that the reader may see */
export function describeAlert(stored: StoredAlert, seen: SeenDevices, named: readonly Place[]): Alert {
  const { id, version, state, severity, status, headline, subject, evidence, zones, lat, lon } = stored;
  const { acknowledged_by: by, acknowledged_ms: acknowledgedMs, cause, cause_by: causeBy } = stored;
  const device = stored.rule_kind === 'quorum' ? undefined : seen.get(subject);
  const wave = describeWave(stored.rule, evidence);
  // The first estimate is stored; later ones are better.
  const position = wave?.origin ?? (lat === null || lon === null ? null : toPoint({ lat, lon }));
  const peak = stored.peak_evidence && findStrongest(stored.peak_evidence, seen);
  return {
    ...{ id, version, state, severity, status, headline },
    rule: { id: stored.rule_id, kind: stored.rule_kind, version: evidence.rule_version },
    device: device === undefined ? null : { id: device.id, name: device.name },
    position,
    near: position && describeNear(evidence, { lat: position.coordinates[1], lon: position.coordinates[0] }, named),
    zones: [...zones],
    began_at: toMoment(stored.began_ms),
    raised_at: toMoment(stored.raised_ms),
    updated_at: toMoment(stored.updated_ms),
    ended_at: momentOrNull(stored.ended_ms),
    acknowledged:
      by === null
        ? null
        : { by, at: toMoment(acknowledgedMs ?? stored.updated_ms), until: momentOrNull(stored.until_ms) },
    cause: cause === null ? null : { text: cause, by: causeBy ?? '', at: toMoment(stored.cause_ms ?? 0) },
    agreement: describeAgreement(stored.rule, evidence, (voter) => seen.has(voter)),
    strongest: findStrongest(evidence, seen),
    ...(peak && { peak: { value: peak.value, unit: peak.unit } }),
    wave,
    ...(stored.past === true && { past: true as const }),
    ...(stored.is_outside === true && { warned_only: true as const }),
    ...describeShaking(evidence, named),
  };
}

function findStrongest(evidence: StoredAlert['evidence'], seen: SeenDevices): Alert['strongest'] {
  const byStrength = evidence.readings
    .filter(({ device }) => seen.has(device))
    .sort((a, b) => Math.abs(b.value) - Math.abs(a.value));
  const [strongest] = byStrength;
  const device = seen.get(strongest?.device ?? '');
  if (strongest === undefined || device === undefined) return null;
  return {
    device: { id: device.id, name: device.name },
    value: strongest.value,
    unit: evidence.unit ?? device.units[strongest.metric] ?? null,
  };
}
