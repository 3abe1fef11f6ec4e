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
