/** Apart from shaking.ts, so that the resident's page can read an estimate without loading Zod. */
import { z } from 'zod';

/** At least this intensity (MMI) is expected within the radius. */
const ringSchema = z.object({ intensity: z.number(), radius_m: z.number() });
export type IntensityRing = z.infer<typeof ringSchema>;

/** Rings around one centre, innermost first. Centres are coarsened, so that they reveal no device's position. */
const footprintSchema = z.object({ lat: z.number(), lon: z.number(), rings: z.array(ringSchema) });
export type ShakingFootprint = z.infer<typeof footprintSchema>;

export const shakingSchema = z.object({
  /** Absent while there is no origin, or fewer than two sites have measured it. */
  magnitude: z.number().optional(),
  /** The magnitude lies in this range with a probability of about four in five. */
  magnitude_range: z.object({ low: z.number(), high: z.number() }).optional(),
  /** The current estimate around the epicentre. Absent without a magnitude. */
  source: footprintSchema.optional(),
  /** Measured shaking, assumed to extend around each site that measured it. */
  sites: z.array(footprintSchema),
  /** Covers `source` and `sites` of this and every earlier version: it never shrinks. */
  warned: z.array(footprintSchema),
  s_wave_m_s: z.number(),
  /** First epicentre, or first station if that is uncertain. Titles name the place nearest to it, and so stay stable. */
  anchor: z.object({ lat: z.number(), lon: z.number() }).optional(),
  /**
   * Zones that `warned` reaches with intensity III or more, with the highest intensity in each. They grant no access
   * rights.
   */
  warned_zones: z.array(z.object({ zone: z.string(), intensity: z.number() })).optional(),
});
export type ShakingEstimate = z.infer<typeof shakingSchema>;

/** `at_us` is when the version was published. */
const historyEntrySchema = z.object({ at_us: z.int(), lat: z.number(), lon: z.number() });

export const warningHistorySchema = z
  .object({
    origins: z
      .array(historyEntrySchema.extend({ depth_m: z.number(), time_us: z.int(), magnitude: z.number().optional() }))
      .describe('Estimates of the origin, oldest first, thinned to at most 48'),
    reached: z
      .array(historyEntrySchema.extend({ radius_m: z.number() }))
      .describe('The first 96 additions to the warned area, oldest first'),
    replaces: z.string().optional().describe('The cancelled alert that this one raises again'),
    silent_us: z.int().optional().describe('Since when most of its stations had been silent, if they were at its end'),
  })
  .describe('What the countdown and the end of a warning need from earlier versions');
export type WarningHistory = z.infer<typeof warningHistorySchema>;
