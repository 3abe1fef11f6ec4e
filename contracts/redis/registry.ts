import { z } from 'zod';
import { capStatusSchema } from '../../core/alerts/alert.ts';
import { ruleSchema, type Rule } from '../../core/detection/rules/rule.ts';
import { voidedRangeSchema } from '../../core/records/voids.ts';
import { ignoringUnknownFields } from '../../core/unknown-fields.ts';
import { calibrationSchema } from '../api/calibrations.ts';
import { recentReadingsSchema, restartSchema } from '../../core/records/meter-total.ts';

/**
 * JSON records of the registry projection in Redis: see redis-keys.ts for their hashes. Times are Unix milliseconds.
 */

const validity = {
  not_before_ms: z.int().nullable(),
  not_after_ms: z.int().nullable(),
  revoked_at_ms: z.int().nullable(),
};

const deviceKeySchema = z.object({
  /** Uncompressed SEC 1 point, 65 bytes, base64url. */
  public_key: z.string(),
  /** JWK thumbprint (RFC 7638). */
  thumbprint: z.string(),
  ...validity,
});
export type DeviceKeyRecord = z.infer<typeof deviceKeySchema>;

/** Parsed into a Map, so that a key such as `constructor` is not found on the object prototype. */
const mapOf = <T extends z.ZodType>(item: T) =>
  z.record(z.string(), item).transform((record) => new Map<string, z.output<T>>(Object.entries(record)));

const deviceSchema = z.object({
  id: z.string(),
  /** Omitted for an unnamed device. */
  name: z.string().optional(),
  class: z.string(),
  disabled: z.boolean(),
  site: z.string().nullable(),
  /** Omitted unless a site has the name in `site`. */
  site_id: z.string().optional(),
  owner: z.string().nullable(),
  position: z.object({ lat: z.number(), lon: z.number(), alt_m: z.number().nullable() }).nullable(),
  zones: z.array(z.string()),
  tags: z.array(z.string()).default([]),
  /** The most serious CAP status that this device's alerts can have. */
  status: capStatusSchema.default('Actual'),
  /** Keyed by key id. */
  keys: mapOf(deviceKeySchema),
  /** Metric name to its unit; null for a metric without a unit. */
  metrics: mapOf(z.string().nullable()),
  /**
   * Unitless metrics whose first reading was a number. Omitted when there are none or the projection predates the
   * field.
   */
  numbers: z.array(z.string()).optional(),
  /** Metric name to its label. Omitted when there are none, and by release 0.6.0. */
  labels: mapOf(z.string()).optional(),
  /** Metric name to the unit in which people read it. Omitted when no metric has a unit, and by release 0.7.0. */
  display_units: mapOf(z.string()).optional(),
  /** Metric name to the unit that its sensor states, where that is known. Omitted like `display_units`. */
  stated_units: mapOf(z.string()).optional(),
  /** Permanently out of service, which implies `disabled`. Omitted for other devices. */
  retired: z.boolean().optional(),
  /** About to be deleted, which implies `retired`. Detection forgets it. Omitted for other devices. */
  removed: z.boolean().optional(),
  /** When the device's current hardware got its key. Omitted unless it has replaced other hardware. */
  hardware_since_ms: z.int().optional(),
  /** When its previous hardware was taken out of service. Omitted like `hardware_since_ms`, and by release 0.5.0. */
  replaced_ms: z.int().optional(),
  /** A gateway signs for it. Omitted unless it has `replaced_ms`, and by release 0.7.0. */
  relayed: z.boolean().optional(),
  /** End of the latest maintenance period, for messages that say why an alert ended. Omitted if there was none. */
  maintenance_until_ms: z.int().optional(),
  /** Omitted if no reading is deleted, and by release 0.7.0. */
  voided: z.array(voidedRangeSchema).optional(),
  /** Its changes of meter. Omitted if there are none, and by release 0.7.0. */
  restarts: z.array(restartSchema).optional(),
  /** Of its meters that a limit on consumption may watch, as of this record's projection. Omitted like `restarts`. */
  recent: z.array(recentReadingsSchema).optional(),
  /** All calibrations of the device's probes, with RFC 3339 times. Omitted if there are none. */
  calibrations: z
    .array(calibrationSchema.pick({ metric: true, offset: true, due_on: true, in_force_from: true, ended_at: true }))
    .optional(),
});
export type DeviceRecord = z.output<typeof deviceSchema>;
/** The JSON form of a device record, before its objects become Maps. */
export type DeviceRecordJson = z.input<typeof deviceSchema>;

const apiKeySchema = z.object({
  device: z.string(),
  /** SHA-256 of the whole key text, base64url. */
  hash: z.string(),
  ...validity,
});
export type ApiKeyRecord = z.infer<typeof apiKeySchema>;

const enrolmentTokenSchema = z.object({
  /** The only device id that may enrol with this token; null allows any. */
  device: z.string().nullable(),
  expires_at_ms: z.int(),
});
export type EnrolmentTokenRecord = z.infer<typeof enrolmentTokenSchema>;

const ipBlockSchema = z.object({
  /** Null for a permanent block. */
  expires_at_ms: z.int().nullable(),
});
export type IpBlockRecord = z.infer<typeof ipBlockSchema>;

const maintenanceSchema = z.object({ from_ms: z.int(), until_ms: z.int() });
export type MaintenanceRecord = z.infer<typeof maintenanceSchema>;

const zoneSchema = z.object({
  id: z.string(),
  name: z.string(),
  /** GeoJSON MultiPolygon, lon before lat. */
  area: z.unknown(),
});
export type ZoneRecord = z.infer<typeof zoneSchema>;

const placeSchema = z.object({
  id: z.string(),
  name: z.string(),
  /** Creation order. */
  rank: z.int(),
  position: z.object({ lat: z.number(), lon: z.number() }),
  zones: z.array(z.string()),
});
export type PlaceRecord = z.infer<typeof placeSchema>;

function parseWith<T>(schema: z.ZodType<T>, json: string): T {
  return ignoringUnknownFields(schema).parse(JSON.parse(json));
}

export function parseZoneRecord(json: string | null): ZoneRecord | undefined {
  return json === null ? undefined : parseWith(zoneSchema, json);
}

export const parseDeviceRecord = (json: string): DeviceRecord => parseWith(deviceSchema, json);
export const parseApiKeyRecord = (json: string): ApiKeyRecord => parseWith(apiKeySchema, json);
export const parseEnrolmentTokenRecord = (json: string): EnrolmentTokenRecord => parseWith(enrolmentTokenSchema, json);
export const parseIpBlockRecord = (json: string): IpBlockRecord => parseWith(ipBlockSchema, json);
export const parseMaintenanceRecord = (json: string): MaintenanceRecord => parseWith(maintenanceSchema, json);
export const parsePlaceRecord = (json: string): PlaceRecord => parseWith(placeSchema, json);
export const parseRuleRecord = (json: string): Rule => parseWith(ruleSchema, json);
