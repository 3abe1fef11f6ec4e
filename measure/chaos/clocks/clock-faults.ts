import { setTimeout as delay } from 'node:timers/promises';
import { parseAlertState } from '../../../contracts/redis/alert-state.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import { HOUR_S } from '../../../core/time/units.ts';
import { waitUntil } from '../../../testbed/load/timing.ts';
import { openDatabase } from '../../../testbed/stack/clients.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import type { Fault, FaultContext } from '../faults/fault.ts';
import { PROBE_METRIC, PROBE_RULE } from '../load/probe-rule.ts';
import { MACHINES, type Machine } from './machine-clocks.ts';

type Step = readonly [machines: readonly Machine[], offsetS: number];

const RECOVERY_S = 5;
const POLL_INTERVAL_MS = 100;

const SILENCE_RULE = ruleSchema.parse({
  kind: 'absence',
  id: 'chaos-silence',
  version: 1,
  scope: { metrics: [PROBE_METRIC] },
  absent_s: 2,
  severity: 'Minor',
  status: 'Test',
  headline: 'A probe is silent',
});

/**
 * Steps clocks and corrects them, one step after the other. Ordinary devices keep sending, and adopt the server's time
 * when they are rejected. Probes send only while the clocks are right, and their alerts must not be late.
 */
function clockFault(name: string, steps: readonly Step[]): Fault {
  return {
    name,
    touches: ['redis', 'postgres', 'ingest', 'worker', 'worker-2', 'devices'],
    impossible: ({ stack }) =>
      stack.clocks === undefined ? 'stepping clocks needs Linux, gcc and a single Redis' : undefined,
    inject: async (context) => {
      const { stack, load, durations } = context;
      await using database = openDatabase(stack.databaseUrl);
      await new Registry(database).applyRules([SILENCE_RULE]);
      const problems: string[] = [];
      for (const [machines, offsetS] of steps) {
        // The audit measures delays by the workers' clock, so no probe reading may be decided during a step.
        await untilActive(context, PROBE_RULE.id, await load.pauseProbes(), RECOVERY_S);
        stack.clocks?.set(machines, offsetS);
        await delay(durations.disturbedMs / 4);
        const [redisS] = await stack.withRedis((redis) => redis.time());
        if (machines.includes('redis') && Math.abs(Number(redisS) - Date.now() / 1000 - offsetS) > 60)
          problems.push('the clock of Redis did not move');
        stack.clocks?.set(machines, 0);
        load.synchroniseClocks();
        load.resumeProbes();
        await delay(durations.disturbedMs / 4);
      }
      if (!(await untilActive(context, SILENCE_RULE.id, 0, RECOVERY_S)))
        problems.push('an absence rule still reports a working device');
      await load.pauseProbes();
      if (!(await untilActive(context, SILENCE_RULE.id, load.probeCount, 2 + RECOVERY_S)))
        problems.push('an absence rule missed a silent device');
      load.resumeProbes();
      const deferred = load.ledger.deferred.get('small') ?? 0;
      if (deferred > 0) problems.push(`${deferred} packs were told to retry later`);
      // Readings and envelopes that a device dated by the other clock.
      return { rejections: ['schema-invalid', 'timestamp-skew'], alertsWithinS: RECOVERY_S, problems };
    },
  };
}

/** Whether the rule comes to have this many active alerts in time. */
function untilActive({ stack }: FaultContext, rule: string, count: number, withinS: number): Promise<boolean> {
  return stack.withRedis(async (redis) => {
    const hasCount = async (): Promise<boolean> =>
      Object.entries(await redis.hgetall(redisKeys.alertState)).filter(
        ([key, json]) => key.startsWith(`${rule}|`) && parseAlertState(json).active,
      ).length === count;
    await waitUntil(hasCount, { withinMs: withinS * 1000, everyMs: POLL_INTERVAL_MS });
    return await hasCount();
  });
}

const bothWays = (machines: readonly Machine[]): Step[] => [
  [machines, HOUR_S],
  [machines, -HOUR_S],
];

/** These run last, because they leave stream ids an hour ahead and a rule behind. */
export const CLOCK_FAULTS: readonly Fault[] = [
  clockFault('step-every-clock', bothWays(MACHINES)),
  clockFault(
    'step-one-clock',
    (['redis', 'ingest', 'workers'] as const).flatMap((machine) => bothWays([machine])),
  ),
];
