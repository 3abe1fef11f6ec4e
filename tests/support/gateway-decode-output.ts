import { z } from 'zod';

export const readingSchema = z.strictObject({
  device: z.string(),
  metric: z.string(),
  value: z.union([z.number(), z.boolean()]),
  unit: z.string().nullable(),
  time: z.number(),
});
const place = { device: z.string(), field: z.string() };
const fieldSchema = z.union([
  z.strictObject({ ...place, outcome: z.literal('stored'), metric: z.string() }),
  z.strictObject({ ...place, outcome: z.enum(['ignored', 'lost']), code: z.string() }),
]);
export const resultSchema = z.strictObject({
  readings: z.array(readingSchema),
  dropped: z.array(z.string()),
  fields: z.array(fieldSchema),
});
export const parseLines = <T>(schema: z.ZodType<T>, text: string): T[] =>
  text
    .trim()
    .split('\n')
    .map((line) => schema.parse(JSON.parse(line)));
