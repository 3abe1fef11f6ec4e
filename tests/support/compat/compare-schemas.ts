import { isDeepStrictEqual } from 'node:util';

const LOWER_BOUNDS = ['minimum', 'exclusiveMinimum', 'minLength', 'minItems', 'minProperties'] as const;
const UPPER_BOUNDS = ['maximum', 'exclusiveMaximum', 'maxLength', 'maxItems', 'maxProperties'] as const;
/** Ignoring one of these would hide breaking changes. */
const UNSUPPORTED = ['$ref', 'allOf', 'not', 'if', 'patternProperties', 'dependentRequired'];

type Bounds = Partial<Record<(typeof LOWER_BOUNDS)[number] | (typeof UPPER_BOUNDS)[number], number>>;

/** The subset of JSON Schema that zod generates. */
export interface Schema extends Bounds {
  readonly type?: string | readonly string[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly default?: unknown;
  readonly format?: string;
  readonly pattern?: string;
  readonly multipleOf?: number;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: Schema | boolean;
  readonly propertyNames?: Schema;
  readonly items?: Schema | boolean;
  readonly prefixItems?: readonly Schema[];
}

/** `alert-output` is output whose enums gain no values: subscribers switch on them to decide whether to warn. */
export type Direction = 'input' | 'output' | 'alert-output';

/** Lists the changes that break a program written against `released`. */
export function compareSchemas(released: Schema, current: Schema, direction: Direction, path: string): string[] {
  const [before, after] = [listVariants(released), listVariants(current)];
  const compare = (old: Schema, now: Schema): string[] => compareVariants(old, now, direction, path);
  const fits = (old: Schema, now: Schema): boolean => (direction === 'input' ? covers(now, old) : covers(old, now));
  const lost = before
    .filter((old) => direction === 'input' || old.type !== 'null')
    .flatMap(
      (old) =>
        shortest(after.filter((now) => fits(old, now)).map((now) => compare(old, now))) ?? [
          `${path}: type ${String(old.type ?? 'any')} removed`,
        ],
    );
  if (direction === 'input') {
    const keepsDefault = released.default === undefined || isDeepStrictEqual(released.default, current.default);
    return keepsDefault ? lost : [...lost, `${path}: default changed`];
  }
  if (lost.length > 0) return lost;
  return after.flatMap((now) => {
    const candidates = before.filter((old) => fits(old, now));
    if (candidates.length === 0) return [`${path}: type ${String(now.type ?? 'any')} added`];
    // A new member of an existing union is the same kind of change as a new enum value.
    if (after.length === 1 || (direction === 'output' && candidates.length > 1)) return [];
    return candidates.some((old) => compare(old, now).length === 0) ? [] : [`${path}: variant added`];
  });
}

function shortest(lists: string[][]): string[] | undefined {
  return lists.sort((a, b) => a.length - b.length)[0];
}

/** Flattens unions into schemas with one type each. */
function listVariants(schema: Schema): readonly Schema[] {
  const unsupported = UNSUPPORTED.find((keyword) => keyword in schema);
  if (unsupported !== undefined) throw new Error(`the schema comparison does not support ${unsupported}`);
  const union = schema.anyOf ?? schema.oneOf;
  if (union !== undefined) return union.flatMap(listVariants);
  return typeof schema.type === 'object' ? schema.type.map((type) => ({ ...schema, type })) : [schema];
}

function covers({ type: wide }: Schema, { type: narrow }: Schema): boolean {
  return wide === undefined || wide === narrow || (wide === 'number' && narrow === 'integer');
}

function compareVariants(old: Schema, now: Schema, direction: Direction, path: string): string[] {
  const own = [...compareEnums(old, now, direction), ...compareConstraints(old, now, direction)];
  const nested = (before: Schema | boolean = {}, after: Schema | boolean = {}, suffix = ''): string[] =>
    typeof before === 'boolean' || typeof after === 'boolean' || isDeepStrictEqual(before, after)
      ? []
      : compareSchemas(before, after, direction, `${path}${suffix}`);
  return [
    ...own.map((change) => `${path}: ${change}`),
    ...compareFields(old, now, direction, path),
    ...nested(old.items, now.items, '[]'),
    ...(old.prefixItems ?? []).flatMap((item, index) => nested(item, now.prefixItems?.[index], `[${index}]`)),
    ...nested(old.additionalProperties, now.additionalProperties, '.*'),
    ...nested(old.propertyNames, now.propertyNames, ' keys'),
  ];
}

function compareEnums(old: Schema, now: Schema, direction: Direction): string[] {
  const [before, after] = [old, now].map((schema) => ('const' in schema ? [schema.const] : schema.enum));
  if (before === undefined) return direction === 'input' && after !== undefined ? ['restricted to an enum'] : [];
  if (after === undefined) return direction === 'alert-output' ? ['no longer an enum'] : [];
  const added = direction === 'alert-output' ? after.filter((value) => !before.includes(value)) : [];
  return [
    ...before.filter((value) => !after.includes(value)).map((value) => `value ${String(value)} removed`),
    ...added.map((value) => `value ${String(value)} added`),
  ];
}

function compareConstraints(old: Schema, now: Schema, direction: Direction): string[] {
  if (direction !== 'input') return old.format === undefined || old.format === now.format ? [] : ['format changed'];
  const exact = (['format', 'pattern', 'multipleOf'] as const).filter((key) => key in now && now[key] !== old[key]);
  return [
    ...LOWER_BOUNDS.filter((key) => (now[key] ?? -Infinity) > (old[key] ?? -Infinity)).map((key) => `${key} raised`),
    ...UPPER_BOUNDS.filter((key) => (now[key] ?? Infinity) < (old[key] ?? Infinity)).map((key) => `${key} lowered`),
    ...exact.map((key) => `${key} changed`),
    ...(now.additionalProperties === false && old.additionalProperties !== false ? ['unknown fields rejected'] : []),
  ];
}

function compareFields(old: Schema, now: Schema, direction: Direction, path: string): string[] {
  const [before, after] = [old.required ?? [], now.required ?? []];
  const changed = Object.entries(old.properties ?? {}).flatMap(([name, schema]) => {
    const [field, current] = [`${path}.${name}`, now.properties?.[name]];
    if (current === undefined) return [`${field}: removed`];
    if (direction !== 'input' && before.includes(name) && !after.includes(name)) return [`${field}: now optional`];
    return compareSchemas(schema, current, direction, field);
  });
  const demanded = direction === 'input' ? after.filter((name) => !before.includes(name)) : [];
  return [...changed, ...demanded.map((name) => `${path}.${name}: now required`)];
}
