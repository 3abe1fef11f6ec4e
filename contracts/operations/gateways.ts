import { z } from 'zod';
import { explainMappedUnit } from '../../core/telemetry/senml/errors/unit-errors.ts';
import { parseMetricName } from '../../core/telemetry/reading.ts';
import {
  KEEP_AS_TEXT,
  namesStateTexts,
  parseStateTexts,
  STATE_TEXTS_SYNTAX,
} from '../../core/telemetry/state-texts.ts';
import { isKnownUnit } from '../../core/telemetry/unit-conversion.ts';
import { singleLineSchema } from '../api/common.ts';
import { fieldMappingSchema, GATEWAY_LIMITS } from '../protocol/gateway.ts';
import {
  deviceIdInputSchema,
  deviceNameSchema,
  hasCompletePosition,
  INCOMPLETE_POSITION_ERROR,
  positionFields,
} from './fields.ts';

export const gatewayIdSchema = z
  .string()
  .regex(/^[a-z0-9][a-z0-9-]{0,63}$/, 'must be lowercase letters, digits and -, at most 64, such as town-hall');

export const newGatewaySchema = z.strictObject({ id: gatewayIdSchema });
export type NewGateway = z.output<typeof newGatewaySchema>;

export const GATEWAY_TRUST_WARNING =
  "a gateway's inputs are unauthenticated: anybody who can reach its broker or UDP port, or who controls its machine or feed, " +
  'can send readings as any of its sensors, and with enough votes raise a false earthquake warning';

export const gatewayTrustSchema = z.strictObject({
  accept_unauthenticated_inputs: z.literal(true, `must be true, to confirm that ${GATEWAY_TRUST_WARNING}`),
});

const sourceTextSchema = z
  .string()
  .min(1)
  .max(GATEWAY_LIMITS.nameChars)
  .regex(/^[^\p{Cc}\p{Cs}]*$/u, 'must not have control characters');

const fieldsSchema = fieldMappingSchema.superRefine((fields, context) => {
  const entries = Object.entries(fields);
  if (entries.length > GATEWAY_LIMITS.values) context.addIssue(`must have at most ${GATEWAY_LIMITS.values} entries`);
  const metrics = new Set<string>();
  for (const [field, [metric, unit]] of entries) {
    const report = (message: string | undefined): void => {
      if (message !== undefined) context.addIssue({ code: 'custom', message, path: [field] });
    };
    if (!sourceTextSchema.safeParse(field).success) report('is not a field name');
    if (parseMetricName(metric) === undefined) report(`has the invalid metric name "${metric}"`);
    if (metrics.has(metric)) report(`has the metric ${metric}, like another field: give each its own`);
    metrics.add(metric);
    if (namesStateTexts(unit))
      report(parseStateTexts(unit) && sourceTextSchema.safeParse(unit).success ? undefined : STATE_TEXTS_SYNTAX);
    else if (unit !== null && unit !== KEEP_AS_TEXT) report(explainMappedUnit(metric, unit, isKnownUnit(unit)));
  }
});

/** Adopts a sensor, or changes the settings of an adopted one. Omitted fields stay unchanged. */
export const adoptSensorSchema = z
  .strictObject({
    sensor: sourceTextSchema,
    /** Defaults to the sensor's id. */
    device: deviceIdInputSchema.optional(),
    /** Defaults to the name that the sensor announces. */
    name: deviceNameSchema.nullable().optional(),
    /** The name of its site; null removes it. A station defaults to its own id. */
    site: singleLineSchema(100).nullable().optional(),
    ...positionFields,
    model: sourceTextSchema.optional(),
    fields: fieldsSchema.optional(),
    /** Confirms that the sensor continues the device, and history, of a revoked gateway or of the sensor that it replaces. */
    resume: z.boolean().optional(),
  })
  .refine(hasCompletePosition, INCOMPLETE_POSITION_ERROR);
export type AdoptSensor = z.output<typeof adoptSensorSchema>;

export const ignoreSensorsSchema = z.strictObject({
  sensors: z.array(sourceTextSchema).min(1).max(GATEWAY_LIMITS.heardSensors),
  /** False lets them wait again. */
  ignored: z.boolean().default(true),
});
export type IgnoreSensors = z.output<typeof ignoreSensorsSchema>;
