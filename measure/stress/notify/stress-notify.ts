import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import { AlertGenerator } from '../../../testbed/load/alert-source.ts';
import { waitUntil } from '../../../testbed/load/timing.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { percentile, round } from '../../../testbed/report/statistics.ts';
import { checkExactlyOnce } from '../../../testbed/report/thresholds.ts';
import { openBenchStack } from '../../bench/bench-stack.ts';
import type { BenchContext } from '../../bench/bench.ts';
import { reportFields } from '../../bench/report-fields.ts';
import { addRoutedChannel } from '../add-routed-channel.ts';
import { BroadcastClient } from '../broadcast/broadcast-client.ts';
import { WebhookReceiver } from '../webhook-receiver.ts';

const postSchema = z.object({ data: z.object({ alert: z.object({ began_at: z.string() }) }) });

export interface NotifyLoadOptions {
  readonly alerts: number;
  readonly routes: number;
  /** Period over which the alerts are raised. */
  readonly seconds: number;
}

const RULE = 'stress-notify';
const DELIVERED_WITHIN_MS = 120_000;
const POLL_INTERVAL_MS = 200;
/** Time allowed for duplicates to arrive. */
const LATE_MS = 2000;
const ROUTES_PROJECTED_MS = 1500;
const BASELINE_ALERTS = 200;
const BASELINE_INTERVAL_MS = 25;

/** Sends an alert storm through many routes, and measures whether it slows WebSocket delivery. */
export async function runNotifyStress(options: NotifyLoadOptions, context: BenchContext): Promise<Report> {
  const { progress } = context;
  const posts = new Map<string, { readonly body: string; readonly atMs: number }>();
  let doubled = 0;
  await using receiver = new WebhookReceiver((id, body) => {
    if (posts.has(id)) doubled += 1;
    else posts.set(id, { body, atMs: performance.timeOrigin + performance.now() });
  });
  await receiver.start();
  await using stack = await openBenchStack(context, { services: ['worker', 'broadcaster'] });
  await stack.start('notifier', { settings: { TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1' } });
  const { redis: client } = stack;
  using subscriber = new BroadcastClient(
    `ws://127.0.0.1:${stack.ports.broadcaster}/ws/alerts`,
    await stack.createAlertToken(),
  );
  await subscriber.untilLive(true);
  progress(`${BASELINE_ALERTS} alerts without routes`);
  const [without, routed] = [new AlertGenerator(client, 'stress-alone'), new AlertGenerator(client, RULE)];
  await without.raisePaced(BASELINE_ALERTS, BASELINE_INTERVAL_MS, context.stop);
  await delay(LATE_MS);
  for (let index = 0; index < options.routes; index += 1) {
    const channel = { kind: 'webhook', url: `${receiver.url}/${index}` };
    await addRoutedChannel(stack, `hook-${index}`, channel, { status: ['Exercise'], rules: [RULE] });
  }
  await delay(ROUTES_PROJECTED_MS);
  progress(`${options.alerts} alerts in ${options.seconds} s to ${options.routes} routes`);
  await routed.raisePaced(options.alerts, (options.seconds * 1000) / options.alerts, context.stop);
  const [alerts, { routes }] = [routed.raisedAtMs.size, options];
  const isOver = () => posts.size >= alerts * routes || context.stop.aborted;
  await waitUntil(isOver, { withinMs: DELIVERED_WITHIN_MS, everyMs: POLL_INTERVAL_MS });
  await delay(LATE_MS);
  const counts = { expected: alerts * routes, delivered: posts.size, doubled };
  const latencies = [...posts.values()].map(
    ({ body, atMs }) => atMs - Date.parse(postSchema.parse(JSON.parse(body)).data.alert.began_at),
  );
  const [p99, longest] = [99, 100].map((percent) => round((percentile(latencies, percent) || 0) / 1000, 2));
  const [wsWithout, wsWith] = [without, routed].map((source) =>
    round(percentile(subscriber.latenciesMs(source).flat(), 99) || 0, 2),
  );
  const times = { p99_s: p99, longest_s: longest, ws_p99_ms_without: wsWithout, ws_p99_ms_with: wsWith };
  const report = { fields: { alerts, routes, ...counts, ...times }, problems: checkExactlyOnce(counts) };
  return reportFields(report, { correctness: { expected: {}, delivered: {}, doubled: {} } });
}
