import * as fc from 'fast-check';
import {
  alertFiltersSchema,
  restrictFiltersToZones,
  type AlertFilters,
  type FilterableAlert,
} from '../../core/alerts/alert-filter.ts';
import { capStatusSchema, severitySchema } from '../../core/alerts/alert.ts';

const ZONES = ['a', 'b', 'c', 'd'];
const KINDS = ['threshold', 'rate', 'quorum', 'absence'] as const;

/** Coarse enough that many are equal, and with the places that are special. */
const lat = fc.oneof(
  fc.constantFrom(-90, 90, 0),
  fc.integer({ min: -900, max: 900 }).map((value) => value / 10),
);
const lon = fc.oneof(
  fc.constantFrom(-180, 180, 0),
  fc.integer({ min: -1800, max: 1800 }).map((value) => value / 10),
);
const some = <T>(values: readonly T[]) => fc.subarray([...values], { minLength: 1 });

const area = fc.oneof(
  fc.constant({}),
  fc.tuple(lon, lat, lon, lat).map(([west, one, east, other]) => ({
    bbox: [west, Math.min(one, other), east, Math.max(one, other)],
  })),
  fc
    .record({
      lat,
      lon,
      radius_m: fc.oneof(fc.integer({ min: 1, max: 500_000 }), fc.integer({ min: 1, max: 20_100_000 })),
    })
    .map((near) => ({ near })),
);

const filter = fc
  .tuple(
    area,
    fc.record(
      {
        zones: some(ZONES),
        min_severity: fc.constantFrom(...severitySchema.options),
        min_intensity: fc.integer({ min: 3, max: 7 }),
        kinds: some(KINDS),
        status: some(capStatusSchema.options),
      },
      { requiredKeys: [] },
    ),
  )
  .map(([place, others]) => ({ ...place, ...others }))
  .filter(({ min_intensity: intensity, kinds }) => intensity === undefined || kinds?.includes('quorum') !== false);

export const filterSets: fc.Arbitrary<AlertFilters> = fc
  .array(filter, { minLength: 1, maxLength: 3 })
  .map((filters) => alertFiltersSchema.parse(filters));

/** Of somebody who may hear of these alone; undefined for everything. */
export const ownZones = fc.option(
  fc.subarray(ZONES).map((zones) => new Set(zones)),
  { nil: undefined },
);

/** As they are once it is known who asks. */
export const limitedSets: fc.Arbitrary<AlertFilters> = fc
  .tuple(filterSets, ownZones)
  .map(([filters, zones]) => restrictFiltersToZones(filters, zones));

export const alerts: fc.Arbitrary<FilterableAlert> = fc.record({
  severity: fc.constantFrom(...severitySchema.options),
  status: fc.constantFrom(...capStatusSchema.options),
  rule_kind: fc.constantFrom(...KINDS),
  position: fc.option(fc.record({ lat, lon }), { freq: 8 }),
  zones: fc.subarray(ZONES),
});

/** With a warned area of up to a continent, so that it often reaches a filter. */
export const earthquakes: fc.Arbitrary<FilterableAlert> = fc
  .tuple(alerts, fc.record({ lat, lon }), fc.integer({ min: 1, max: 5_000_000 }), fc.subarray(ZONES))
  .map(([alert, centre, radiusM, zones]) => {
    const rings = [
      { intensity: 7, radius_m: 0 },
      { intensity: 2, radius_m: radiusM },
    ];
    const warnedZones = zones.map((zone, index) => ({ zone, intensity: 3 + index }));
    const shaking = { sites: [], warned: [{ ...centre, rings }], s_wave_m_s: 3700, warned_zones: warnedZones };
    return { ...alert, rule_kind: 'quorum', shaking };
  });
