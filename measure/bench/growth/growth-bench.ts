import { setTimeout as delay } from 'node:timers/promises';
import type { Pool } from 'pg';
import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import { AlertGenerator, LOAD_TEST_FILTERS } from '../../../testbed/load/alert-source.ts';
import { BENCH_METRIC, BENCH_UNIT, createBenchFleet, createBenchRule } from '../../../testbed/load/bench-fleet.ts';
import { registerFleet } from '../../../testbed/load/register-fleet.ts';
import { checkFigures } from '../../../testbed/report/figures.ts';
import { mergeReports, type Report } from '../../../testbed/report/report.ts';
import { mapValues, round, sum } from '../../../testbed/report/statistics.ts';
import {
  openBenchStack,
  openRedisStack,
  startPipeline,
  startOpenBroadcaster,
  waitForRegistryVersion,
  fsyncOf,
} from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { measureFanOut, type FanOutPlan } from '../fan-out/alert-phase.ts';
import { measureRuleScaling } from '../rules/measure-rules.ts';
import { FIRST, FleetLoadRunner, MINUTE } from '../unit-cost/fleet-load-runner.ts';
import { openSubscribers } from '../fan-out/subscriber-thread.ts';
import { costGrowthFactor, type ScalingCurve, type CurvePoint } from './curve.ts';
import { formatCost, formatPowerOfTen } from './draw-chart.ts';
import { measureHistoryScaling } from './grow-history.ts';
import { writeGrowthDocs } from './write-growth-docs.ts';

/** Enough single alerts at each size for the CPU time to be measurable. */
const PLANS: readonly FanOutPlan[] = [
  { sockets: 100, groups: 400, size: 1, everyMs: 25 },
  { sockets: 1000, groups: 100, size: 1, everyMs: 100 },
  { sockets: 10_000, groups: 30, size: 1, everyMs: 250 },
];
const MAX_SOCKETS = Math.max(...PLANS.map(({ sockets }) => sockets));
const SETTLE_MS = 1000;

async function measureSubscriberScaling(context: BenchContext): Promise<ScalingCurve> {
  const { stop, progress } = context;
  await using stack = await openRedisStack(context, { fsync: fsyncOf(context) });
  const broadcaster = await startOpenBroadcaster(stack, MAX_SOCKETS);
  const source = new AlertGenerator(stack.redis, 'growth');
  const message = JSON.stringify({ type: 'subscribe', filters: LOAD_TEST_FILTERS });
  const points: CurvePoint[] = [];
  const problems: string[] = [];
  for (const plan of PLANS) {
    const { sockets } = plan;
    progress(`${sockets} subscribers`);
    await using subscribers = await openSubscribers({
      port: broadcaster.port,
      sockets,
      token: await stack.createAlertToken(),
      message,
    });
    await delay(SETTLE_MS, undefined, { signal: stop });
    // Warm-up.
    await measureFanOut(subscribers, broadcaster.pid, source, { ...plan, groups: Math.ceil(plan.groups / 10) }, stop);
    const { cpuUs, delivered, expected } = await measureFanOut(subscribers, broadcaster.pid, source, plan, stop);
    points.push({ count: sockets, cost: cpuUs });
    if (delivered !== expected) problems.push(`${delivered} alerts were delivered of ${expected}`);
  }
  return {
    name: 'subscribers',
    costOf: 'sending an alert',
    by: 'subscribers',
    unit: 'µs',
    points,
    problems,
  };
}

/**
 * At most one message per second per device. The total rate is capped, because batching makes higher rates cheaper per
 * message.
 */
const FLEETS = [
  { count: 100, perS: 100, messages: 2000 },
  { count: 1000, perS: 1000, messages: 10_000 },
  { count: 10_000, perS: 1000, messages: 10_000 },
  { count: 100_000, perS: 1000, messages: 10_000 },
] as const;
const MAX_DEVICES = Math.max(...FLEETS.map(({ count }) => count));
const FIRST_PER_S = 3000;
const WARM_UP_MESSAGES = 10_000;

/** Measures CPU time per message, from ingest to storage and rule evaluation, for growing fleet sizes. */
async function measureDeviceScaling(context: BenchContext): Promise<ScalingCurve> {
  const { stop, progress } = context;
  await using stack = await openBenchStack(context);
  const all = createBenchFleet(MAX_DEVICES);
  const pipeline = await startPipeline(stack, '0', stop);
  const rounds = new FleetLoadRunner({ ...pipeline, stop });
  const points: CurvePoint[] = [];
  let known = 0;
  for (const { count, perS, messages } of FLEETS) {
    progress(`${count} devices`);
    const added = all.slice(known, count);
    await waitForRegistryVersion(stack.redis, await register(stack.database, added, stop), stop);
    await rounds.measureEndToEnd({
      ...FIRST,
      perS: FIRST_PER_S,
      devices: added,
      packs: known === 0 ? WARM_UP_MESSAGES / added.length : 1,
    });
    known = count;
    await rounds.measureIdle();
    const every = Math.ceil(added.length / messages);
    const devices = added.filter((_, index) => index % every === 0);
    const packs = Math.floor(messages / devices.length);
    const { usPerPack } = await rounds.measureEndToEnd({ ...MINUTE, devices, packs, perS });
    progress(`CPU µs a message: ${JSON.stringify(mapValues(usPerPack, Math.round))}`);
    points.push({ count, cost: sum(Object.values(usPerPack)) });
  }
  const common = { name: 'devices', costOf: 'a message of ten readings', by: 'devices', unit: 'µs' } as const;
  return { ...common, points, problems: rounds.problems };
}

async function register(database: Pool, devices: readonly FleetDevice[], stop: AbortSignal): Promise<string> {
  // Insert metrics first, so that they are projected with the devices; a metric discovered later would change the
  // registry.
  await database.query(
    `INSERT INTO metrics (device_id, metric_id, name, unit, is_number) SELECT id, 1, $2, $3, true FROM unnest($1::text[]) id`,
    [devices.map(({ id }) => id), BENCH_METRIC, BENCH_UNIT],
  );
  return await registerFleet(database, devices, [createBenchRule()], stop);
}

const RULES = [10, 100, 1000] as const;
const RULE_ROUNDS = 5;
const MAX_ROWS = 10_000_000;
/** Allowed cost ratio at the largest scale, with margin for cache misses and machine noise. */
const LIMIT = { atMost: 2.5, goal: 1.5 };

export async function runGrowthBench(context: BenchContext): Promise<Report> {
  const curves: readonly ScalingCurve[] = [
    {
      name: 'rules',
      costOf: 'checking a reading',
      by: 'rules',
      unit: 'µs',
      ...measureRuleScaling(RULES, RULE_ROUNDS, context),
    },
    await measureSubscriberScaling(context),
    ...(await measureHistoryScaling(context.rows ?? MAX_ROWS, context)),
    await measureDeviceScaling(context),
  ];
  writeGrowthDocs(curves);
  const ratios = Object.fromEntries(curves.map((curve) => [`${curve.name}_ratio`, round(costGrowthFactor(curve), 2)]));
  const report = {
    fields: Object.fromEntries(
      curves.map(({ name, unit, points }) => [
        name,
        Object.fromEntries(
          points.map(({ count, cost }) => [`${unit === 'µs' ? 'us' : unit}_${count}`, roundCost(cost)]),
        ),
      ]),
    ),
    lines: curves.map(({ costOf, by, unit, points }) => {
      const costs = points.map(({ count, cost }) => `${formatCost(cost)} ${unit} with ${formatPowerOfTen(count)}`);
      return `${costOf}: ${costs.join(', ')} ${by}`;
    }),
    problems: curves.flatMap(({ problems }) => problems),
  };
  return mergeReports([
    report,
    { fields: ratios },
    checkFigures(ratios, { regression: mapValues(ratios, () => LIMIT) }),
  ]);
}

function roundCost(cost: number): number {
  return Number(cost.toPrecision(4));
}
