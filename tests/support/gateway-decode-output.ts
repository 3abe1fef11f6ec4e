import { z } from 'zod';

export const readingSchema = z.strictObject({
  device: z.string(),
  metric: z.string(),
  value: z.union([z.number(), z.boolean()]),
  unit: z.string().nullable(),
  time: z.number(),
});
export const resultSchema = z.strictObject({ readings: z.array(readingSchema), dropped: z.array(z.string()) });
export const parseLines = <T>(schema: z.ZodType<T>, text: string): T[] =>
  text
    .trim()
    .split('\n')
    .map((line) => schema.parse(JSON.parse(line)));
