import { z } from 'zod';
import { deviceStateSchema } from './devices.ts';
import { pointSchema } from './parts.ts';

/** `GET /v1/blind-spots`: where something would go unnoticed that several devices have to agree on, or be noticed late. */

/** What is noticed later than this is late, seconds. */
export const SOON_S = 10;

const areaSchema = z.object({
  /** Square kilometres in which it is noticed within `soon_s`. */
  soon: z.number(),
  late: z.number(),
  never: z.number(),
});

/** What one would win. */
const gainSchema = z.object({ soon: z.number(), noticed: z.number() });

const cellSizeSchema = z.tuple([z.number(), z.number()]);
const cellsSchema = z.array(z.object({ lon: z.number(), lat: z.number(), s: z.number().nullable() }));

const coverageSchema = z.object({
  area_km2: areaSchema.omit({ never: true }),
  cell: cellSizeSchema,
  cells: cellsSchema,
});
export type CoverageGrid = z.infer<typeof coverageSchema>;

const placeWarningSchema = z.object({
  id: z.string(),
  name: z.string(),
  position: pointSchema,
  /** The least and the most warning for epicentres in `coverage`, by their distance from the place. */
  warning: z.array(z.object({ from_km: z.number(), to_km: z.number(), min_s: z.number(), max_s: z.number() })),
});

export const blindSpotsSchema = z.object({
  /** By which it is found out; null while no rule asks several devices. */
  rule: z
    .object({
      id: z.string(),
      headline: z.string(),
      /** So many devices have to agree, so far around at most. */
      k: z.int(),
      within_m: z.number(),
    })
    .nullable(),
  /** Devices with a vote that are heard. */
  online: z.int(),
  soon_s: z.number(),
  /** Whether `area_km2` and `cells` describe the caller's zones; otherwise, the surroundings of the devices. */
  in_zones: z.boolean(),
  area_km2: areaSchema,
  /** Width and height of a cell, degrees. */
  cell: cellSizeSchema,
  /** Middle of each cell, and after how many seconds it is noticed there; null for never. */
  cells: cellsSchema,
  /** The same out to the edge of coverage. For a zone-limited caller, only the caller's zones. */
  coverage: coverageSchema,
  /** The caller's named places; null unless the rule detects earthquakes. */
  places: z.array(placeWarningSchema).nullable(),
  /** Devices that are not heard, the one first that would help most; those that would change nothing are left out. */
  repairs: z.array(
    z.object({
      id: z.string(),
      name: z.string(),
      state: deviceStateSchema,
      position: pointSchema,
      gain_km2: gainSchema,
    }),
  ),
  /** Where one more device would help most. */
  new_device: z.object({ position: pointSchema, gain_km2: gainSchema }).nullable(),
});
export type BlindSpots = z.infer<typeof blindSpotsSchema>;
