import type { Pool } from 'pg';
import type { AlertDetails, Waveform, Waveforms, StationEvidence } from '../../../contracts/api/alerts.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import type { Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { precedesOrigin } from './quorum-summary.ts';
import { loadVisibleDevices } from './visible-devices.ts';
import { findStoredAlert, alertNotFound, type StoredAlert } from './stored-alert.ts';
import { waitUntilAlertsPersisted } from './wait-for-stored-alerts.ts';
import { toIsoTimestamp, toPoint } from './wire.ts';

interface StationRow {
  readonly device: string;
  readonly lat: number | null;
  readonly lon: number | null;
  readonly distance_m: number | null;
  readonly no_vote: StationEvidence['no_vote'];
}

/** Earlier releases saved every nearby device, such as a fridge, as an offline station. $4 is the triggers' metrics. */
const IS_OTHER_KIND_OF_DEVICE = `(no_vote->>'reason' = 'silent' AND (
  SELECT bool_or(m.name = ANY($4) OR m.unit IS NOT DISTINCT FROM 'm/s2') FROM metrics m WHERE m.device_id = w.device_id) IS false) IS true`;

/** The current epicentre, or NULL. The stored position and distances are from an earlier estimate. */
const EPICENTRE = 'ST_SetSRID(ST_MakePoint($5::float8, $6::float8), 4326)::geography';

/**
 * Loads the stations around a quorum alert: triggered ones immediately, the others once the worker has stored them.
 * Visible stations come first, nearest first, then the redacted ones.
 */
export async function loadStationEvidence(
  database: Pool,
  actor: Actor,
  alert: StoredAlert,
): Promise<StationEvidence[]> {
  if (alert.rule_kind !== 'quorum') return [];
  const { readings, unit, origin } = alert.evidence;
  const isEarly = (vote: (typeof readings)[number]): boolean => precedesOrigin(alert.evidence, vote.time_us);
  const ordered = readings.toSorted((a, b) => Number(isEarly(a)) - Number(isEarly(b)) || a.time_us - b.time_us);
  const votes = new Map(ordered.map((vote, index) => [vote.device, { vote, index }]));
  const { rows: stations } = await database.query<StationRow>(
    `SELECT device, ST_Y(position::geometry) AS lat, ST_X(position::geometry) AS lon, distance_m, no_vote
     FROM (
       SELECT device_id AS device, position, coalesce(ST_Distance(position, ${EPICENTRE}), distance_m) AS distance_m, no_vote
       FROM alert_witnesses w
       WHERE alert_id = $1 AND (device_id = ANY($2) OR NOT (${IS_OTHER_KIND_OF_DEVICE}))
       UNION ALL
       SELECT d.id, d.position, ST_Distance(d.position, coalesce(${EPICENTRE}, a.position)), NULL
       FROM devices d JOIN alerts a ON a.id = $1
       WHERE d.id = ANY($2) AND NOT EXISTS (SELECT FROM alert_witnesses WHERE alert_id = $1 AND device_id = d.id)
     ) there ORDER BY CASE WHEN NOT $3 THEN distance_m END, device`,
    [
      alert.id,
      [...votes.keys()],
      alert.is_coarse,
      readings.map(({ metric }) => metric),
      origin?.lon ?? null,
      origin?.lat ?? null,
    ],
  );
  const visible = await loadVisibleDevices(
    database,
    actor,
    stations.map(({ device }) => device),
  );
  const described = stations.map(({ device: id, lat, lon, distance_m, no_vote }): StationEvidence => {
    const device = visible.get(id);
    const voted = votes.get(id);
    return {
      id: device?.id ?? null,
      name: device?.name ?? null,
      position: device === undefined || lat === null || lon === null ? null : toPoint({ lat, lon }),
      // Three exact distances would locate the device.
      distance_m: alert.is_coarse ? null : distance_m,
      vote:
        voted === undefined
          ? null
          : {
              order: voted.index + 1,
              at: toIsoTimestamp(voted.vote.time_us / 1000),
              peak: voted.vote.value,
              unit: unit ?? device?.units[voted.vote.metric] ?? null,
              ...(isEarly(voted.vote) && { before_origin: true as const }),
            },
      no_vote: voted === undefined ? no_vote : null,
    };
  });
  const foreign = described.filter(({ id }) => id === null).map((station) => redact(station, alert));
  return [...described.filter(({ id }) => id !== null), ...foreign.sort(byVoteThenReason)];
}

/**
 * The allow-list for a device in another zone. A distance, trigger time or peak each put it on a circle around the epicentre, and
 * three alerts would locate it. The schema requires `at` and `peak`, so they get placeholders that do not depend on the device.
 */
function redact({ vote, no_vote: noVote }: StationEvidence, alert: StoredAlert): StationEvidence {
  return {
    id: null,
    name: null,
    position: null,
    distance_m: null,
    vote: vote && { order: vote.order, at: toIsoTimestamp(alert.began_ms), peak: 0, unit: null },
    no_vote: noVote && { reason: noVote.reason, since: null, behind_ms: null },
  };
}

/** Sorts by redacted fields only: an order by distance or id would leak them. */
function byVoteThenReason(a: StationEvidence, b: StationEvidence): number {
  const rank = ({ vote }: StationEvidence): number => vote?.order ?? Number.MAX_SAFE_INTEGER;
  return rank(a) - rank(b) || (a.no_vote?.reason ?? '').localeCompare(b.no_vote?.reason ?? '');
}

/**
 * Returns the delay caused by offline stations. Null unless the actor can see those and all triggered stations, whose
 * trigger times it reveals.
 */
export async function loadDelayFromOfflineStations(
  database: Pool,
  actor: Actor,
  { delay, evidence }: StoredAlert,
): Promise<AlertDetails['delay']> {
  if (delay === null) return null;
  const voters = evidence.readings.map(({ device }) => device);
  const visible = await loadVisibleDevices(database, actor, [...delay.devices, ...voters]);
  if (actor.zones !== null && !voters.every((id) => visible.has(id))) return null;
  const devices = delay.devices.flatMap((id) => visible.get(id) ?? []).map(({ id, name }) => ({ id, name }));
  return devices.length === delay.devices.length ? { devices, s: delay.s } : null;
}

export async function loadWaveforms(stores: Stores, actor: Actor, id: string): Promise<Outcome<Waveforms>> {
  await waitUntilAlertsPersisted(stores);
  const { database } = stores;
  const alert = await findStoredAlert(database, actor, id);
  if (alert === undefined) return alertNotFound(id);
  const { rows } = await database.query<{ readonly device: string; readonly waveform: Omit<Waveform, 'device'> }>(
    `SELECT device_id AS device, waveform FROM alert_witnesses WHERE alert_id = $1 AND waveform IS NOT NULL
     ORDER BY CASE WHEN NOT $2 THEN distance_m END, device_id`,
    [id, alert.is_coarse],
  );
  const visible = await loadVisibleDevices(
    database,
    actor,
    rows.map(({ device }) => device),
  );
  return successResult({
    complete: alert.copied === 'kept' || alert.copied === null,
    items: rows.filter(({ device }) => visible.has(device)).map(({ device, waveform }) => ({ device, ...waveform })),
  });
}
