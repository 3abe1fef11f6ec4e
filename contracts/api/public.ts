import { z } from 'zod';
import { endCauseSchema } from '../../core/alerts/alert.ts';
import { officialEarthquakeSchema } from '../../core/track-record/entry.ts';
import { residentSettingsSchema } from '../residents/settings.ts';
import { singleLineSchema, timestampSchema } from './common.ts';
import { alertSchema } from './alerts.ts';
import { placeSchema } from './zones-and-rules.ts';

/** `/v1/public`: unauthenticated endpoints, available if an operator has enabled the public page. */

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
    warning_history: true,
    places: true,
  })
  .extend({
    headline: z.string(),
    /** When the platform published the alert. */
    raised_at: timestampSchema.optional(),
    /** When it published this version. */
    updated_at: timestampSchema.optional(),
    end_cause: endCauseSchema.optional().describe('Why the alert ended. Only a false alarm takes a warning back'),
    /** Radius around the epicentre of expected intensity VI (strong) or more; 0 if none is expected, or without an estimate. */
    strong_within_km: z.number(),
    /** Cancellation reason; null if the alert was not cancelled or no reason was given. */
    reason: z.string().nullable(),
    official: officialEarthquakeSchema.optional().describe('The earthquake as the official catalogue lists it'),
    measured: z
      .array(z.object({ lat: z.number(), lon: z.number(), intensity: z.int(), lower_bound: z.boolean() }))
      .optional()
      .describe('The named places for which the published report has a final measured intensity class'),
  });
export type PublicAlert = z.infer<typeof publicAlertSchema>;

const sensorAreaSchema = z.object({
  lat: z.number(),
  lon: z.number(),
  state: z
    .enum(['working', 'sparse', 'offline'])
    .describe('A live station here has a quorum within 150 km, only further away, or not at all'),
  stations: z.int().describe('Stations here that are sending and can vote'),
});
export type SensorArea = z.infer<typeof sensorAreaSchema>;

export const publicStatusPageSchema = z.object({
  /** Alerts of the last 30 days, newest first. */
  alerts: z.array(publicAlertSchema),
  /** False while the database cannot be read: active earthquakes are current, but past ones may be missing. */
  history_complete: z.boolean(),
  /** Whether a real earthquake would be detected now. Only `available` justifies "no earthquake". */
  detection: z.enum(['available', 'unavailable', 'unknown']),
  /** Number of online devices. */
  online: z.int(),
  /** Online stations of earthquake rules. Null without such a rule, and while readings do not reach the rules. */
  stations_online: z.int().nullable(),
  sensor_areas: z
    .array(sensorAreaSchema)
    .optional()
    .describe('The cells of a 0.5° grid that have stations, by their centres'),
  /** Named places, then the towns around the devices by population. */
  places: z.array(placeSchema),
  /** Time of the last successful end-to-end probe; null if there was none. */
  proved_at: timestampSchema.nullable(),
  /** The town's name, contact and instructions. In `demo` mode, the page has no real earthquakes. */
  site: residentSettingsSchema.optional(),
  /** Whether visitors can subscribe by email. Omitted if that is unknown. */
  sends_email: z.boolean().optional(),
  /** With an official catalogue: up to 50 of its earthquakes that were felt in the region and have no alert. */
  unwarned: z.array(officialEarthquakeSchema).optional(),
  /** The track record and the reports are published. */
  has_track_record: z.literal(true).optional(),
  /** Recent public drills, played earthquakes and, in `demo` mode, the demo's earthquakes; newest first. */
  exercises: z.array(publicAlertSchema.extend({ drill: z.boolean() })).optional(),
});
export type PublicStatusPage = z.infer<typeof publicStatusPageSchema>;

export const subscriptionTokenSchema = z.strictObject({ token: z.string().max(200) });
export const confirmedSubscriptionSchema = z.object({
  place: singleLineSchema(100),
  radius_km: z.number(),
  min_intensity: z.number().optional(),
});
