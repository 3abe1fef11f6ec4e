import { setImmediate as letOthers } from 'node:timers/promises';
import {
  TIMELY_DETECTION_S,
  planBasisSchema,
  type CoverageReport,
  type PlanBasis,
} from '../../../contracts/api/coverage.ts';
import { isEarthquakeRule } from '../../../core/alerts/is-earthquake.ts';
import { CoverageMap, type CoverageGridCell } from '../../../core/detection/quorum/coverage-map.ts';
import type { EligibleStation } from '../../../core/detection/quorum/detection-time.ts';
import { RULE_TEMPLATES } from '../../../core/detection/rules/rule-templates.ts';
import type { QuorumRule } from '../../../core/detection/rules/rule.ts';
import { KM_PER_DEGREE, type Position } from '../../../core/geo/position.ts';
import { gatewayOfOwner } from '../../../core/identity/gateway-owner.ts';
import type { Place } from '../../../core/places/place.ts';
import { findPoorGeometry } from '../../../core/places/station-geometry.ts';
import { warningTimesByDistance } from '../../../core/places/warning-times.ts';
import { SEISMIC_METRICS } from '../../../core/seismic-formats/channel-codes.ts';
import type { Actor } from '../../actor.ts';
import { toPoint } from '../../alerting/alerts/wire.ts';
import { listNamedPlaces } from '../../alerting/places/list-places.ts';
import type { ActiveRuleCache } from '../../alerting/rules/active-rules.ts';
import type { DatabaseStore } from '../../stores.ts';
import { TtlCache } from '../../ttl-cache.ts';
import type { DeviceStores } from '../devices/presence.ts';
import { loadCoverageStations, type CoverageStation } from './load-stations.ts';

interface CellGrid {
  /** Cell width and height in degrees. */
  readonly size: readonly [number, number];
  readonly cells: readonly CoverageGridCell[];
  readonly inZones?: true;
}

interface Extent {
  readonly west: number | null;
  readonly south: number;
  readonly east: number;
  readonly north: number;
}

const GRID_COLUMNS = 40;
const REACH_GRID_COLUMNS = 64;
const RADIANS = Math.PI / 180;

/** Builds the grid of the area to protect: the caller's zones or, if no zones exist, the area around the devices. */
async function loadCoverageGrid(
  { database }: DatabaseStore,
  zones: readonly string[] | null,
  aroundM: number,
): Promise<CellGrid> {
  const zoneExtent = await database.query<Extent>(
    `SELECT ST_XMin(e) AS west, ST_YMin(e) AS south, ST_XMax(e) AS east, ST_YMax(e) AS north
     FROM (SELECT ST_Extent(area) AS e FROM zones WHERE NOT is_site AND ($1::text[] IS NULL OR id = ANY($1))) extent`,
    [zones],
  );
  const [zoned] = zoneExtent.rows;
  if (zoned !== undefined && zoned.west !== null) {
    const grid = divide({ ...zoned, west: zoned.west });
    const { rows } = await database.query<{ index: number }>(
      `SELECT index::int - 1 AS index FROM unnest($1::float8[], $2::float8[]) WITH ORDINALITY AS cell (lon, lat, index)
       WHERE EXISTS (SELECT 1 FROM zones z WHERE ($3::text[] IS NULL OR z.id = ANY($3))
                       AND ST_Covers(z.area, ST_SetSRID(ST_MakePoint(lon, lat), 4326)))`,
      [grid.cells.map(({ position }) => position.lon), grid.cells.map(({ position }) => position.lat), zones],
    );
    return { ...grid, inZones: true, cells: rows.flatMap(({ index }) => grid.cells[index] ?? []) };
  }
  if (zones !== null) return { size: [0, 0], cells: [] };
  const deviceExtent = await database.query<Extent>(
    `SELECT ST_XMin(e) AS west, ST_YMin(e) AS south, ST_XMax(e) AS east, ST_YMax(e) AS north
     FROM (SELECT ST_Extent(position::geometry) AS e FROM devices WHERE retired_at IS NULL) extent`,
  );
  const [all] = deviceExtent.rows;
  if (all === undefined || all.west === null) return { size: [0, 0], cells: [] };
  const padding = aroundM / 2000 / KM_PER_DEGREE;
  return divide({
    west: Math.max(-180, all.west - padding),
    south: Math.max(-85, all.south - padding),
    east: Math.min(180, all.east + padding),
    north: Math.min(85, all.north + padding),
  });
}

/**
 * Builds a grid of the area within the radius of any station, plus a margin so that the coverage edge lies inside the
 * grid.
 */
function gridAroundStations(stations: readonly Position[], withinM: number): CellGrid {
  if (stations.length === 0) return { size: [0, 0], cells: [] };
  const span = (values: readonly number[], padding: number) =>
    [values.reduce((a, b) => Math.min(a, b)) - padding, values.reduce((a, b) => Math.max(a, b)) + padding] as const;
  const reach = withinM / 1000 / KM_PER_DEGREE;
  const [south, north] = span(
    stations.map(({ lat }) => lat),
    reach,
  );
  const widest = Math.cos(Math.min(85, Math.max(-south, north)) * RADIANS);
  const [west, east] = span(
    stations.map(({ lon }) => lon),
    reach / widest,
  );
  const margin = Math.max(east - west, north - south) / REACH_GRID_COLUMNS;
  const extent = {
    west: Math.max(-180, west - margin),
    south: Math.max(-85, south - margin),
    east: Math.min(180, east + margin),
    north: Math.min(85, north + margin),
  };
  return divide(extent, REACH_GRID_COLUMNS);
}

function divide({ west, south, east, north }: Extent & { readonly west: number }, across = GRID_COLUMNS): CellGrid {
  const step = Math.max(east - west, north - south, 0.01) / across;
  const [columns, rows] = [Math.ceil((east - west) / step) || 1, Math.ceil((north - south) / step) || 1];
  const cells = Array.from({ length: columns * rows }, (_, index): CoverageGridCell => {
    const lon = west + ((index % columns) + 0.5) * step;
    const lat = south + (Math.floor(index / columns) + 0.5) * step;
    return { position: { lat, lon }, km2: (step * KM_PER_DEGREE) ** 2 * Math.cos(lat * RADIANS) };
  });
  return { size: [step, step], cells };
}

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

  /** Offline stations count, and so do devices that have sent nothing yet. */
  async findPlanBasis({ zones }: Pick<Actor, 'zones'>): Promise<PlanBasis> {
    const active = (await this.#stores.rules.quorums()).find(
      ({ quorum }) => quorum.status === 'Actual' && isEarthquakeRule(quorum),
    );
    const stations = await loadCoverageStations(this.#stores, active?.metrics ?? SEISMIC_METRICS, zones, true);
    // Parsing drops the other fields.
    return planBasisSchema.parse({
      rule: active?.quorum ?? RULE_TEMPLATES.find(({ id }) => id === 'earthquake')?.rules.at(-1),
      stations: stations
        .filter(({ isVisible, state }) => isVisible && state !== 'disabled')
        .map((each) => ({ ...each, delay_s: each.delayS })),
    });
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
  const healthy = voters.filter(({ state, isFaulty }) => state === 'online' && !isFaulty);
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
    shared_gateways: findSharedGateways(healthy),
    soon_s: TIMELY_DETECTION_S,
    in_zones: grid.inZones === true,
    area_km2: map.areas,
    ...describeCells(grid, map),
    coverage: { area_km2: { soon, late }, ...describeCells(reach, reachMap) },
    places: describeWarnings(rule, places, [...reachMap.sources, ...placesMap.sources]),
    poor_geometry: isEarthquakeRule(rule) ? findPoorGeometry(healthy) : undefined,
    repairs: await findRepairs(map, voters),
    new_device: await suggestDeviceLocation(map, grid.cells, rule),
  };
}

function findSharedGateways(stations: readonly CoverageStation[]): CoverageReport['shared_gateways'] {
  const counts = new Map<string, number>();
  for (const { owner, isVisible } of stations) {
    const gateway = gatewayOfOwner(owner);
    if (gateway !== undefined && isVisible) counts.set(gateway, (counts.get(gateway) ?? 0) + 1);
  }
  return [...counts].flatMap(([id, devices]) => (devices > 1 ? [{ id, devices }] : []));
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
    return { id, name, position: toPoint(position), warning: warningTimesByDistance(position, sources, wave) };
  });
}

const EMPTY_COVERAGE: CoverageReport = {
  rule: null,
  online: 0,
  shared_gateways: [],
  soon_s: TIMELY_DETECTION_S,
  area_km2: { soon: 0, late: 0, never: 0 },
  cell: [0, 0],
  cells: [],
  repairs: [],
  new_device: null,
  in_zones: false,
  places: null,
  coverage: { area_km2: { soon: 0, late: 0 }, cell: [0, 0], cells: [] },
};

const gainScore = ({ soon, noticed }: { readonly soon: number; readonly noticed: number }): number =>
  soon + 2 * noticed;

async function findRepairs(map: CoverageMap, voters: readonly CoverageStation[]): Promise<CoverageReport['repairs']> {
  const repairs: CoverageReport['repairs'] = [];
  for (const voter of voters) {
    // Do not reveal devices outside the caller's zones.
    if ((voter.state === 'online' && !voter.isFaulty) || !voter.isVisible) continue;
    await letOthers();
    const gain = map.gainOf(voter);
    if (gainScore(gain) === 0) continue;
    const { device: id, name, state, position } = voter;
    repairs.push({ id, name: name ?? id, state, position: toPoint(position), gain_km2: gain });
  }
  return repairs.sort((a, b) => gainScore(b.gain_km2) - gainScore(a.gain_km2)).slice(0, MAX_REPAIRS);
}

async function suggestDeviceLocation(
  map: CoverageMap,
  cells: readonly CoverageGridCell[],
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
      best = { position: toPoint(position), gain_km2: gain };
  }
  return best;
}
