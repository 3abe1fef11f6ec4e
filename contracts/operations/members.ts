import { z } from 'zod';
import { capStatusSchema } from '../../core/alerts/alert.ts';
import { TAG } from '../../core/detection/rules/rule-parts.ts';
import { parseDeviceName } from '../../core/identity/device-name.ts';
import { parseDeviceId, type DeviceId } from '../../core/identity/ids.ts';
import { PROBE_DEVICE_ID } from '../redis/probe-device.ts';

/**
 * Members of what operators ask for. What is wrong with one is said without its name, so that each way can put its own before it:
 * `status`, or `--status`.
 */

const shown = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));

export const deviceSchema = z.string().transform((text, context): DeviceId => {
  const id = parseDeviceId(text);
  if (id !== undefined && id !== PROBE_DEVICE_ID) return id;
  context.addIssue(
    id === PROBE_DEVICE_ID
      ? `${text} is the platform itself: take another id`
      : `${text} is not a device id: letters, digits and : . _ -, at most 128`,
  );
  return z.NEVER;
});

/** Null for none. */
export const deviceNameSchema = z.string().transform((text, context): string | null => {
  const name = parseDeviceName(text);
  if (name.ok) return name.value === '' ? null : name.value;
  context.addIssue(name.error);
  return z.NEVER;
});

export const deviceClassSchema = z.enum(['fixed', 'mobile'], { error: 'is fixed or mobile' });

export const statusSchema = z.enum(capStatusSchema.options, {
  error: ({ input }) => `${shown(input)} is none of ${capStatusSchema.options.join(', ')}`,
});

export const tagSchema = z
  .string()
  .regex(TAG, { error: ({ input }) => `${shown(input)} is no tag: letters, digits and _ . -, at most 64` });

/** Each once, in their order. */
export const tagsSchema = z.array(tagSchema).transform((tags) => [...new Set(tags)].sort());

const degreesUpTo = (limit: number) => {
  const error = ({ input }: { readonly input?: unknown }) =>
    `${shown(input)} is not on the globe: degrees from -${limit} to ${limit}`;
  return z.number({ error }).min(-limit, { error }).max(limit, { error });
};

/** Where something stands: both or neither. */
export const positionMembers = {
  lat: degreesUpTo(90).optional(),
  lon: degreesUpTo(180).optional(),
  alt_m: z.number().optional(),
};

/** For schemas with these members. */
export function hasWholePosition({ lat, lon }: { readonly lat?: unknown; readonly lon?: unknown }): boolean {
  return (lat === undefined) === (lon === undefined);
}
export const HALF_POSITION = { error: 'goes together with lon', path: ['lat'] };
