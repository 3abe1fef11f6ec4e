import { z } from 'zod';
import { adoptSensorSchema, gatewayIdSchema } from '../operations/gateways.ts';
import { fieldMappingSchema, GATEWAY_LIMITS, heardSensorSchema } from '../protocol/gateway.ts';

const { sensor, model, fields } = adoptSensorSchema.shape;

/** Body of `POST /v1/devices/{id}/replacements/checks`. */
export const sensorChoiceSchema = z.strictObject({
  /** A sensor that a gateway hears. The device's own sensor id means new hardware that reports under that id. */
  sensor: sensor.optional(),
  /** Needed only if several gateways hear that id. */
  gateway: gatewayIdSchema.optional(),
  model,
  /** As in an adoption. Each entry overrides the proposal for its field and its metric. */
  fields,
  /** The stored metrics that the new sensor does not continue. */
  without: z.array(z.string().max(GATEWAY_LIMITS.nameChars)).max(GATEWAY_LIMITS.values).optional(),
});
export type SensorChoice = z.output<typeof sensorChoiceSchema>;

/** Body of `POST /v1/devices/{id}/replacements`. Without `sensor`, it asks for a token. Supports `Idempotency-Key`. */
export const replaceHardwareSchema = sensorChoiceSchema
  .extend({
    keep_calibration: z.boolean().optional(),
    /** Lifetime of the enrolment token in seconds, at most 30 days; a week by default. */
    ttl_s: z
      .number()
      .positive()
      .max(30 * 86_400)
      .optional(),
  })
  .refine((body) => body.sensor !== undefined || !(body.gateway ?? body.model ?? body.fields ?? body.without), {
    path: ['sensor'],
    error: 'is needed together with a gateway, a model, fields or values to leave out',
  });
export type ReplaceHardware = z.output<typeof replaceHardwareSchema>;

export const replacedSensorSchema = z.object({
  device: z.string(),
  gateway: z.string(),
  sensor: z.string(),
  /** The new sensor's whole mapping. */
  fields: fieldMappingSchema.nullable(),
  warnings: z.array(z.string()).optional(),
});

const continuedValueSchema = z.object({
  metric: z.string(),
  /** An enabled limit or rule reads it. */
  watched: z.boolean(),
  /** The new sensor's field that continues it; null if none does. */
  field: z.string().nullable(),
  /** The unit in which that field is read, unless the sensor states one. */
  unit: z.string().nullable(),
  unit_guessed: z.boolean(),
  /** The fields that fit its stored unit, with their latest values. */
  options: z.array(
    heardSensorSchema.shape.values.element.pick({ value: true, unit: true }).extend({ field: z.string() }),
  ),
});
export type ContinuedValue = z.infer<typeof continuedValueSchema>;

export const replacementCheckSchema = z.object({
  /** Whether new hardware can enrol with a token. False while a gateway signs for the device. */
  can_enrol: z.boolean(),
  /** The waiting sensors, and the device's own. Null for an account that lacks access to all zones. */
  sensors: z.array(heardSensorSchema.extend({ gateway: z.string(), is_own: z.boolean() })).nullable(),
  /** For a chosen sensor, each stored value. Null if it is the device's own at another gateway, which resets nothing. */
  values: z.array(continuedValueSchema).nullable().optional(),
});
export type ReplacementCheck = z.infer<typeof replacementCheckSchema>;
