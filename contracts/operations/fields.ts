import { z } from 'zod';
import { capStatusSchema } from '../../core/alerts/alert.ts';
import { TAG_PATTERN } from '../../core/detection/rules/rule-parts.ts';
import { parseDeviceName } from '../../core/identity/device-name.ts';
import { parseDeviceId, type DeviceId } from '../../core/identity/ids.ts';
import { PROBE_DEVICE_ID } from '../redis/probe-device.ts';

/**
 * Field schemas shared by operations. Messages omit the field name, so that the API can prefix `status` and the CLI
 * `--status`.
 */

const formatValue = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));

export const deviceIdInputSchema = z.string().transform((text, context): DeviceId => {
  const id = parseDeviceId(text);
  if (id !== undefined && id !== PROBE_DEVICE_ID) return id;
  context.addIssue(
    id === PROBE_DEVICE_ID
      ? `${text} is reserved for the platform: choose another id`
      : `${text} is not a device id: letters, digits and : . _ -, at most 128`,
  );
  return z.NEVER;
});

/** An empty name becomes null. */
export const deviceNameSchema = z.string().transform((text, context): string | null => {
  const name = parseDeviceName(text);
  if (name.ok) return name.value === '' ? null : name.value;
  context.addIssue(name.error);
  return z.NEVER;
});

export const deviceClassSchema = z.enum(['fixed', 'mobile'], { error: 'must be fixed or mobile' });

export const capStatusInputSchema = z.enum(capStatusSchema.options, {
  error: ({ input }) => `${formatValue(input)} is not one of ${capStatusSchema.options.join(', ')}`,
});

export const tagSchema = z.string().regex(TAG_PATTERN, {
  error: ({ input }) => `${formatValue(input)} is not a valid tag: letters, digits and _ . -, at most 64`,
});

export const tagsSchema = z.array(tagSchema).transform((tags) => [...new Set(tags)].sort());

const degreesUpTo = (limit: number) => {
  const error = ({ input }: { readonly input?: unknown }) =>
    `${formatValue(input)} is out of range: use degrees from -${limit} to ${limit}`;
  return z.number({ error }).min(-limit, { error }).max(limit, { error });
};

/** Position fields. `lat` and `lon` must be given together. */
export const positionFields = {
  lat: degreesUpTo(90).optional(),
  lon: degreesUpTo(180).optional(),
  alt_m: z.number().optional(),
};

/** Refinement for schemas that include `positionFields`. */
export function hasCompletePosition({ lat, lon }: { readonly lat?: unknown; readonly lon?: unknown }): boolean {
  return (lat === undefined) === (lon === undefined);
}
export const INCOMPLETE_POSITION_ERROR = { error: 'must be given together with lon', path: ['lat'] };
