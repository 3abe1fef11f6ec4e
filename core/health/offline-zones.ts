import { detectionTimeS } from '../detection/quorum/detection-time.ts';
import type { QuorumRule } from '../detection/rules/rule.ts';
import { distanceM, type Position } from '../geo/position.ts';
import type { DeviceStates } from './device-states.ts';
import type { Finding, FleetDevice } from './finding.ts';
import { findOfflineCauses } from './gateway-devices.ts';
import { memoise } from './memoise.ts';
import { centroidOf, type QuorumStation } from './quorum-rule.ts';

const MAX_ZONES = 20;
const MAX_NAMED = 5;
/** Nearest stations to try first, per required vote. They usually determine the detection time. */
const NEAREST_PER_VOTE = 4;
const MAX_CACHED_PLACES = 100;

export interface OfflineZonesInput {
  readonly devices: readonly FleetDevice[];
  /** The zones to report; null for all zones and for devices outside any zone. */
  readonly zones: readonly string[] | null;
  readonly hasZones: boolean;
  readonly nameOfZone: (zone: string) => string;
  readonly quorums: readonly { readonly rule: QuorumRule; readonly stations: readonly QuorumStation[] }[];
  readonly states: DeviceStates;
}

/** Zones with offline devices, and how much later an earthquake there would be detected. Most affected first. */
export function findZonesWithOfflineDevices({
  devices,
  zones,
  hasZones,
  nameOfZone,
  quorums,
  states,
}: OfflineZonesInput): readonly Finding[] {
  const groups = new Map<string | null, { total: number; offline: FleetDevice[] }>();
  for (const device of devices) {
    const isExpected = !states.isInMaintenance(device.id) && !awaitsFirstReading(device, states);
    const isOffline = isExpected && states.connection(device.id) === 'offline';
    for (const zone of device.zones.length === 0 ? [null] : device.zones) {
      const group = memoise(groups, zone, () => ({ total: 0, offline: [] }));
      group.total += 1;
      if (isOffline) group.offline.push(device);
    }
  }
  const stationIds = new Set(quorums.flatMap(({ stations }) => stations.map(({ device }) => device)));
  return [...groups]
    .filter(([zone, { offline }]) => offline.length > 0 && (zones === null || zones.includes(zone ?? '')))
    .sort(([, a], [, b]) => b.offline.length - a.offline.length)
    .slice(0, MAX_ZONES)
    .map(([zone, { total, offline }]) => {
      // A silent fridge does not delay the detection of an earthquake.
      const placed = offline.flatMap(({ id, position }) =>
        position !== null && stationIds.has(id) ? [{ position }] : [],
      );
      const times = placed.length === 0 ? undefined : detectionTimes(centroidOf(placed), quorums, states);
      const sinceMs = offline.reduce((least, { id }) => Math.min(least, states.lastSeenMs(id) ?? Infinity), Infinity);
      const facts = {
        zone: zone === null ? null : { id: zone, name: nameOfZone(zone) },
        hasZones,
        devices: offline.slice(0, MAX_NAMED).map(({ id, name = id }) => ({ id, name })),
        offline: offline.length,
        total,
        delayS: times !== undefined && times.nowS < Infinity ? Math.max(0, times.nowS - times.withAllS) : null,
        isUndetected: times?.nowS === Infinity,
        ...findOfflineCauses(offline, states),
      };
      // Coverage is lost only where it existed with all stations online.
      const isCoverageLost = facts.isUndetected && times?.withAllS !== Infinity;
      const actual = new Set(offline.filter(({ status }) => status === 'Actual').map(({ id }) => id));
      return {
        code: 'zone-offline' as const,
        level:
          isCoverageLost && quorums.some(({ stations }) => stations.some(({ device }) => actual.has(device)))
            ? ('problem' as const)
            : ('warning' as const),
        subject: zone === null ? undefined : { type: 'zone' as const, id: zone },
        sinceMs: sinceMs === Infinity ? undefined : sinceMs,
        ...(offline.every(({ status }) => status === 'Exercise') && { isExercise: true }),
        facts,
      };
    })
    .sort((a, b) => weightOf(b.facts) - weightOf(a.facts));
}

/** A device whose messages are rejected or discarded has connected, and its silence is a fault. */
function awaitsFirstReading({ id, metrics }: FleetDevice, states: DeviceStates): boolean {
  if (metrics.size > 0 || states.lastSeenMs(id) !== undefined) return false;
  const { refusal, discardReason } = states.adopted?.get(id) ?? {};
  return (refusal ?? discardReason ?? states.rejected?.get(id)?.[0]) === undefined;
}

const weightOf = (facts: { isUndetected: boolean; delayS: number | null; offline: number; total: number }): number =>
  facts.isUndetected ? Number.MAX_SAFE_INTEGER : (facts.delayS ?? 0) + facts.offline / facts.total;

/** Seconds until the first quorum is reached, with all stations and with only those online; Infinity if never. */
function detectionTimes(
  place: Position,
  quorums: OfflineZonesInput['quorums'],
  states: DeviceStates,
): { readonly withAllS: number; readonly nowS: number } {
  let [withAllS, nowS] = [Infinity, Infinity];
  for (const { rule, stations } of quorums) {
    const all = nearestFirst(stations, place, rule.within_m).filter(({ device }) => !states.isInMaintenance(device));
    const timeOf = (some: readonly QuorumStation[]): number =>
      detectionTimeS(rule, place, some.slice(0, NEAREST_PER_VOTE * rule.k)) ??
      detectionTimeS(rule, place, some) ??
      Infinity;
    withAllS = Math.min(withAllS, timeOf(all));
    nowS = Math.min(nowS, timeOf(all.filter(({ device }) => states.connection(device) !== 'offline')));
  }
  return { withAllS, nowS };
}

/** Cache of nearby stations, by network and place: the same devices are usually offline in consecutive checks. */
const neighbourhoods = new WeakMap<readonly QuorumStation[], Map<string, readonly QuorumStation[]>>();

function nearestFirst(stations: readonly QuorumStation[], place: Position, radiusM: number): readonly QuorumStation[] {
  const known = memoise(neighbourhoods, stations, () => new Map());
  if (known.size >= MAX_CACHED_PLACES) known.clear();
  const degrees = radiusM / 110_000;
  return memoise(known, `${place.lat}|${place.lon}`, () =>
    stations
      .filter(({ position }) => Math.abs(position.lat - place.lat) <= degrees)
      .map((station) => ({ station, awayM: distanceM(place, station.position) }))
      .filter(({ awayM }) => awayM <= radiusM)
      .sort((a, b) => a.awayM - b.awayM)
      .map(({ station }) => station),
  );
}
