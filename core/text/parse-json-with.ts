import type { z } from 'zod';
import { ignoringUnknownFields } from '../unknown-fields.ts';

/** Reads stored or shared JSON, ignoring unknown fields. Returns undefined if it is invalid or does not match the schema. */
export function parseJsonWithSchema<T>(schema: z.ZodType<T>, json: string): T | undefined {
  try {
    return ignoringUnknownFields(schema).safeParse(JSON.parse(json)).data;
  } catch {
    return undefined;
  }
}
