import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { toNumericReadings } from '../../../../contracts/redis/pack-readings.ts';
import { DetectionReplay } from '../../../../core/detection/engine/detection-replay.ts';
import { ruleSchema, type Rule } from '../../../../core/detection/rules/rule.ts';
import { HARBOUR } from '../../../support/harbour.ts';
import { HISTORY_START_S, packOfStep, tellHistory, type HistoryStep } from '../../../support/shard-history.ts';

/** TELLTALE_TEST_RUNS and TELLTALE_TEST_SEED look for more than a quick run can find. */
const RUNS = Number(process.env['TELLTALE_TEST_RUNS'] ?? 4);
const SEED = Number(process.env['TELLTALE_TEST_SEED'] ?? 20_261_217);
/** By then all that time alone makes true has been told. */
const QUIET_S = 200;

const DEVICES = ['dev-1', 'dev-2'];
const AREAS = new Map([['harbour', HARBOUR]]);
const WORLD = { devices: DEVICES.map((id) => ({ id })), areas: AREAS };

const common = { version: 1, severity: 'Minor', headline: 'Rule' };
const limits = { scope: { metrics: ['x', 'y'] }, when: 'above', limit: 5, clear_limit: 3 };
const level = { severity: 'Severe', limit: 7, clear_limit: 6 };
/** The histories begin at 22:15 UTC. */
const mutes = [{ from: '2023-11-14T22:15:20Z', until: '2023-11-14T22:15:50.5Z' }];
const schedule = {
  time_zone: 'Europe/London',
  windows: [
    { days: ['tue'], from: '22:16', to: '22:17' },
    { days: ['tue'], from: '22:18', to: '23:59' },
  ],
};

const RULES: readonly Rule[] = [
  { kind: 'threshold', id: 'high', ...limits },
  { kind: 'threshold', id: 'lasting', ...limits, duration_s: 4, clear_after_s: 6, levels: [level] },
  { kind: 'threshold', id: 'flapping', ...limits, clear_after_s: 1, flapping: { raises: 2, within_s: 20 } },
  { kind: 'threshold', id: 'muted', ...limits, duration_s: 2, mutes, levels: [level] },
  { kind: 'threshold', id: 'in-hours', ...limits, schedule, clear_after_s: 3 },
  { kind: 'threshold', id: 'repeated', ...limits, duration_s: 3, repeat_every_s: 5, mutes },
  { kind: 'threshold', id: 'repeated-in-order', ...limits, repeat_every_s: 2, lateness_s: 20, schedule },
  { kind: 'threshold', id: 'ordered', ...limits, duration_s: 3, clear_after_s: 3, lateness_s: 5, levels: [level] },
  { kind: 'threshold', id: 'gathered', ...limits, duration_s: 3, lateness_s: 3600 },
  { kind: 'rate', id: 'fast', ...limits, limit: 2, clear_limit: 1, over_s: 2 },
  {
    kind: 'deviation',
    id: 'odd',
    ...limits,
    scope: { metrics: ['x'] },
    measure: 'z_score',
    long_s: 5,
    noise_floor: 0.5,
  },
  { kind: 'geofence', id: 'away', zone: 'harbour', when: 'outside', duration_s: 3, clear_after_s: 2 },
  { kind: 'absence', id: 'silent', scope: { metrics: ['x'] }, absent_s: 6, mutes },
].map((rule) => ruleSchema.parse({ ...common, ...rule }));

/** Packs of two devices, each with a clock of its own, and pauses. */
const histories = fc
  .record({
    offsets: fc.tuple(fc.constantFrom(0, -299, -90, -0.4), fc.constantFrom(0, 30, 7.3, -45)),
    packs: fc.array(
      fc.record({
        afterS: fc.constantFrom(0.2, 0.9, 1, 2, 3.5, 7, 31),
        device: fc.constantFrom(0, 1),
        /** Before or after it is signed. */
        readings: fc.array(
          fc.tuple(
            fc.constantFrom('x', 'x', 'y'),
            fc.constantFrom(0, 0, 0, 0.3, -1, -2.5, -20, -70, 4),
            fc.integer({ min: 0, max: 9 }),
          ),
          { maxLength: 3 },
        ),
        position: fc.option(fc.integer({ min: 0, max: 9 })),
      }),
      { minLength: 1, maxLength: 25 },
    ),
  })
  .map(({ offsets, packs }): readonly HistoryStep[] => {
    let at = 100;
    const steps = packs.map(({ afterS, device, readings, position }): HistoryStep => {
      at = Math.round((at + afterS) * 1000) / 1000;
      if (readings.length === 0 && position === null) return { at };
      const created = Math.floor(at + offsets[device]);
      const times = new Map(readings.map((reading) => [`${reading[0]} ${reading[1]}`, reading]));
      return {
        at,
        created,
        device: DEVICES[device] ?? 'dev-1',
        readings: [...times.values()].map(([metric, offsetS, value]) => [metric, created + offsetS, value]),
        ...(position !== null && { position: [created, 46.5 + position / 5, 19.5] }),
      };
    });
    return [...steps, { at: at + QUIET_S }];
  });

/** What is told again depends on who was there to tell it; of several devices nobody promises an order. */
function alertsOf(told: readonly string[], rule: Rule): readonly string[] {
  const deviceOf = (line: string): string => line.split(' ').at(-1) ?? '';
  return told
    .filter((line) => !rule.id.startsWith('repeated') || !line.startsWith('updated'))
    .sort((a, b) => Number(deviceOf(a) === 'dev-2') - Number(deviceOf(b) === 'dev-2'));
}

function backtest(rule: Rule, steps: readonly HistoryStep[]): readonly string[] {
  const devices = DEVICES.map((device) => ({
    device,
    site: null,
    owner: null,
    position: undefined,
    status: 'Actual' as const,
    tags: [],
    zones: ['budapest'],
  }));
  const run = new DetectionReplay([rule], devices, AREAS);
  const found = steps.flatMap((step) => {
    const pack = packOfStep(step);
    const arrivedUs = Math.floor(pack.received_us / 1000) * 1000;
    if (step.device === undefined) return run.advanceTo(arrivedUs);
    const readings = toNumericReadings(pack);
    return run.receive({ device: pack.device, arrivedUs, createdUs: pack.created_us, readings });
  });
  return found.flatMap((each) => {
    if (each.of !== 'device') return [];
    const { kind, atUs, severity } = each.transition;
    const told = `${kind}@${(atUs - HISTORY_START_S * 1e6) / 1e6}${severity === 'Minor' ? '' : ` ${severity}`}`;
    return [each.device === 'dev-1' ? told : `${told} ${each.device}`];
  });
}

let alerts = 0;
for (const [index, rule] of RULES.entries()) {
  test(`${rule.kind} ${rule.id}: the same alerts from who reads at once, late, or after a kill, and from a back-test`, async () => {
    await fc.assert(
      fc.property(histories, async (steps) => {
        const tell = async (manner: Parameters<typeof tellHistory>[2]): Promise<readonly string[]> =>
          alertsOf(await tellHistory([rule], steps, manner, WORLD), rule);
        const told = await tell({ lookEvery: 0.9 });
        alerts += told.length;
        assert.deepEqual(await tell({ lookEvery: Infinity }), told, 'minutes behind');
        for (const keptBehind of [0, 1, 3])
          assert.deepEqual(await tell({ keptBehind }), told, `killed, ${keptBehind} behind`);
        assert.deepEqual(alertsOf(backtest(rule, steps), rule), told, 'back-test');
      }),
      { numRuns: RUNS, seed: SEED + index },
    );
  });
}

test('those histories raise alerts', () => assert.ok(alerts > RULES.length));
