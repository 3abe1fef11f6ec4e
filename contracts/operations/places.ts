import { z } from 'zod';
import { parseDeviceName } from '../../core/identity/device-name.ts';
import { positionFields } from './fields.ts';

export const MAX_NAMED_PLACES = 100;

const nameSchema = z.string().transform((text, context): string => {
  const name = parseDeviceName(text);
  if (name.ok && name.value !== '') return name.value;
  context.addIssue(name.ok ? 'is empty: enter the name that people know the place by' : name.error);
  return z.NEVER;
});

export const placeInputSchema = z.strictObject({
  name: nameSchema,
  lat: positionFields.lat.unwrap(),
  lon: positionFields.lon.unwrap(),
});
export type PlaceInput = z.output<typeof placeInputSchema>;
