import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { effectiveLimitsOf } from '../../../../../control/alerting/limits/list-limits.ts';
import { RuleIndex } from '../../../../../core/detection/engine/rule-index.ts';
import { isLimit, isRangeOfDevices } from '../../../../../core/detection/rules/exceptions.ts';
import { thresholdRule } from '../../../../../testbed/registry/threshold-rule.ts';

const METRICS = ['x', 'y'];
const DEVICES = ['a', 'b'];
const SITES = ['barn', 'cellar'];
const RANGES = ['range-0', 'range-1'];
const COMMON = { status: 'Actual', limit: 8, clear_limit: 8 } as const;

const mostlyTrue = fc.constantFrom(true, true, true, false);
const targets = METRICS.flatMap((metric) => [
  { limit_for: 'all' as const, scope: { metrics: [metric] } },
  ...SITES.map((site) => ({ limit_for: 'site' as const, scope: { metrics: [metric], zones: [site] } })),
  ...DEVICES.map((device) => ({ limit_for: 'device' as const, scope: { metrics: [metric], devices: [device] } })),
]);
const limits = targets.map((target, index) =>
  fc
    .record({
      enabled: mostlyTrue,
      exempt: target.limit_for === 'all' ? fc.constant(false) : fc.boolean(),
      overrides: target.limit_for === 'device' ? fc.subarray(RANGES) : fc.constant(undefined),
    })
    .map((fields) => thresholdRule({ id: `limit-${index}`, ...COMMON, ...target, ...fields })),
);
const ranges = RANGES.map((id) =>
  fc
    .record({
      enabled: mostlyTrue,
      scope: fc.record({
        metrics: fc.subarray(METRICS, { minLength: 1 }),
        devices: fc.option(fc.subarray(DEVICES, { minLength: 1 }), { nil: undefined }),
      }),
    })
    .map((fields) => thresholdRule({ id, ...COMMON, or_below: { limit: 2, clear_limit: 2 }, ...fields })),
);
const anyRules = fc.tuple(...limits, ...ranges).chain((all) => fc.shuffledSubarray(all));

test('the engine evaluates the limit that the API shows, and no other limit', async () => {
  const anySite = fc.subarray(SITES, { maxLength: 1 });
  await fc.assert(
    fc.property(anyRules, fc.constantFrom(...DEVICES), anySite, (rules, device, zones) => {
      const selecting = rules.filter(
        (rule) =>
          rule.kind === 'threshold' &&
          (rule.scope.devices?.includes(device) ?? true) &&
          (rule.scope.zones?.some((zone) => zones.includes(zone)) ?? true),
      );
      for (const metric of METRICS) {
        const shown = effectiveLimitsOf(selecting, device).get(metric);
        const evaluated = new RuleIndex(rules).rulesFor(metric, { device, zones, tags: [] });
        const evaluatedLimits = evaluated.filter((rule) => isLimit(rule)).map(({ id }) => id);
        const evaluatedRanges = evaluated.filter((rule) => isRangeOfDevices(rule)).map(({ id }) => id);
        assert.deepEqual(evaluatedLimits, shown === undefined || shown.exempt || shown.shared ? [] : [shown.rule]);
        // Beside a device's own limit, a range that it does not override applies like any ordinary rule.
        if (shown?.shared === true) assert.ok(evaluatedRanges.includes(shown.rule));
        else if (shown?.limit_for !== 'device') assert.deepEqual(evaluatedRanges, []);
      }
    }),
    { numRuns: 1000 },
  );
});
