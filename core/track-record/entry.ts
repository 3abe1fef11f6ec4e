/** One line of the track record. Entries are stored, and all but `backtest` can be public. */
import { z } from 'zod';

export const officialEarthquakeSchema = z.object({
  id: z.string(),
  /** The catalogue's name. */
  source: z.string(),
  time: z.string(),
  lat: z.number(),
  lon: z.number(),
  depth_m: z.number(),
  magnitude: z.number(),
  region: z.string(),
  /** Intensity III is expected up to this distance from the epicentre. */
  felt_km: z.number(),
});
export type OfficialEarthquake = z.infer<typeof officialEarthquakeSchema>;

export const placeResultSchema = z.object({
  name: z.string(),
  /** Intensity by the official magnitude and epicentre. */
  expected: z.number().nullable(),
  warned: z.boolean(),
  /** The highest intensity class that it was told; null if it was told none. */
  told: z.number().nullable(),
  warned_at: z.string().nullable(),
  s_wave_at: z.string().nullable(),
  /** From the warning to the S wave. Negative is too late. */
  warning_s: z.number().nullable(),
});
export type PlaceResult = z.infer<typeof placeResultSchema>;

export const trackRecordEntrySchema = z.object({
  outcome: z.enum(['hit', 'miss', 'false-alert', 'unconfirmed', 'not-checked', 'duplicate']),
  at: z.string(),
  alert: z.object({ id: z.string(), magnitude: z.number().nullable(), withdrawn: z.boolean() }).nullable(),
  official: officialEarthquakeSchema.nullable(),
  /** The named places that were warned, or should have been. */
  places: z.array(placeResultSchema),
  /** For an unconfirmed alert: its earthquake may be a catalogue entry that is incomplete or unreadable. */
  near_incomplete_entry: z.literal(true).optional(),
  /** The likely cause of a miss. */
  cause: z.enum(['few-stations', 'offline', 'late', 'not-detecting', 'overlap', 'weak']).optional(),
  /** For a miss: the rule and period that replay the stored waveforms. */
  backtest: z.object({ rule: z.string(), from: z.string(), to: z.string() }).optional(),
});
export type TrackRecordEntry = z.infer<typeof trackRecordEntrySchema>;
export type MissCause = NonNullable<TrackRecordEntry['cause']>;

export const trackRecordCountsSchema = z.object({
  hits: z.int(),
  misses: z.int(),
  false_alerts: z.int(),
  /** Includes `not_checked`. */
  unconfirmed: z.int(),
  not_checked: z.int(),
  duplicates: z.int(),
  /** Hits that warned only named places where the earthquake was too weak to feel. */
  needless: z.int(),
  /** How often a named place should have been warned, and how often it was before the S wave. */
  places_shaken: z.int(),
  places_warned_in_time: z.int(),
  /** Of the warnings that came in time. */
  median_warning_s: z.number().nullable(),
});
export type TrackRecordCounts = z.infer<typeof trackRecordCountsSchema>;
