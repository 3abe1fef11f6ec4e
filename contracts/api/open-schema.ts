/**
 * Removes every `additionalProperties: false` from a JSON Schema. zod closes output objects, but later releases add
 * fields, which a client that validates against the published schema must not reject.
 */
export function allowUnknownFields(schema: unknown): unknown {
  if (Array.isArray(schema)) return schema.map(allowUnknownFields);
  if (typeof schema !== 'object' || schema === null) return schema;
  return Object.fromEntries(
    Object.entries(schema)
      .filter(([keyword, value]) => keyword !== 'additionalProperties' || value !== false)
      .map(([keyword, value]) => [keyword, allowUnknownFields(value)]),
  );
}
