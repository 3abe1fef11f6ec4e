import { z } from 'zod';
import { lineSchema, momentSchema } from './parts.ts';
import { alertSchema } from './alerts.ts';
import { placeSchema } from './zones-and-rules.ts';

/** `/v1/public`: what anybody may know, where an operator has opened it. */

export const publicAlertSchema = alertSchema
  .pick({
    id: true,
    version: true,
    status: true,
    state: true,
    severity: true,
    began_at: true,
    ended_at: true,
    near: true,
    agreement: true,
    wave: true,
    shaking: true,
    places: true,
  })
  .extend({
    headline: z.string(),
    /** Radius around the epicentre of expected intensity VI (strong) or more; 0 if none is expected, or without an estimate. */
    strong_within_km: z.number(),
    /** Why it was taken back; null for what was not, or where nobody has said it. */
    reason: z.string().nullable(),
  });
export type PublicAlert = z.infer<typeof publicAlertSchema>;

export const publicPageSchema = z.object({
  /** Of the last 30 days, the newest first; those that go on have the state `active`. */
  alerts: z.array(publicAlertSchema),
  /** False while the database cannot be read: active earthquakes are current, but past ones may be missing. */
  history_complete: z.boolean(),
  /** Whether a real earthquake would be detected now. Only `available` justifies "no earthquake". */
  detection: z.enum(['available', 'unavailable', 'unknown']),
  /** Devices that are heard now. */
  online: z.int(),
  /** Online stations of earthquake rules. Null without such a rule, and while readings do not reach the rules. */
  stations_online: z.int().nullable(),
  /** Named places, then the towns around the devices by population. */
  places: z.array(placeSchema),
  /** When a test last went the whole way; null for never. */
  proved_at: momentSchema.nullable(),
});
export type PublicPage = z.infer<typeof publicPageSchema>;

/** What the links in mails say. */
export const subscriptionTokenSchema = z.strictObject({ token: z.string().max(200) });
export const confirmedSchema = z.object({
  place: lineSchema(100),
  radius_km: z.number(),
  min_intensity: z.number().optional(),
});
