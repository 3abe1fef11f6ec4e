import assert from 'node:assert/strict';
import { test } from 'node:test';
import { z } from 'zod';
import { parseRuleInput } from '../../../control/alerting/rules/parse-rules.ts';
import { parseInput } from '../../../control/outcome.ts';
import { parseZoneCollection } from '../../../core/geo/zone-collection.ts';
import { parseJsonText } from '../../../core/text/parse-json-text.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { createServer } from '../../../services/api/http/create-server.ts';

const nested = (depth: number): string => `${'['.repeat(depth)}${']'.repeat(depth)}`;
const repeated = (count: number, item: unknown): unknown[] => Array.from({ length: count }, () => item);

test('the API refuses a deeply nested body with 422', async (t) => {
  const server = createServer(createLogger('api', 'silent'));
  t.after(() => server.close());
  server.post('/', { config: { access: 'public' }, schema: { body: z.unknown() } }, () => 'accepted');
  const post = (payload: string) =>
    server.inject({ method: 'POST', url: '/', headers: { 'content-type': 'application/json' }, payload });
  const deep = await post(nested(20_000));
  assert.equal(deep.statusCode, 422);
  assert.match(deep.body, /the body is nested more than 64 levels deep/);
  assert.equal((await post(nested(64))).statusCode, 200);
  assert.equal((await post(JSON.stringify([`"${'['.repeat(100)}`]))).statusCode, 200);
  assert.equal((await post('{"__proto__": {}}')).statusCode, 400);
  assert.match((await post('["a", ["\\u0000"]]')).body, /"pointer":"\/1\/0"/);
});

test('a JSON file is refused for its depth, fields or containers', () => {
  const fields = JSON.stringify(Object.fromEntries(repeated(10_001, 0).entries()));
  assert.deepEqual(
    [parseJsonText(nested(65)), parseJsonText(fields), parseJsonText('[{},{},{}]', 3)].map(
      (json) => json.ok || json.error,
    ),
    [
      'it is nested more than 64 levels deep',
      'it has an object with more than 10000 fields',
      'it has more than 3 lists and objects',
    ],
  );
});

test('the length of a list is checked before its items', () => {
  let checked = 0;
  const schema = z.object({
    list: z
      .array(z.number().refine(() => (checked += 1)))
      .max(3, 'is too long')
      .optional(),
  });
  const parsed = parseInput(schema, { list: [1, 2, 3, 4] });
  assert.deepEqual([parsed.ok || parsed.error.detail, checked], ['list is too long', 0]);
});

test('a list without a limit is accepted whole, or checked only until it is known to be invalid', () => {
  let checked = 0;
  const schema = z.array(z.number().refine((value) => (checked += 1) > 0 && value > 0));
  assert.deepEqual(parseInput(schema, repeated(5000, 1)), { ok: true, value: repeated(5000, 1) });
  checked = 0;
  const late = parseInput(schema, [...repeated(200, 1), ...repeated(5000, 0)]);
  assert.deepEqual(late.ok || late.error.errors?.map(({ pointer }) => pointer), ['/200']);
  assert.ok(checked < 500, `${checked} items were checked`);
  const rule = parseRuleInput({ kind: 'absence', scope: { metrics: ['t'], devices: repeated(5000, 0) } });
  assert.equal(rule.ok || rule.error.errors?.length, 100);
});

test('zones may be detailed, but not nested without end, and their problems are listed up to a limit', () => {
  const ring = Array.from({ length: 200_000 }, (_, at) => [Math.cos(at / 32_000), Math.sin(at / 32_000)]);
  let geometry: object = { type: 'Polygon', coordinates: [[...ring, ring[0]]] };
  assert.equal(parseZoneCollection(geometry, { fileName: 'coast' }).ok, true);
  for (let depth = 0; depth < 10_000; depth += 1) geometry = { type: 'GeometryCollection', geometries: [geometry] };
  const deep = parseZoneCollection(geometry, { fileName: 'coast' });
  assert.match(deep.ok ? '' : deep.error.join(), /nested more than 32 deep$/);
  const many = parseZoneCollection(repeated(5000, {}));
  assert.equal(many.ok || many.error.length, 100);
});
