import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { isDeviceInRuleScope, parseZoneAreas, RuleIndex } from '../../../../../core/detection/engine/rule-index.ts';
import { withExceptions } from '../../../../../core/detection/rules/exceptions.ts';
import { deviceRuleSchema, ruleSchema, type Rule } from '../../../../../core/detection/rules/rule.ts';

const NAMES = ['a', 'b', 'c'];
const some = fc.option(fc.uniqueArray(fc.constantFrom(...NAMES), { maxLength: 3 }), { nil: undefined });
const scope = fc.record({
  metrics: fc.uniqueArray(fc.constantFrom('x', 'y', 'z'), { minLength: 1, maxLength: 3 }),
  devices: some,
  zones: some,
  tags: some,
});

test('the rules that are found are those that a look at each of them would find, each once', async () => {
  const target = fc.record({
    device: fc.constantFrom(...NAMES),
    zones: fc.uniqueArray(fc.constantFrom(...NAMES)),
    tags: fc.uniqueArray(fc.constantFrom(...NAMES)),
  });
  await fc.assert(
    fc.property(
      fc.array(scope, { maxLength: 20 }),
      target,
      fc.constantFrom('x', 'y', 'z'),
      (scopes, device, metric) => {
        const rules = scopes.map((each, index) =>
          deviceRuleSchema.parse({
            kind: 'threshold',
            id: `rule-${index}`,
            version: 1,
            enabled: index % 5 !== 4,
            scope: each,
            severity: 'Minor',
            headline: 'Rule',
            when: 'above',
            limit: 1,
            clear_limit: 0,
          }),
        );
        const expected = withExceptions(rules).filter(
          (rule) =>
            rule.enabled &&
            'metrics' in rule.scope &&
            rule.scope.metrics.includes(metric) &&
            isDeviceInRuleScope(rule, device),
        );
        const found = new RuleIndex(rules).rulesFor(metric, device);
        assert.deepEqual([...found].map(({ id }) => id).sort(), expected.map(({ id }) => id).sort());
      },
    ),
  );
});

test('an area that is none is left out', () => {
  const areas = parseZoneAreas([
    [
      'good',
      {
        type: 'MultiPolygon',
        coordinates: [
          [
            [
              [0, 0],
              [1, 0],
              [0, 1],
              [0, 0],
            ],
          ],
        ],
      },
    ],
    ['bad', { type: 'Point', coordinates: [0, 0] }],
    ['none', undefined],
  ]);
  assert.deepEqual([...areas.keys()], ['good']);
});

test('rules are found by their ids, quorums apart, and those that emit triggers by what they look at', () => {
  const common = { version: 1, severity: 'Minor', headline: 'Rule' };
  const ofMetric = (id: string, metrics: readonly string[], changes: object) =>
    ruleSchema.parse({
      kind: 'threshold',
      id,
      ...common,
      scope: { metrics },
      when: 'above',
      limit: 1,
      clear_limit: 0,
      ...changes,
    });
  const quorum = { kind: 'quorum', id: 'q', ...common, triggers: ['t'], k: 2, within_m: 1, window_s: 1 };
  const rules = [
    ofMetric('t', ['x', 'y'], { emits: 'trigger' }),
    ofMetric('a', ['x'], { enabled: false }),
    ruleSchema.parse(quorum),
    ruleSchema.parse({ kind: 'geofence', id: 'g', ...common, zone: 'z', when: 'inside' }),
  ];
  const index = new RuleIndex(rules);
  const target = { device: 'dev-1', zones: [], tags: [] };
  const idsOf = (found: readonly Rule[]) => found.map(({ id }) => id);
  assert.deepEqual([idsOf(index.quorums), idsOf(index.deviceRules)], [['q'], ['t', 'a', 'g']]);
  assert.deepEqual([index.find('a')?.id, index.find('q')], ['a', undefined]);
  assert.deepEqual([index.emitsTriggers('t'), index.emitsTriggers('a'), index.hasTriggerRules], [true, false, true]);
  assert.deepEqual(idsOf(index.triggerRulesFor(['x', 'y', 'z'], target)), ['t']);
  assert.deepEqual(idsOf(index.rulesFor('@position', target)), ['g']);
  assert.equal(new RuleIndex(rules.slice(1)).hasTriggerRules, false);
  assert.deepEqual(new RuleIndex(rules.slice(1)).triggerRulesFor(['x'], target), []);
  assert.equal(index.areaOf('z'), undefined);
});
