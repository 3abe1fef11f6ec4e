import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { canFire, findUnmatchedParts, hasOptionalParts } from '../../../console/pages/rules/template-defaults.ts';
import { parseRuleInput } from '../../../control/alerting/rules/parse-rules.ts';
import { checkRuleSet } from '../../../control/alerting/rules/rule-sets.ts';
import { findVisibleRule } from '../../../control/alerting/rules/visible-rules.ts';
import { withDeviceCounts } from '../../../control/alerting/rules/watched-devices.ts';
import { HealthSnapshotReader } from '../../../control/system/health/snapshot.ts';
import { RULE_TEMPLATES, type RuleTemplate } from '../../../core/detection/rules/rule-templates.ts';
import { RuleCoverageAnalyser } from '../../../core/health/rule-coverage-analyser.ts';
import { metricName } from '../../../testbed/readings/packs.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { readTransitions } from '../../support/detecting.ts';
import { ObservedRegion } from '../../support/observed-region.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';

const above = (metric: string, unit: string, limit: number) => ({
  kind: 'threshold',
  id: metric,
  headline: 'Too high',
  scope: { metrics: [metric] },
  severity: 'Severe',
  when: 'above',
  unit,
  limit,
  clear_limit: limit,
});
const HUMID = above('humidity', '%', 70);
const FULL = above('level', 'm', 3);

let stores: WorkerStores;

before(async () => {
  stores = await openWorkerStores();
  const region = await ObservedRegion.open(
    stores,
    [HUMID, FULL].map((rule) => valueOf(parseRuleInput(rule))),
  );
  const reading = (metric: string, value: number | string, unit?: string) => ({
    metric: metricName(metric),
    timeUs: Date.now() * 1000,
    value,
    ...(unit !== undefined && { unit }),
  });
  await region.send(
    { device: 'north-1', readings: [reading('humidity', 92, '%RH'), reading('level', 1, 'm')] },
    {
      device: 'south-1',
      readings: [reading('humidity', 50, '%'), reading('level', 40, '%'), reading('battery', 80, '%')],
    },
    { device: 'nowhere-1', readings: [reading('level', 'full'), reading('temperature', 20, 'Cel')] },
  );
  await region.project();
});
after(async () => await stores[Symbol.asyncDispose]());

const check = async (rules: RuleTemplate['rules']) =>
  (await checkRuleSet(stores, ADMIN, rules, { language: 'en', devices: true })).items;

test('a rule in % watches a humidity in %RH', async () => {
  const [{ watched, warnings } = assert.fail()] = await check([HUMID]);
  assert.deepEqual([watched?.total, watched?.outside, watched?.skipped], [2, 1, undefined]);
  assert.doesNotMatch(warnings.join(), /skips/);
  const alerts = (await readTransitions(stores.redis)).map(
    ({ transition }) => `${transition.rule} ${transition.subject}`,
  );
  assert.deepEqual(alerts, ['humidity north-1']);
});

test('a device with another unit, or with texts, is skipped and not watched', async () => {
  const formula = {
    ...FULL,
    id: 'f',
    kind: 'formula',
    scope: {},
    formula: 'x',
    inputs: { x: { metric: 'level', unit: 'm' } },
  };
  for (const { watched } of await check([FULL, formula])) {
    assert.deepEqual([watched?.total, watched?.items.map(({ device }) => device)], [1, ['north-1']]);
    assert.deepEqual(
      watched?.skipped?.items.map(({ device, reason }) => `${device} ${reason}`),
      ['nowhere-1 not_a_number', 'south-1 wrong_unit'],
    );
  }
  const stored = valueOf(await findVisibleRule(stores, ADMIN, FULL.id));
  const [counted] = await withDeviceCounts(stores.database, ADMIN, [stored]);
  assert.deepEqual([counted?.devices, counted?.skipped_devices], [1, 2]);
});

test('no template proposes to enable a rule that health reports as a problem', async () => {
  const { model } = await new HealthSnapshotReader(stores).read();
  const proposed: string[] = [];
  for (const template of RULE_TEMPLATES) {
    const omitted = hasOptionalParts(template.rules) ? findUnmatchedParts(await check(template.rules)) : [];
    const included = template.rules.filter((_, index) => !omitted.includes(index));
    if (!(await check(included)).every(canFire)) continue;
    const rules = included.map((rule) => valueOf(parseRuleInput(rule)));
    const analyser = new RuleCoverageAnalyser({ ...model.registry, rules });
    const findings = rules.flatMap((rule) => analyser.check(rule, undefined, Date.now()));
    assert.deepEqual(
      findings.filter(({ level }) => level === 'problem' || level === 'setup'),
      [],
      template.id,
    );
    proposed.push(...rules.map(({ id }) => id));
  }
  for (const id of ['value-out-of-range', 'battery-level', 'warms-fast', 'water-high'])
    assert.ok(proposed.includes(id), id);
});
