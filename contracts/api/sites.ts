import { z } from 'zod';
import { namedRefSchema, pageSchemaOf, singleLineSchema } from './common.ts';

/** `/v1/sites`. A site is a zone without an area, whose devices are those with its name as their `site`. */

export const siteSchema = namedRefSchema.extend({
  /** Number of devices, excluding retired ones. */
  devices: z.int(),
  /** How many of them are offline. */
  offline: z.int(),
  /** Number of their active alerts. */
  alerts: z.int(),
});
export type Site = z.infer<typeof siteSchema>;
export const sitesSchema = pageSchemaOf(siteSchema);

export const saveSiteSchema = z.strictObject({ name: singleLineSchema(100) });

export const savedSiteSchema = namedRefSchema.extend({
  version: z.int(),
  /** Ids of the site's devices, excluding retired ones. */
  devices: z.array(z.string()),
});
export type SavedSite = z.infer<typeof savedSiteSchema>;
