import type { z } from 'zod';

/** Returns undefined if the text is not valid JSON or does not match the schema. */
export function parseJsonWithSchema<T>(schema: z.ZodType<T>, json: string): T | undefined {
  try {
    return schema.safeParse(JSON.parse(json)).data;
  } catch {
    return undefined;
  }
}
