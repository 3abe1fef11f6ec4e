import { z } from 'zod';

type Schema = z.core.$ZodType;

/** Fields of a Zod definition that hold one nested schema, or a list of them. Objects and lazy schemas are apart. */
const NESTED = ['innerType', 'element', 'valueType', 'options', 'items', 'rest', 'in', 'out', 'left', 'right'];

/** Returns a function that rebuilds a schema with `catchall` in each of its strict objects. Results are cached. */
function replacingStrictObjects(catchall: Schema | undefined): <T extends Schema>(schema: T) => T {
  const cache = new WeakMap<Schema, Schema>();

  function rebuild(schema: Schema): Schema {
    const def: Readonly<Record<string, unknown>> = { ...schema._zod.def };
    const changes: Record<string, unknown> = {};
    if (schema instanceof z.ZodLazy) changes['getter'] = () => derive(schema.def.getter());
    if (schema instanceof z.ZodObject) {
      const fields = Object.entries<Schema>(schema.shape);
      changes['shape'] = Object.fromEntries(fields.map(([name, field]) => [name, derive(field)]));
      if (schema.def.catchall instanceof z.ZodNever) changes['catchall'] = catchall;
    }
    for (const name of NESTED) {
      const nested = def[name];
      if (Array.isArray(nested)) changes[name] = nested.map(derive);
      else if (nested instanceof z.ZodType) changes[name] = derive(nested);
    }
    if (Object.keys(changes).length === 0) return schema;
    // Unlike a spread, mergeDefs keeps the getter that gives each parse its own copy of a default value.
    return z.core.clone(schema, z.core.util.mergeDefs(schema._zod.def, changes) as typeof schema._zod.def);
  }

  function derive<T extends Schema>(schema: T): T {
    let derived = cache.get(schema);
    if (derived === undefined) cache.set(schema, (derived = rebuild(schema)));
    return derived as T;
  }

  return derive;
}

/**
 * Derives the reader of stored or shared data from a schema that is strict for user input. It drops unknown fields at
 * every level, and keeps all other checks. See docs/adr/0024-unknown-fields.md.
 */
export const ignoringUnknownFields = replacingStrictObjects(undefined);

/** Like `ignoringUnknownFields`, but the fields stay in the result. For data that is changed and written back. */
export const keepingUnknownFields = replacingStrictObjects(z.unknown());
