import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ruleSchema, type Rule } from '../../../../core/detection/rules/rule.ts';
import { consumptionLimit } from '../../../support/consumption-limit.ts';
import { HISTORY_START_S, tellHistory, type HistoryStep } from '../../../support/shard-history.ts';

const HOUR = 3600;
const DAILY = { ...consumptionLimit({ above: 500, per: 'day' }), repeat_every_s: undefined };
const HOURLY = { ...consumptionLimit({ above: 100, per: 'hour' }), repeat_every_s: undefined };

const reads = (at: number, value: number): HistoryStep => ({ at, readings: [['water', at, value]] });
const every = (seconds: number, ...values: number[]) => values.map((value, index) => reads(index * seconds, value));
const usOf = (seconds: number): number => (HISTORY_START_S + seconds) * 1e6;
const restartAt = (seconds: number) => ({
  restarts: [{ metric: 'water', from_us: usOf(seconds), to_us: usOf(seconds) }],
});

/** The same alerts must come from a worker that is replaced after every step. */
async function tell(rules: readonly Rule[], steps: readonly HistoryStep[]): Promise<readonly string[]> {
  const told = await tellHistory(rules, steps);
  assert.deepEqual(await tellHistory(rules, steps, { keptBehind: 0, twice: true }), told);
  return told;
}

test("a burst on a meter's first day alerts at once, and ends when it has left the window", async () => {
  const hourly = Array.from({ length: 26 }, (_, hour) => reads((hour + 1) * HOUR, 700));
  const told = await tell([DAILY], [...every(60, 0, 200, 500, 700), ...hourly]);
  assert.deepEqual(told, ['raised@180', `cleared@${25 * HOUR}`]);
});

test('a reset, a rollover and a dropout of any length raise nothing, and counting goes on after them', async () => {
  assert.deepEqual(await tell([DAILY], every(600, 99_700, 99_990, 10, 200, 230)), ['raised@2400']);
  assert.deepEqual(await tell([HOURLY], every(600, 48_000, 48_050, 0, 0, 48_090, 48_101)), ['raised@3000']);
  assert.deepEqual(await tell([DAILY], every(600, 300, 400, 0, 600)), []);
  assert.deepEqual(await tell([DAILY], every(600, 1000, 1010, 3, 1200)), []);
  assert.deepEqual(await tell([HOURLY], every(24 * HOUR, 48_000, 0, 0, 0, 0, 48_900)), []);
});

test('a dropout does not end an alert, but a meter that stays at zero does', async () => {
  assert.deepEqual(await tell([HOURLY], every(1500, 48_000, 48_200, 0, 0, 49_000)), ['raised@1500']);
  const shutOff = every(1500, 48_000, 48_200, 0, 0, 0, 300);
  assert.deepEqual(await tell([HOURLY], shutOff), ['raised@1500', 'cleared@6000', 'raised@7500']);
});

test("a gap's consumption is spread over it, and a backlog is evaluated", async () => {
  assert.deepEqual(await tell([DAILY], every(72 * HOUR, 1000, 2400)), []);
  assert.deepEqual(await tell([DAILY], every(72 * HOUR, 1000, 2600)), [`raised@${72 * HOUR}`]);
  const backlog: HistoryStep = {
    at: 2 * HOUR,
    readings: [
      ['water', 600, 1300],
      ['water', 1200, 1600],
    ],
  };
  assert.deepEqual(await tell([DAILY], [reads(0, 1000), backlog, { at: 2 * HOUR + 60 }]), ['raised@1200']);
});

test("a new meter's jump raises nothing, and ends its alert if it is recorded afterwards", async () => {
  const recorded = { at: 90, devices: [restartAt(90)] };
  const swap = [...every(60, 1000, 1300), recorded, reads(120, 90_000), reads(180, 90_100), reads(240, 90_201)];
  assert.deepEqual(await tell([DAILY], swap), ['raised@240']);
  const afterwards = [
    ...every(60, 1000, 1010, 90_000, 90_010),
    { at: 200, devices: [restartAt(120)] },
    reads(240, 90_020),
  ];
  assert.deepEqual(await tell([DAILY], afterwards), ['raised@120', 'cleared@240']);
});

test('a second new meter, or one after a burst, changes only its own step, however dense the readings are', async () => {
  const dense = Array.from({ length: 100 }, (_, second) => reads(second, 1000 + second));
  const both = { restarts: [...restartAt(100).restarts, ...restartAt(102).restarts] };
  const twice = [
    ...dense,
    { at: 99.5, devices: [restartAt(100)] },
    reads(100, 5000),
    reads(101, 5001),
    reads(102, 9000),
  ];
  const corrected = [reads(103, 9001), { at: 104, devices: [both] }, reads(105, 9002)];
  assert.deepEqual(await tellHistory([DAILY], [...twice, ...corrected]), ['raised@102', 'cleared@105']);
  const afterBurst = [...dense, reads(100, 1700), reads(101, 1701), reads(102, 9000), reads(103, 9001)];
  const recorded = [{ at: 104, devices: [restartAt(102)] }, reads(105, 9002)];
  assert.deepEqual(await tellHistory([DAILY], [...afterBurst, ...recorded]), ['raised@100']);
});

test('replaced hardware and a calibration raise nothing', async () => {
  const replaced = { replaced_ms: usOf(90) / 1000, hardware_since_ms: usOf(100) / 1000 };
  const start = every(60, 1000, 1010);
  const steps = [...start, { at: 100, devices: [replaced] }, reads(120, 90_000), reads(180, 90_600)];
  assert.deepEqual(await tellHistory([DAILY], steps), ['raised@180']);
  const from = new Date(usOf(90) / 1000).toISOString();
  const calibrations = [{ metric: 'water', offset: 5000, in_force_from: from, ended_at: null, due_on: '2030-01-01' }];
  assert.deepEqual(await tell([DAILY], [...start, { at: 70, devices: [{ calibrations }] }, reads(120, 1020)]), []);
});

test('a deleted spike no longer counts, but what was used around it does', async () => {
  const voided = [{ metric: 'water', from_ms: usOf(120) / 1000, to_ms: usOf(180) / 1000 }];
  const steps = [...every(60, 1000, 1300, 99_999, 1310, 1320), { at: 250, devices: [{ voided }] }];
  const told = await tell([DAILY], [...steps, reads(300, 1330), reads(360, 1501)]);
  assert.deepEqual(told, ['raised@120', 'cleared@300', 'raised@360']);
});

test('deleting a wrong first reading ends its alert', async () => {
  const voided = [{ metric: 'water', from_ms: usOf(0) / 1000, to_ms: usOf(90) / 1000 }];
  const steps = [...every(60, 0, 48_010, 48_020), { at: 130, devices: [{ voided }] }, reads(180, 48_025)];
  assert.deepEqual(await tell([DAILY], [...steps, reads(240, 48_700)]), ['raised@60', 'cleared@180', 'raised@240']);
});

test('a device that was disabled or replaced goes on from its stored readings', async () => {
  const recent = [
    {
      metric: 'water',
      readings: [
        [usOf(0), 1000],
        [usOf(60), 1400],
      ],
    },
  ];
  const start = every(60, 1000, 1400);
  const paused = [
    { at: 70, devices: [{ disabled: true }] },
    { at: 80, devices: [{ recent }] },
  ];
  assert.deepEqual(await tell([DAILY], [...start, ...paused, reads(120, 1510)]), ['raised@120']);
  const replaced = { recent, ...restartAt(90), replaced_ms: usOf(90) / 1000, hardware_since_ms: usOf(100) / 1000 };
  const steps = [...start, { at: 100, devices: [replaced] }, reads(120, 7000), reads(180, 7090), reads(240, 7110)];
  assert.deepEqual(await tellHistory([DAILY], steps), ['raised@240']);
});

test('a new limit starts from the last reading, and a nearer one keeps what the inherited one has counted', async () => {
  assert.deepEqual(await tell([], [reads(0, 1000), { at: 30, rules: [DAILY] }, reads(60, 1600)]), ['raised@60']);
  const own = consumptionLimit({ above: 400, per: 'day', device: 'dev-1' }, 'own');
  const steps = [...every(60, 1000, 1200, 1390), { at: 150, rules: [DAILY, own] }, reads(180, 1410)];
  assert.deepEqual(await tell([DAILY], steps), ['raised@180']);
});

test('an alert ends after its limit is raised, and after a limit on the total becomes one on consumption', async () => {
  const wider = consumptionLimit({ above: 5000, per: 'day' }, DAILY.id, 2);
  const steps = [...every(60, 1000, 1600), { at: 90, rules: [wider] }, reads(120, 1610)];
  assert.deepEqual(await tell([DAILY], steps), ['raised@60', 'cleared@120']);
  const { id, headline, severity, scope, limit_for: level } = DAILY;
  const condition = { kind: 'threshold', when: 'above', limit: 500, clear_limit: 490 };
  const onTotal = ruleSchema.parse({ id, version: 1, headline, severity, scope, limit_for: level, ...condition });
  assert.deepEqual(await tell([onTotal], steps), ['raised@0', 'cleared@120']);
});
