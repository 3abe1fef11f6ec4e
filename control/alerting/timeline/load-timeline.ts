import type { Pool } from 'pg';
import type { z } from 'zod';
import {
  MAX_LANE_INCIDENTS,
  type Timeline,
  type TimelineLane,
  type timelineQuerySchema,
} from '../../../contracts/api/alert-timeline.ts';
import { byGravity, type Gravity } from '../../../core/alerts/concern.ts';
import { successResult } from '../../../core/result.ts';
import { HOUR_MS } from '../../../core/time/units.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { listMaintenancePeriods } from '../../fleet/devices/maintenance-periods.ts';
import { byName } from '../../fleet/overview/fleet-roster.ts';
import { fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { waitUntilAlertsPersisted } from '../alerts/wait-for-stored-alerts.ts';
import { toIsoTimestamp } from '../alerts/wire.ts';
import { loadAlertsOf, toApiIncident, toBriefIncident } from './describe-incidents.ts';
import { findIncidents, type FoundIncident } from './find-incidents.ts';
import { findOutages } from './find-outages.ts';

/** In a larger fleet, only devices with incidents get a lane. */
const MAX_LISTED_FLEET = 50;
const MAX_DETAILED_INCIDENTS = 40;
/** Of a crowded lane, enough to name the worst that happened there. */
const NAMED_IN_CROWD = 3;
const MAX_MAINTENANCE_PERIODS = 1000;
const MAX_CLOCK_LEAD_MS = HOUR_MS;

type Lane = FoundIncident['lane'];

const keyOf = ({ kind, id, outages }: Lane): string => `${outages ? 'outages' : kind} ${id}`;
const isRuleLane = ({ kind, outages }: Lane): boolean => kind === 'rule' && outages !== true;
const trueFirst = (a: boolean, b: boolean): number => Number(b) - Number(a);

function gravityOf({ severity, concern, isEscalated, startedMs, endedMs }: FoundIncident): Gravity {
  return { severity, concern, escalated: isEscalated, durationMs: (endedMs ?? startedMs) - startedMs };
}

/** Rules come first, so that no storm of device alerts displaces an earthquake. */
const byUrgency = (a: FoundIncident, b: FoundIncident): number =>
  trueFirst(isRuleLane(a.lane), isRuleLane(b.lane)) ||
  trueFirst(a.state === 'active', b.state === 'active') ||
  byGravity(gravityOf(a), gravityOf(b)) ||
  b.startedMs - a.startedMs;

const bySiteAndName = (a: Lane, b: Lane): number =>
  trueFirst(isRuleLane(a), isRuleLane(b)) ||
  trueFirst(a.outages === true, b.outages === true) ||
  trueFirst(a.site !== null, b.site !== null) ||
  byName.compare(a.site ?? '', b.site ?? '') ||
  byName.compare(a.name, b.name) ||
  byName.compare(a.id, b.id);

/** The incidents that overlap a period, in one lane for each device or rule. */
export async function loadTimeline(
  stores: Stores,
  actor: Actor,
  { from, to, zone, status, group, lanes: maxLanes }: z.output<typeof timelineQuerySchema>,
): Promise<Outcome<Timeline>> {
  await waitUntilAlertsPersisted(stores);
  const fromMs = Date.parse(from);
  const toMs = to === undefined ? Date.now() : Date.parse(to);
  if (fromMs >= toMs) return fieldErrorOutcome('from', to === undefined ? 'must be in the past' : 'must be before to');
  const { database } = stores;
  // A device's clock may be ahead, and its alert must not be missing from a timeline that ends now.
  const untilMs = to === undefined ? toMs + MAX_CLOCK_LEAD_MS : toMs;
  const scope = { fromMs, toMs: untilMs, zone, status, isByCause: group === 'cause' };
  const { incidents, isTruncated } = await findIncidents(database, actor, scope);
  if (scope.isByCause) incidents.push(...(await findOutages(stores, actor, scope)));
  const fleet = await loadFleet(database, actor, zone);
  incidents.sort(byUrgency);
  const byLane = Map.groupBy(incidents, ({ lane }) => keyOf(lane));
  const alerted = [...byLane.values()].flatMap(([first]) => first?.lane ?? []);
  const quiet = fleet.listed.filter((lane) => !byLane.has(keyOf(lane)));
  const shown = [...alerted.slice(0, maxLanes), ...quiet].sort(bySiteAndName);
  const period = { from: toIsoTimestamp(fromMs), to: toIsoTimestamp(toMs) };
  const device = shown.filter(({ kind }) => kind === 'device').map(({ id }) => id);
  const maintenance = await listMaintenancePeriods(stores, actor, {
    ...period,
    device,
    limit: MAX_MAINTENANCE_PERIODS,
  });
  if (!maintenance.ok) return maintenance;
  const paused = Map.groupBy(maintenance.value.items, (each) => `device ${each.device}`);
  const lanes = await withIncidents(database, actor, shown, byLane);
  const members = incidents.flatMap(({ outage }) => (outage?.cause === 'telltale' ? [] : (outage?.devices ?? [])));
  const affected = new Set([...alerted.filter(({ kind }) => kind === 'device'), ...members].map(({ id }) => id));
  // A device may have been retired, or have left the zone, since its incident.
  const devices = Math.max(fleet.count, affected.size + quiet.filter(({ id }) => !affected.has(id)).length);
  return successResult({
    ...period,
    totals: { ...countIncidents(incidents), devices, devices_with_incidents: affected.size },
    lanes: lanes.map((lane) => ({
      ...lane,
      maintenance: (paused.get(keyOf(lane)) ?? []).map(({ starts_at, ends_at }) => ({ starts_at, ends_at })),
    })),
    omitted_lanes: Math.max(0, alerted.length - maxLanes),
    truncated: isTruncated,
  });
}

/** @param byLane the incidents of each lane, most urgent first */
async function withIncidents(
  database: Pool,
  actor: Actor,
  lanes: readonly Lane[],
  byLane: ReadonlyMap<string, readonly FoundIncident[]>,
): Promise<Omit<TimelineLane, 'maintenance'>[]> {
  const split = lanes.map((lane) => {
    const all = byLane.get(keyOf(lane)) ?? [];
    const isCrowded = all.length > MAX_LANE_INCIDENTS;
    return { lane, named: isCrowded ? all.slice(0, NAMED_IN_CROWD) : all, crowd: isCrowded ? all : [] };
  });
  const urgent = split.flatMap(({ named }) => named).sort(byUrgency);
  const loaded = await loadAlertsOf(database, actor, urgent.slice(0, MAX_DETAILED_INCIDENTS));
  return split.map(({ lane, named, crowd }) => ({
    ...lane,
    incidents: named
      .map((incident) => toApiIncident(incident, loaded))
      .sort((a, b) => Date.parse(a.started_at) - Date.parse(b.started_at)),
    crowd: crowd.map(toBriefIncident),
  }));
}

async function loadFleet(database: Pool, { zones }: Actor, zone: string | undefined) {
  const { rows } = await database.query<Omit<Lane, 'added_at'> & { readonly created_at: Date; readonly count: number }>(
    `SELECT d.id, coalesce(d.name, d.id) AS name, d.site, d.created_at, count(*) OVER ()::int AS count FROM devices d
     WHERE d.retired_at IS NULL AND ${deviceVisibleSql('$1')} AND ${deviceVisibleSql('$2')} LIMIT ${MAX_LISTED_FLEET}`,
    [zones, zone === undefined ? null : [zone]],
  );
  const count = rows[0]?.count ?? 0;
  const listed = count > MAX_LISTED_FLEET ? [] : rows;
  return {
    count,
    listed: listed.map(({ id, name, site, created_at: addedAt }): Lane => ({
      kind: 'device',
      id,
      name,
      site,
      added_at: addedAt.toISOString(),
    })),
  };
}

function countIncidents(incidents: readonly FoundIncident[]) {
  const durationsMs = incidents
    .filter(({ state, endReason }) => state === 'cleared' && endReason === null)
    .flatMap(({ startedMs, endedMs }) => (endedMs === null ? [] : endedMs - startedMs))
    .sort((a, b) => a - b);
  const middle = (durationsMs.length - 1) / 2;
  const medianMs = ((durationsMs[Math.floor(middle)] ?? 0) + (durationsMs[Math.ceil(middle)] ?? 0)) / 2;
  return {
    incidents: incidents.length,
    active: incidents.filter(({ state }) => state === 'active').length,
    escalated: incidents.filter(({ isEscalated }) => isEscalated).length,
    resolved: durationsMs.length,
    median_resolved_s: durationsMs.length === 0 ? null : Math.round(medianMs / 1000),
  };
}
