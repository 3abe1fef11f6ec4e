import * as fc from 'fast-check';
import { unicodeStringArbitrary } from '../../measure/fuzz/arbitraries/any-text.ts';

/** A JSON schema as OpenAPI 3.1 has it, as far as the API uses it. */
export interface JsonSchema {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly JsonSchema[];
  readonly oneOf?: readonly JsonSchema[];
  readonly allOf?: readonly JsonSchema[];
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly required?: readonly string[];
  readonly items?: JsonSchema | false;
  readonly prefixItems?: readonly JsonSchema[];
  readonly pattern?: string;
  readonly format?: string;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly minItems?: number;
  readonly maxItems?: number;
}

const MOST_ITEMS = 4;
const MOST_CHARACTERS = 40;

/** What nobody should send: it must be refused as well as anything else. */
const junk: fc.Arbitrary<unknown> = fc.oneof(
  unicodeStringArbitrary({ maxLength: MOST_CHARACTERS }),
  fc.constantFrom(
    '',
    ' ',
    '\u0000',
    '%',
    "'; DROP TABLE alerts; --",
    '<script>',
    '1e999',
    'NaN',
    '-0',
    '2026-02-30T25:61:00Z',
  ),
  fc.double(),
  fc.jsonValue({ maxDepth: 2 }),
);

/** What fits a schema more often than not, and one time in ten anything else, at any depth. */
export function arbitraryOf(schema: JsonSchema, find: (ref: string) => JsonSchema): fc.Arbitrary<unknown> {
  return fc.oneof({ weight: 9, arbitrary: fitting(schema, find) }, { weight: 1, arbitrary: junk });
}

function fitting(schema: JsonSchema, find: (ref: string) => JsonSchema): fc.Arbitrary<unknown> {
  const of = (other: JsonSchema): fc.Arbitrary<unknown> => arbitraryOf(other, find);
  if (schema.$ref !== undefined) return of(find(schema.$ref));
  if ('const' in schema) return fc.constant(schema.const);
  if (schema.enum !== undefined) return fc.constantFrom(...schema.enum);
  const choices = schema.anyOf ?? schema.oneOf;
  if (choices !== undefined) return fc.oneof(...choices.map(of));
  if (schema.allOf !== undefined) {
    return fc.tuple(...schema.allOf.map(of)).map((parts) => Object.assign({}, ...(parts as object[])) as unknown);
  }
  const types = [schema.type ?? 'object'].flat();
  return fc.oneof(...types.map((type) => ofType(type, schema, of)));
}

function ofType(
  type: string,
  schema: JsonSchema,
  of: (other: JsonSchema) => fc.Arbitrary<unknown>,
): fc.Arbitrary<unknown> {
  switch (type) {
    case 'string':
      return text(schema);
    case 'integer':
      return fc.integer({ min: Math.max(schema.minimum ?? -1000, -1e9), max: Math.min(schema.maximum ?? 1e6, 1e9) });
    case 'number':
      return fc.double({ min: schema.minimum ?? -1e6, max: schema.maximum ?? 1e6, noNaN: true });
    case 'boolean':
      return fc.boolean();
    case 'null':
      return fc.constant(null);
    case 'array':
      return schema.prefixItems === undefined
        ? fc.array(of(schema.items === false ? {} : (schema.items ?? {})), {
            minLength: schema.minItems ?? 0,
            maxLength: Math.max(schema.minItems ?? 0, MOST_ITEMS),
          })
        : fc.tuple(...schema.prefixItems.map(of));
    default: {
      const { properties = {}, required = [] } = schema;
      const members = Object.fromEntries(Object.entries(properties).map(([name, member]) => [name, of(member)]));
      return fc.record(members, { requiredKeys: required.filter((name) => name in members) });
    }
  }
}

const byPattern = new Map<string, fc.Arbitrary<string>>();

/** Cached, because compiling a pattern is slow and many fields share one. */
function matching(pattern: string): fc.Arbitrary<string> {
  const arbitrary = byPattern.get(pattern) ?? fc.stringMatching(new RegExp(pattern));
  byPattern.set(pattern, arbitrary);
  return arbitrary;
}

function text({ format, pattern, minLength = 0, maxLength = MOST_CHARACTERS }: JsonSchema): fc.Arbitrary<unknown> {
  if (format === 'date-time') {
    const range = { min: new Date('1970-01-01'), max: new Date('2100-01-01'), noInvalidDate: true };
    return fc.date(range).map((date) => date.toISOString());
  }
  if (format === 'uuid') return fc.uuid();
  // Patterns with properties of Unicode are none that can be made from.
  if (pattern !== undefined && !/\\p|\(\?/i.test(pattern)) return matching(pattern);
  return fc.string({ minLength, maxLength: Math.max(minLength, Math.min(maxLength, MOST_CHARACTERS)) });
}
