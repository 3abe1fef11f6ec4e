import assert from 'node:assert/strict';
import { test } from 'node:test';
import { z } from 'zod';
import { compareSchemas, type Direction, type Schema } from '../../support/compat/compare-schemas.ts';

const [text, number] = [z.string(), z.number()];
const [a, ab, optionalA] = [z.object({ a: text }), z.object({ a: text, b: text }), z.object({ a: text.optional() })];
const [xy, xyz] = [z.enum(['x', 'y']), z.enum(['x', 'y', 'z'])];
const kinds = (...names: string[]) => z.union(names.map((name) => z.object({ kind: z.literal(name) })));

type Case = readonly [change: string, released: z.ZodType, current: z.ZodType, finding?: string];

const CASES: Readonly<Record<Direction, readonly Case[]>> = {
  input: [
    ['a removed field', ab, a, '$.b: removed'],
    ['a new required field', a, ab, '$.b: now required'],
    ['an optional field made required', optionalA, a, '$.a: now required'],
    ['another type', text, number, '$: type string removed'],
    ['integers in place of numbers', number, z.int(), '$: type number removed'],
    ['rejecting null', text.nullable(), text, '$: type null removed'],
    ['a removed enum value', xyz, xy, '$: value z removed'],
    ['an enum in place of text', text, xy, '$: restricted to an enum'],
    ['a removed union member', kinds('x', 'y', 'z'), kinds('x', 'y'), '$.kind: value z removed'],
    ['a higher minimum', number.min(1), number.min(2), '$: minimum raised'],
    ['a new length limit', text, text.max(9), '$: maxLength lowered'],
    ['a new pattern', text, text.regex(/x/), '$: pattern changed'],
    ['another default', number.default(1), number.default(2), '$: default changed'],
    ['rejecting unknown fields', a, a.strict(), '$: unknown fields rejected'],
    ['a new optional field', a, a.extend({ b: text.optional() })],
    ['a new enum value', xy, xyz],
    ['a wider range', z.int().max(1), number.max(2).nullable()],
  ],
  output: [
    ['a removed field', ab, a, '$.b: removed'],
    ['a removed optional field', optionalA, z.object({}), '$.a: removed'],
    ['a field removed from array items', z.array(ab), z.array(a), '$[].b: removed'],
    ['a field removed from a tuple', z.tuple([ab]), z.tuple([a]), '$[0].b: removed'],
    ['a field removed from map values', z.record(text, ab), z.record(text, a), '$.*.b: removed'],
    ['a field removed from a nullable object', ab.nullable(), a.nullable(), '$.b: removed'],
    ['a field made optional', a, optionalA, '$.a: now optional'],
    ['a field made optional by a union', ab, z.union([ab, a]), '$: variant added'],
    ['a value made nullable', text, text.nullable(), '$: type null added'],
    ['fractions in place of integers', z.int(), number, '$: type integer removed'],
    ['another format', z.iso.datetime(), z.iso.date(), '$: format changed'],
    ['a renamed enum value', xy, z.enum(['x', 'z']), '$: value y removed'],
    ['a new field', a, ab],
    ['a new enum value', xy, xyz],
    ['a new union member', kinds('x', 'y'), kinds('x', 'y', 'z')],
    ['a value that is never null any more', text.nullable(), text],
  ],
  'alert-output': [
    ['a new enum value', xy, xyz, '$: value z added'],
    ['text in place of an enum', xy, text, '$: no longer an enum'],
    ['a new union member', kinds('x', 'y'), kinds('x', 'y', 'z'), '$: variant added'],
    ['a new field with its own enum', a, a.extend({ b: xyz })],
  ],
};

for (const direction of ['input', 'output', 'alert-output'] as const) {
  const toSchema = (type: z.ZodType) =>
    z.toJSONSchema(type, { io: direction === 'input' ? 'input' : 'output' }) as Schema;
  for (const [change, released, current, finding] of CASES[direction]) {
    test(`${direction}: ${change} is ${finding === undefined ? 'compatible' : 'a breaking change'}`, () => {
      const found = compareSchemas(toSchema(released), toSchema(current), direction, '$');
      assert.deepEqual(found, finding === undefined ? [] : [finding]);
    });
  }
}

test('a keyword that the comparison cannot follow is an error', () => {
  assert.throws(() => compareSchemas({}, { $ref: '#/a' } as Schema, 'input', '$'), /does not support \$ref/);
});
