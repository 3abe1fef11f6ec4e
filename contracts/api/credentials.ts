import { z } from 'zod';
import { suggestUnit } from '../../core/telemetry/unit-conversion.ts';
import { primaryUnitOf } from '../../core/telemetry/units.ts';
import { newDeviceKeySchema } from '../operations/keys.ts';
import { timestampSchema, geoJsonPointSchema } from './common.ts';

/** Device credentials. A secret appears only in the response that creates it. */

const overlap = z
  .number()
  .min(0)
  .max(366 * 86_400);

/** Body of `POST /v1/devices/{id}/keys`. With `overlap_s`, the device's other keys expire after that time. */
export const addDeviceKeySchema = newDeviceKeySchema.extend({ overlap_s: overlap.optional() });
export const deviceKeyRefSchema = z.object({ device: z.string(), key_id: z.string() });

/** Body of `POST /v1/devices/{id}/api-keys`. The device's other API keys expire after the overlap. */
export const rotateApiKeySchema = z.strictObject({ overlap_s: overlap.default(3600) });
export const issuedApiKeySchema = z.object({
  device: z.string(),
  api_key_id: z.string(),
  api_key: z.string(),
  others_end_in_s: z.number(),
});

/** Body of `POST /v1/enrolment-tokens`: a single-use token and the attributes of the device that it enrols. */
export const addEnrolmentTokenSchema = z.strictObject({
  /** Restricts the token to this device id. */
  device: z.string().max(128).optional(),
  class: z.enum(['fixed', 'mobile']).default('fixed'),
  site: z.string().max(100).nullable().default(null),
  owner: z.string().max(100).nullable().default(null),
  position: geoJsonPointSchema.nullable().default(null),
  /** Token lifetime in seconds, at most 30 days. */
  ttl_s: z
    .number()
    .positive()
    .max(30 * 86_400)
    .default(3600),
});
export const issuedEnrolmentTokenSchema = z.object({
  token: z.string(),
  device: z.string().nullable(),
  expires_at: timestampSchema,
});

/** Body of `PUT /v1/devices/{id}/metrics/{metric}/unit`. Null means no unit. */
export const unitCorrectionRequestSchema = z.strictObject({
  unit: z
    .string()
    .max(64)
    .transform((text, context): string => {
      const unit = primaryUnitOf(text)?.unit;
      if (unit !== undefined) return unit;
      context.addIssue(`is not a SenML unit: use ${suggestUnit(text) ?? 'one such as Cel, hPa or %RH'}`);
      return z.NEVER;
    })
    .nullable(),
});
export const unitCorrectionResultSchema = z.object({
  device: z.string(),
  metric: z.string(),
  unit: z.string().nullable(),
  unit_before: z.string().nullable(),
  /** Metric name under which the earlier readings remain, with their original unit. */
  stored_before_is_now: z.string(),
  is_back: z.boolean(),
});
