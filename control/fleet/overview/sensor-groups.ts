import {
  STATUS_HOURS,
  type SensorCounts,
  type SensorGroups,
  type SensorGroupsQuery,
} from '../../../contracts/api/overview.ts';
import { groupNamesOf } from '../../../core/telemetry/sensor-groups.ts';
import type { Actor } from '../../actor.ts';
import { alertVisibleSql } from '../../alerting/alerts/stored-alert.ts';
import type { FleetPresence } from '../devices/presence.ts';
import { byName, type RosterDevice } from './fleet-roster.ts';
import type { OverviewStores } from './load-overview.ts';
import { selectSensors } from './select-sensors.ts';
import { barStartMs, hourOf, toHours, type StatusSpan } from './status-hours.ts';

const COUNT_ALERTS = `
  SELECT a.subject AS device, count(*)::int AS count FROM alerts a
  WHERE a.state = 'active' AND ${alertVisibleSql('$1')} GROUP BY a.subject`;

/** Summarises the sensors of each site or tag, without reading any value. */
export async function listSensorGroups(
  { database, contacts, roster, spans }: OverviewStores,
  { zones }: Actor,
  query: SensorGroupsQuery,
): Promise<SensorGroups> {
  const fromMs = barStartMs();
  const [devices, fleet, alertSpans, active] = await Promise.all([
    selectSensors(roster, zones, query),
    contacts.read(),
    spans.readAlerts(zones, fromMs),
    database.query<{ device: string; count: number }>(COUNT_ALERTS, [zones]),
  ]);
  const alerts = new Map(active.rows.map(({ device, count }) => [device, count]));
  const spansOf = (members: readonly RosterDevice[]): StatusSpan[] => {
    const sinceMs = members.reduce((earliest, { created_ms: ms }) => Math.min(earliest, ms), Infinity);
    const life = { status: 'ok', first: hourOf(sinceMs, fromMs), last: STATUS_HOURS } as const;
    return [life, ...members.flatMap(({ id }) => alertSpans.get(id) ?? [])];
  };
  const groups = sortIntoGroups(devices, query.group_by);
  return {
    items: groups.slice(query.offset, query.offset + query.limit).map(([name, members]) => ({
      name,
      ...countDevices(members, fleet, alerts),
      hours: toHours(spansOf(members)),
    })),
    total: groups.length,
    all: countDevices(devices, fleet, alerts),
    has_tags: devices.some(({ tags }) => tags.length > 0),
    hours_from: new Date(fromMs).toISOString(),
  };
}

/** Sorted by name, with the devices that belong to no group last. */
function sortIntoGroups(devices: readonly RosterDevice[], by: SensorGroupsQuery['group_by']) {
  const groups = new Map<string | null, RosterDevice[]>();
  for (const device of devices) {
    for (const name of groupNamesOf(device, by)) {
      if (groups.get(name)?.push(device) === undefined) groups.set(name, [device]);
    }
  }
  return [...groups].sort(([a], [b]) => Number(a === null) - Number(b === null) || byName.compare(a ?? '', b ?? ''));
}

function countDevices(
  devices: readonly RosterDevice[],
  fleet: FleetPresence,
  alerts: ReadonlyMap<string, number>,
): SensorCounts {
  const counts = { devices: devices.length, online: 0, offline: 0, maintenance: 0, alerts: 0 };
  for (const device of devices) {
    const state = fleet.stateOf(device);
    counts.alerts += alerts.get(device.id) ?? 0;
    if (device.maintenance !== null) counts.maintenance += 1;
    else if (state === 'online' || state === 'late') counts.online += 1;
    else if (state === 'silent' && device.kind !== 'unreported') counts.offline += 1;
  }
  return counts;
}
