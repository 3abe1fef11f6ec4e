import { z } from 'zod';
import { createSchemaDeriver } from '../../../core/derive-schema.ts';

const TEXT = z.string();
const INTEGER = z.int();

/** Keeps the types and defaults of a schema, and drops its checks: what any release has accepted must stay readable. */
export const withoutChecks = createSchemaDeriver((schema) => {
  if (schema instanceof z.core.$ZodString) return TEXT;
  if (schema instanceof z.ZodNumber) return schema.format === INTEGER.format ? INTEGER : z.number();
  if (schema instanceof z.ZodArray) return z.array(schema.element);
  if (schema instanceof z.ZodObject) return z.object(schema.shape);
  return schema instanceof z.ZodPipe && schema.in === TEXT ? TEXT : schema;
});

export const withoutDefault = (schema: z.ZodType): z.ZodType =>
  schema instanceof z.ZodDefault ? (schema.unwrap() as z.ZodType) : schema;

/** The schema of a field's value, where it has one that is not null. */
export function valueSchemaOf(schema: z.ZodType): z.ZodType {
  const isWrapper =
    schema instanceof z.ZodDefault || schema instanceof z.ZodOptional || schema instanceof z.ZodNullable;
  return isWrapper ? valueSchemaOf(schema.unwrap() as z.ZodType) : schema;
}

/** Makes one shape of the fields of several types. A name that they share accepts what any of them accepts. */
export function mergeFields(fields: readonly (readonly [name: string, schema: z.ZodType])[]): z.ZodRawShape {
  const merged = fields.map(([name, schema]) => {
    const schemas = new Set(fields.filter(([other]) => other === name).map(([, each]) => each));
    return [name, schemas.size === 1 ? schema : z.union([...schemas])] as const;
  });
  return Object.fromEntries(merged);
}
