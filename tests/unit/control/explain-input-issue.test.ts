import assert from 'node:assert/strict';
import { test } from 'node:test';
import { z } from 'zod';
import { parseInput } from '../../../control/outcome.ts';

const severity = z.enum(['Severe', 'Minor']);
const schema = z.strictObject({
  name: z.string().max(3),
  limit: z.int().min(1).optional(),
  severity: z.union([severity, z.array(severity)]).optional(),
  own: z.string('must be a colour').optional(),
});

test('a validation error reads as a sentence about the field', () => {
  const cases: readonly (readonly [unknown, string])[] = [
    [{}, 'name is missing'],
    [{ name: 1 }, 'name must be a string'],
    [{ name: 'long', limit: 0 }, 'name must have at most 3 characters; limit must be at least 1'],
    [{ name: 'a', severity: 'bad' }, 'severity must be one of Severe, Minor'],
    [{ name: 'a', own: 1 }, 'own must be a colour'],
    [{ name: 'a', nmae: 1 }, 'the input has an unknown field: "nmae"'],
  ];
  for (const [input, detail] of cases) {
    const parsed = parseInput(schema, input);
    assert.equal(parsed.ok || parsed.error.detail, detail);
  }
});
