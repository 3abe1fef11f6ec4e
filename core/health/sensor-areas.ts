/** Where earthquakes would be detected now, on a grid that is too coarse to locate a station. */
import type { EligibleStation } from '../detection/quorum/detection-time.ts';
import type { DevicePresence } from '../detection/quorum/presence.ts';
import { IndependentVoteCounter } from '../detection/quorum/trigger.ts';
import type { QuorumRule } from '../detection/rules/rule.ts';
import { coarsenToArea } from '../geo/coarsen.ts';
import type { Position } from '../geo/position.ts';
import { SpatialIndex } from '../geo/spatial-index.ts';
import { SLOW_STATION_INTERVAL_US } from '../seismology/feed-delay.ts';
import { memoise } from './memoise.ts';

/** Leaves caches and polling 5 of the 20 s within which a resident learns of a loss. */
const SILENCE_MS = 15_000;
/** How late a message may be. */
const SLACK_MS = 5000;
const FEED_SLACK_MS = 2000;
/** A P wave needs 23 s for this, so a quorum that reaches further is too late for the area's own earthquakes. */
const NEARBY_M = 150_000;
/** Stations that stand side by side can lie in areas whose centres are this far apart. */
const ADJACENT_M = 80_000;

interface Pace {
  /** The device's usual interval. Unlike the average in its presence, an outage does not raise it. */
  readonly intervalS?: number | undefined;
  /** A public station's delay, as its gateway has measured it. */
  readonly delayS?: number | undefined;
}

/** When a station counts as lost unless it sends again, in Unix milliseconds. */
export function decideLostAtMs(
  presence: Pick<DevicePresence, 'atUs' | 'untilUs' | 'periodUs'>,
  { intervalS = Infinity, delayS }: Pace,
): number {
  const heardMs = presence.atUs / 1000;
  const intervalMs = Math.min((presence.periodUs ?? 0) / 1000, intervalS * 1000);
  const lostAtMs = heardMs + Math.max(SILENCE_MS, intervalMs + SLACK_MS);
  if (delayS === undefined) return lostAtMs;
  // The delay is the mean age of a record's samples, so the first one is at most twice as old.
  const nextRecordMs = presence.untilUs / 1000 + 2 * delayS * 1000 + FEED_SLACK_MS;
  return Math.max(lostAtMs, Math.min(nextRecordMs, heardMs + SLOW_STATION_INTERVAL_US / 1000 + SLACK_MS));
}

export interface WatchedStation extends EligibleStation {
  /** 0 for a station that cannot vote. */
  readonly lostAtMs: number;
}

export interface WatchedNetwork {
  readonly rule: Pick<QuorumRule, 'k' | 'within_m'>;
  readonly stations: readonly WatchedStation[];
}

type AreaState = 'working' | 'sparse' | 'offline';

export interface SensorAreas {
  readonly areas: (Position & { readonly state: AreaState; readonly stations: number })[];
  /** Silence changes the state of no area before this time. Infinite if all are offline. */
  readonly holdsUntilMs: number;
}

interface Outlook {
  readonly centre: Position;
  readonly live: Set<string>;
  workingUntilMs: number;
  sparseUntilMs: number;
}

/** Leaves out areas that would have no quorum even if every station worked. */
export function assessSensorAreas(networks: readonly WatchedNetwork[], nowMs: number): SensorAreas {
  const outlooks = new Map<string, Outlook>();
  for (const { rule, stations } of networks) {
    const cells = groupByArea(stations).map((cell) => ({ ...cell, voters: longestLasting(cell.stations, rule.k) }));
    const index = new SpatialIndex(
      cells.map(({ centre, voters }) => [centre, voters] as const),
      NEARBY_M,
    );
    const reachM = Math.max(rule.within_m, ADJACENT_M);
    for (const { key, centre, stations: own, voters } of cells) {
      const quorumUntilMs = (radiusM: number): number | undefined =>
        longestLasting([...index.within(centre, radiusM)].flat(), rule.k)[rule.k - 1]?.lostAtMs;
      const nearbyMs = quorumUntilMs(Math.min(reachM, NEARBY_M)) ?? 0;
      const anyMs = nearbyMs > nowMs ? nearbyMs : quorumUntilMs(reachM);
      if (anyMs === undefined) continue;
      const ownMs = voters[0]?.lostAtMs ?? 0;
      const outlook = memoise(outlooks, key, () => createOutlook(centre));
      outlook.workingUntilMs = Math.max(outlook.workingUntilMs, Math.min(ownMs, nearbyMs));
      outlook.sparseUntilMs = Math.max(outlook.sparseUntilMs, Math.min(ownMs, anyMs));
      for (const { device, lostAtMs } of own) if (lostAtMs > nowMs) outlook.live.add(device);
    }
  }
  const areas: SensorAreas['areas'] = [];
  let holdsUntilMs = Infinity;
  for (const outlook of outlooks.values()) {
    const { state, untilMs } = stateAt(outlook, nowMs);
    areas.push({ ...outlook.centre, state, stations: outlook.live.size });
    holdsUntilMs = Math.min(holdsUntilMs, untilMs);
  }
  // The same order in every process gives the same ETag.
  return { areas: areas.sort((a, b) => a.lat - b.lat || a.lon - b.lon), holdsUntilMs };
}

const createOutlook = (centre: Position): Outlook => ({ centre, live: new Set(), workingUntilMs: 0, sparseUntilMs: 0 });

function stateAt({ workingUntilMs, sparseUntilMs }: Outlook, nowMs: number) {
  if (workingUntilMs > nowMs) return { state: 'working', untilMs: workingUntilMs } as const;
  if (sparseUntilMs > nowMs) return { state: 'sparse', untilMs: sparseUntilMs } as const;
  return { state: 'offline', untilMs: Infinity } as const;
}

function groupByArea(stations: readonly WatchedStation[]) {
  const cells = new Map<string, { key: string; centre: Position; stations: WatchedStation[] }>();
  for (const station of stations) {
    const centre = coarsenToArea(station.position);
    const key = `${centre.lat} ${centre.lon}`;
    memoise(cells, key, () => ({ key, centre, stations: new Array<WatchedStation>() })).stations.push(station);
  }
  return [...cells.values()];
}

/** Up to `count` independent stations, those first that would be lost last. */
function longestLasting(stations: readonly WatchedStation[], count: number): WatchedStation[] {
  const votes = new IndependentVoteCounter();
  const voters: WatchedStation[] = [];
  for (const station of [...stations].sort((a, b) => b.lostAtMs - a.lostAtMs)) {
    if (votes.add(station)) voters.push(station);
    if (voters.length === count) break;
  }
  return voters;
}
