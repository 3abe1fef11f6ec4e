import { setImmediate as letOthers } from 'node:timers/promises';
import { TIMELY_DETECTION_S, type CoverageReport } from '../../../contracts/api/coverage.ts';
import { CoverageMap, type CoverageCell } from '../../../core/detection/quorum/coverage-map.ts';
import type { EligibleStation } from '../../../core/detection/quorum/detection-time.ts';
import type { QuorumRule } from '../../../core/detection/rules/rule.ts';
import { isEarthquakeRule } from '../../../core/alerts/earthquake.ts';
import type { Place } from '../../../core/places/place.ts';
import { warningBands } from '../../../core/places/warning-times.ts';
import type { Actor } from '../../actor.ts';
import type { DeviceStores } from '../devices/presence.ts';
import { listNamedPlaces } from '../../alerting/places/list-places.ts';
import { TtlCache } from '../../ttl-cache.ts';
import type { ActiveRuleCache } from '../../alerting/rules/active-rules.ts';
import { gridAroundStations, loadCoverageGrid, type CellGrid } from './load-cells.ts';
import { loadCoverageStations, type CoverageStation } from './load-stations.ts';

export interface CoverageStores extends DeviceStores {
  readonly rules: ActiveRuleCache;
}

const CACHE_TTL_MS = 30_000;
const MAX_REPAIRS = 10;
/** Maximum number of candidate locations evaluated for a new device. */
const MAX_CANDIDATE_LOCATIONS = 60;

/** Computes where the online devices would detect an event late or never under the active quorum rule. */
export class CoverageService {
  readonly #stores: CoverageStores;
  readonly #cache = new TtlCache<CoverageReport>(CACHE_TTL_MS);

  constructor(stores: CoverageStores) {
    this.#stores = stores;
  }

  async find(actor: Pick<Actor, 'zones'>): Promise<CoverageReport> {
    const places = await listNamedPlaces(this.#stores.database, actor);
    // The places are part of the cache key so that a newly added place appears immediately.
    const key = JSON.stringify([actor.zones, places]);
    return await this.#cache.get(key, async () => await computeCoverage(this.#stores, actor, places));
  }
}

async function computeCoverage(
  stores: CoverageStores,
  { zones }: Pick<Actor, 'zones'>,
  places: readonly Place[],
): Promise<CoverageReport> {
  const quorums = await stores.rules.quorums();
  // Prefer a live rule: an exercise rule warns nobody and is only a fallback.
  const found = quorums.find(({ quorum }) => quorum.status === 'Actual') ?? quorums[0];
  if (found === undefined) return EMPTY_COVERAGE;
  const { quorum: rule, metrics } = found;
  const voters = await loadCoverageStations(stores, metrics, zones);
  const healthy = voters.filter(({ state }) => state === 'online');
  const grid = await loadCoverageGrid(stores, zones, rule.within_m);
  await letOthers();
  const map = new CoverageMap(rule, grid.cells, healthy, TIMELY_DETECTION_S);
  await letOthers();
  // Coverage outside a zone-limited caller's zones would show where other zones have stations.
  const reach =
    zones === null
      ? gridAroundStations(
          healthy.map(({ position }) => position),
          rule.within_m,
        )
      : grid;
  const reachMap = reach === grid ? map : new CoverageMap(rule, reach.cells, healthy, TIMELY_DETECTION_S);
  const { soon, late } = reachMap.areas;
  const placesMap = new CoverageMap(
    rule,
    places.map(({ position }) => ({ position, km2: 0 })),
    healthy,
    TIMELY_DETECTION_S,
  );
  return {
    rule: { id: rule.id, headline: rule.headline, k: rule.k, within_m: rule.within_m },
    online: healthy.length,
    soon_s: TIMELY_DETECTION_S,
    in_zones: grid.inZones === true,
    area_km2: map.areas,
    ...describeCells(grid, map),
    coverage: { area_km2: { soon, late }, ...describeCells(reach, reachMap) },
    places: describeWarnings(rule, places, [...reachMap.sources, ...placesMap.sources]),
    repairs: await findRepairs(map, voters),
    new_device: await suggestDeviceLocation(map, grid.cells, rule),
  };
}

function describeCells({ size }: CellGrid, map: CoverageMap): Pick<CoverageReport, 'cell' | 'cells'> {
  const cells = map.sources.map(({ position: { lat, lon }, detectedS }) => {
    return { lon, lat, s: detectedS === Infinity ? null : Math.round(detectedS * 10) / 10 };
  });
  return { cell: [...size], cells };
}

function describeWarnings(
  rule: QuorumRule,
  places: readonly Place[],
  sources: CoverageMap['sources'],
): CoverageReport['places'] {
  if (rule.wave === undefined || !isEarthquakeRule(rule)) return null;
  const wave = { slowMS: rule.wave.slow_m_s, depthM: rule.wave.depths_m[0] ?? 0 };
  return places.map(({ id, name, position }) => {
    return { id, name, position: pointOf(position), warning: warningBands(position, sources, wave) };
  });
}

const EMPTY_COVERAGE: CoverageReport = {
  ...{
    rule: null,
    online: 0,
    soon_s: TIMELY_DETECTION_S,
    area_km2: { soon: 0, late: 0, never: 0 },
    cell: [0, 0],
    cells: [],
  },
  ...{ repairs: [], new_device: null, in_zones: false, places: null },
  coverage: { area_km2: { soon: 0, late: 0 }, cell: [0, 0], cells: [] },
};

const gainScore = ({ soon, noticed }: { readonly soon: number; readonly noticed: number }): number =>
  soon + 2 * noticed;
const pointOf = ({ lat, lon }: { readonly lat: number; readonly lon: number }) => {
  return { type: 'Point' as const, coordinates: [lon, lat] as [number, number] };
};

async function findRepairs(map: CoverageMap, voters: readonly CoverageStation[]): Promise<CoverageReport['repairs']> {
  const repairs: CoverageReport['repairs'] = [];
  for (const voter of voters) {
    // Do not reveal devices outside the caller's zones.
    if (voter.state === 'online' || !voter.isVisible) continue;
    await letOthers();
    const gain = map.gainOf(voter);
    if (gainScore(gain) === 0) continue;
    const { device: id, name, state, position } = voter;
    repairs.push({ id, name: name ?? id, state, position: pointOf(position), gain_km2: gain });
  }
  return repairs.sort((a, b) => gainScore(b.gain_km2) - gainScore(a.gain_km2)).slice(0, MAX_REPAIRS);
}

async function suggestDeviceLocation(
  map: CoverageMap,
  cells: readonly CoverageCell[],
  rule: QuorumRule,
): Promise<CoverageReport['new_device']> {
  let best: CoverageReport['new_device'] = null;
  const stride = Math.max(1, Math.ceil(cells.length / MAX_CANDIDATE_LOCATIONS));
  for (let index = Math.floor(stride / 2); index < cells.length; index += stride) {
    const position = cells[index]?.position;
    if (position === undefined) continue;
    await letOthers();
    const voter: EligibleStation = { device: `new-${rule.id}`, site: null, owner: null, position };
    const gain = map.gainOf(voter);
    if (gainScore(gain) > (best === null ? 0 : gainScore(best.gain_km2)))
      best = { position: pointOf(position), gain_km2: gain };
  }
  return best;
}
