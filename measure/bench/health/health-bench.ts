import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Stores } from '../../../control/stores.ts';
import { HealthMonitor } from '../../../control/system/health/monitor.ts';
import { toHealthResponse } from '../../../control/system/health/present.ts';
import { HEALTH_CHECK_INTERVAL_MS } from '../../../services/notifier/service.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { sum } from '../../../testbed/report/statistics.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { openBenchStack, fsyncOf } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { Calibration, referenceSignatures } from '../calibration.ts';
import { readCpuMs, readOwnCpuUs } from '../process-cost.ts';
import { reportFields } from '../report-fields.ts';
import { seedLargeInstallation, DEVICE_COUNT, seedRuntimeState, RULE_COUNT } from './large-installation.ts';

const CHECKS = 15;
const CLASSES = {
  regression: { check_ms: {}, after_change_ms: {} },
  // The goal is 2 % of a core of the reference machine.
  information: { check_signatures: { atMost: 5000, goal: referenceSignatures(0.02 * HEALTH_CHECK_INTERVAL_MS) } },
};

/** Cumulative CPU time of this process, Redis and the single PostgreSQL backend. */
async function readCostMs({ database, redis }: Stores): Promise<number> {
  const { rows } = await database.query<{ pid: number }>('SELECT pg_backend_pid() AS pid');
  const redisS = [...(await redis.info('cpu')).matchAll(/^used_cpu_(?:sys|user):([\d.]+)/gm)].map(([, seconds]) =>
    Number(seconds),
  );
  return readOwnCpuUs() / 1000 + 1000 * sum(redisS) + readCpuMs(rows[0]?.pid ?? 0);
}

export async function runHealthBench(context: BenchContext): Promise<Report> {
  const calibration = Calibration.measure();
  await using stack = await openBenchStack(context, { fsync: fsyncOf(context) });
  const stores = { database: stack.database, redis: stack.redis };
  await seedLargeInstallation(stores);
  const monitor = new HealthMonitor(stores);
  let working = 0;
  const measure = async (checks: number, isChanging: boolean): Promise<number> => {
    let costMs = 0;
    for (let check = 0; check < checks; check += 1) {
      context.stop.throwIfAborted();
      await seedRuntimeState(stores.redis);
      if (isChanging) await stores.redis.incr(redisKeys.registryVersion);
      const beforeMs = await readCostMs(stores);
      const { rules } = toHealthResponse(await monitor.invalidate().report(), 'en');
      costMs += (await readCostMs(stores)) - beforeMs;
      working = rules.filter((rule) => rule.can_fire === 'yes' && rule.notifies === 'yes').length;
    }
    return Math.round(costMs / checks);
  };
  const firstMs = await measure(1, false);
  const steadyMs = await measure(CHECKS, false);
  const fields = {
    devices: DEVICE_COUNT,
    rules: RULE_COUNT,
    first_ms: firstMs,
    check_ms: steadyMs,
    after_change_ms: await measure(CHECKS, true),
    percent: (100 * steadyMs) / HEALTH_CHECK_INTERVAL_MS,
    check_signatures: calibration.toSignatures(steadyMs),
    ...calibration.fields,
  };
  // One rule only emits triggers.
  const problems = unless(working === RULE_COUNT - 1, `only ${working} rules were found to work`);
  return reportFields({ fields, problems }, CLASSES);
}
