import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { backtestRule } from '../../../control/alerting/backtest/backtest-rule.ts';
import { POSTGRES_SERVER_BUDGET } from '../../../control/alerting/backtest/database-budget.ts';
import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { packOf } from '../../support/admitted-packs.ts';
import { createReadingsStore } from '../../support/persisting.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';

/** The period is the minutes 0 to 60. */
const START_MS = (Math.floor(Date.now() / 60_000) - 600) * 60_000;
const us = (minute: number): number => START_MS * 1000 + minute * 60e6;
const iso = (minute: number): string => new Date(us(minute) / 1000).toISOString();
const minuteOf = (time: string | null): number | string =>
  time === null ? '' : (Date.parse(time) - START_MS) / 60_000;

/** Messages, each as `minute:value,…`, with `@minute` if it arrived later; and the alerts of 8 for 10 minutes. */
const HISTORIES: Readonly<Record<string, readonly [messages: string, alerts: string]>> = {
  'uploaded-in-period': ['5:4,10:12,30:4@50', '20..30'],
  'uploaded-afterwards': ['-90:12,-70:4,10:12,30:4,70:12,90:4@300', '20..30'],
  'uploaded-in-parts': ['10:12@100 30:4@100.05', '20..30'],
  'behind-newer': ['1:4 45:4 10:12,30:4@50', '20..30'],
  'behind-an-alert': ['1:4 35:12 46:12 10:12,30:4@50 55:4', '20..30 45..55'],
  'measured-earlier': ['-200:4 -100:12,-80:4@10', '-90..-80'],
  'held-at-start': ['-300:12 20:4', '0..20'],
  'held-throughout': ['-300:12', '0..'],
  'held-by-a-later-upload': ['-300:12,20:4@200', '0..20'],
  'run-across-start': ['-8:4 -6:12 -4:12 -2:12 2:12 6:12 8:4', '4..8'],
  'over-before-start': ['-300:12 -5:4', ''],
  'due-after-end': ['55:12', ''],
};

/** The pump was switched on three weeks before the period. */
const WELL = [
  ['pump', -30_000, 1],
  ['flow', -5, 4],
  ['flow', 10, 0],
  ['flow', 30, 4],
] as const;

let stores: WorkerStores;

before(async () => {
  stores = await openWorkerStores();
  await new Registry(stores.database).registerDevices(Object.keys(HISTORIES).map((id) => deviceRegistration(id)));
  const packs = Object.entries(HISTORIES).flatMap(([device, [messages]]) =>
    messages.split(' ').map((message) => {
      const [sent = '', arrived] = message.split('@');
      const readings = sent.split(',').map((each) => {
        const [minute = 0, value = 0] = each.split(':').map(Number);
        return numberReading('x', us(minute), value);
      });
      return packOf({ device, readings, receivedUs: us(Number(arrived ?? sent.split(':')[0])) });
    }),
  );
  await createReadingsStore(stores.database).store(packs);
  await new Registry(stores.database).registerDevices([deviceRegistration('well')]);
  await createReadingsStore(stores.database).store(
    WELL.map(([metric, minute, value]) =>
      packOf({ device: 'well', readings: [numberReading(metric, us(minute), value)], receivedUs: us(minute) }),
    ),
  );
});
after(async () => await stores[Symbol.asyncDispose]());

async function backtest(fields: object, isShared = false) {
  const common = { id: 'warm', version: 1, severity: 'Minor', headline: 'Warm', scope: { metrics: ['x'] } };
  const rule = ruleSchema.parse({ ...common, when: 'above', limit: 8, clear_limit: 8, ...fields });
  const { signal } = new AbortController();
  const outcome = await backtestRule(
    stores,
    ADMIN,
    { rule, period: 'day', span: { from: iso(0), to: iso(60) } },
    { signal, shutdown: signal, pace: { ...POSTGRES_SERVER_BUDGET, isShared }, reportProgress: async () => {} },
  );
  assert.ok(outcome !== undefined);
  return valueOf(outcome);
}

for (const isShared of [false, true]) {
  test(`a backtest finds the alerts of uploads and held values${isShared ? ', in small statements' : ''}`, async () => {
    const { told, skipped, readings } = await backtest({ kind: 'threshold', duration_s: 600 }, isShared);
    const alertsOf = (device: string): string =>
      told
        .filter((alert) => alert.device === device)
        .map(({ at, ended_at: endedAt }) => `${minuteOf(at)}..${minuteOf(endedAt)}`)
        .reverse()
        .join(' ');
    assert.deepEqual(
      Object.keys(HISTORIES).map((device) => [device, alertsOf(device)]),
      Object.entries(HISTORIES).map(([device, [, alerts]]) => [device, alerts]),
    );
    assert.deepEqual([skipped, readings], [[], 25]);
  });
}

test('a backtest says how many readings a rule skipped, and why', async () => {
  const scope = { metrics: ['x'], devices: ['uploaded-in-period', 'behind-newer'] };
  const { skipped } = await backtest({ kind: 'rate', over_s: 60, scope });
  assert.deepEqual(skipped, [{ rule: 'warm', reason: 'late', count: 5 }]);
});

test('a formula starts with the inputs from before the period, and names one that it never gets', async () => {
  const inputs = { p: { metric: 'pump' }, f: { metric: 'flow' } };
  const dry = { kind: 'formula', scope: {}, formula: 'p * (10 - f)', inputs, duration_s: 120 };
  const { told, peaks, untested } = await backtest(dry);
  assert.deepEqual(
    told.map(({ at, ended_at: endedAt }) => [minuteOf(at), minuteOf(endedAt)]),
    [[12, 30]],
  );
  assert.deepEqual([peaks, untested], [[{ at: iso(12), value: 10 }], undefined]);
  const misnamed = await backtest({ ...dry, inputs: { ...inputs, f: { metric: 'flux' } } });
  assert.deepEqual(misnamed.untested, [{ rule: 'warm', inputs: [{ name: 'f', metric: 'flux', status: 'missing' }] }]);
});
