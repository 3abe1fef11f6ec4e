import { setTimeout as delay } from 'node:timers/promises';
import { AlertGenerator } from '../../../testbed/load/alert-source.ts';
import { waitUntil } from '../../../testbed/load/timing.ts';
import { round } from '../../../testbed/report/statistics.ts';
import type { BenchContext } from '../../bench/bench.ts';
import type { FaultReport } from '../chaos-report.ts';
import type { FaultDurations } from '../faults/fault.ts';
import { openNotifierStack, NOTIFIER_RULE_ID, type NotifierStack } from './notifier-stack.ts';

interface NotifierFault {
  readonly name: string;
  readonly inject: (stack: NotifierStack, durations: FaultDurations) => Promise<void>;
}

/** Faults in the notification path. */
export const NOTIFIER_FAULTS: readonly NotifierFault[] = [
  {
    name: 'kill-notifier',
    inject: async ({ notifier }, { deadMs }) => {
      await notifier.kill9();
      await delay(deadMs);
      await notifier.start();
    },
  },
  {
    name: 'kill-jobs-redis',
    inject: async ({ jobsRedis }, { redisAwayMs }) => {
      await jobsRedis.kill9();
      await delay(redisAwayMs);
      await jobsRedis.start();
    },
  },
  {
    name: 'mail-server-away',
    inject: async ({ mail }, { disturbedMs }) => {
      await mail.close();
      await delay(disturbedMs);
      await mail.open();
    },
  },
];

const ALERT_INTERVAL_MS = 100;
const BEFORE_MS = 1500;
/** Generous deadline: jobs held by a killed notifier are recovered within ten seconds. */
const DELIVERY_DEADLINE_MS = 60_000;
const POLL_INTERVAL_MS = 200;

/**
 * Raises alerts while notification components fail. Every notification must arrive, and duplicates must share an id.
 */
export async function runNotifierFaults(
  names: readonly string[],
  durations: FaultDurations,
  context: BenchContext,
): Promise<readonly FaultReport[]> {
  const faults = NOTIFIER_FAULTS.filter(({ name }) => names.includes(name));
  if (faults.length === 0) return [];
  context.progress('starting a notifier with a mail server and a Redis of its own');
  await using stack = await openNotifierStack(context);
  const source = new AlertGenerator(stack.redis, NOTIFIER_RULE_ID);
  const reports: FaultReport[] = [];
  for (const { name, inject } of faults) {
    if (context.stop.aborted) break;
    const before = await countDelivered(stack);
    const raisingEnds = new AbortController();
    let raised = 0;
    const raising = (async () => {
      while (!raisingEnds.signal.aborted) {
        await source.raise();
        raised += 1;
        await delay(ALERT_INTERVAL_MS);
      }
    })();
    await delay(BEFORE_MS);
    await inject(stack, durations);
    const overMs = performance.now();
    raisingEnds.abort();
    await raising;
    const isDelivered = async () => (await countDelivered(stack)).delivered >= before.delivered + raised;
    await waitUntil(isDelivered, { withinMs: DELIVERY_DEADLINE_MS, everyMs: POLL_INTERVAL_MS });
    const recoveredS = round((performance.now() - overMs) / 1000, 1);
    reports.push(await report(name, { stack, raised, before, recoveredS }));
  }
  return reports;
}

interface Delivered {
  /** Notifications recorded as delivered. */
  readonly delivered: number;
  /** Delivery ids, which also appear in each email's Message-ID. */
  readonly ids: ReadonlySet<string>;
}

async function countDelivered({ database }: NotifierStack): Promise<Delivered> {
  const { rows } = await database.query<{ id: string }>(`SELECT id FROM deliveries WHERE state = 'delivered'`);
  return { delivered: rows.length, ids: new Set(rows.map(({ id }) => id)) };
}

interface Outcome {
  readonly stack: NotifierStack;
  readonly raised: number;
  readonly before: Delivered;
  readonly recoveredS: number;
}

/** Maps onto the common fault report: `acknowledged` counts alerts, and `stored` counts delivered notifications. */
async function report(fault: string, { stack, raised, before, recoveredS }: Outcome): Promise<FaultReport> {
  const { delivered, ids } = await countDelivered(stack);
  const mailed = new Set(stack.mail.ids.map((id) => id.slice(1, id.indexOf('@'))));
  const notified = delivered - before.delivered;
  const missing = [...ids].filter((id) => !mailed.has(id)).length;
  // An email with an unknown id is a duplicate notification that receivers could not deduplicate.
  const unknownIds = [...mailed].filter((id) => !ids.has(id)).length;
  return {
    fault,

    acknowledged: raised,
    stored: notified,
    lost: Math.max(0, raised - notified) + missing,
    duplicated: unknownIds,
    altered: 0,
    unavailable_s: 0,
    recovered_s: recoveredS,
    alerts: raised,
    alerts_missed: 0,
    alerts_doubled: 0,
    slowest_alert_s: 0,
    problems: [...stack.problems],
  };
}
