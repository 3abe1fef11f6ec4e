import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import type { Pool } from 'pg';
import { z } from 'zod';
import { newChannelSchema } from '../../../contracts/operations/channels.ts';
import { newRouteSchema } from '../../../contracts/operations/routes.ts';
import { createLocalOperator } from '../../../control/actor.ts';
import { addChannel } from '../../../control/notifications/channels/change-channels.ts';
import { addRoute } from '../../../control/notifications/routes/change-routes.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { AlertGenerator } from '../../../testbed/load/alert-source.ts';
import { waitUntil } from '../../../testbed/load/timing.ts';
import { withClasses } from '../../../testbed/report/figures.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { percentile, round } from '../../../testbed/report/statistics.ts';
import { checkExactlyOnce } from '../../../testbed/report/thresholds.ts';
import { openBenchStack } from '../../bench/bench-stack.ts';
import type { BenchContext } from '../../bench/bench.ts';
import { BroadcastClient } from '../broadcast/broadcast-client.ts';

const postSchema = z.object({ data: z.object({ alert: z.object({ began_at: z.string() }) }) });

class WebhookCounter implements AsyncDisposable {
  readonly #times = new Map<string, { readonly text: string; readonly atMs: number }>();
  #doubled = 0;
  #port = 0;
  readonly #server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      response.writeHead(204).end();
      const id = String(request.headers['webhook-id']);
      if (this.#times.has(id)) this.#doubled += 1;
      else
        this.#times.set(id, {
          text: Buffer.concat(chunks).toString(),
          atMs: performance.timeOrigin + performance.now(),
        });
    });
  });

  get url(): string {
    return `http://127.0.0.1:${this.#port}`;
  }

  get messages(): number {
    return this.#times.size;
  }

  get doubled(): number {
    return this.#doubled;
  }

  /** Milliseconds from each alert's start to its notification. */
  latencies(): readonly number[] {
    return [...this.#times.values()].map(
      ({ text, atMs }) => atMs - Date.parse(postSchema.parse(JSON.parse(text)).data.alert.began_at),
    );
  }

  async start(): Promise<this> {
    this.#server.listen(0, '127.0.0.1');
    await once(this.#server, 'listening');
    this.#port = (this.#server.address() as AddressInfo).port;
    return this;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise<void>((resolve) => this.#server.close(() => resolve()));
  }
}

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
const BASELINE_ALERTS = 200;
const BASELINE_INTERVAL_MS = 25;

/** Sends an alert storm through many routes, and measures whether it slows WebSocket delivery. */
export async function runNotifyStress(options: NotifyLoadOptions, context: BenchContext): Promise<Report> {
  const { progress } = context;
  await using counter = await new WebhookCounter().start();
  await using stack = await openBenchStack(context, { services: ['worker', 'broadcaster'] });
  await stack.start('notifier', { settings: { TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1' } });
  const { redis: client, database, keyRing } = stack;
  using subscriber = new BroadcastClient(`ws://127.0.0.1:${stack.ports.broadcaster}/ws/alerts`, undefined);
  await subscriber.untilLive(false);
  progress(`${BASELINE_ALERTS} alerts without routes`);
  const [without, routed] = [new AlertGenerator(client, 'stress-alone'), new AlertGenerator(client, RULE)];
  await without.raisePaced(BASELINE_ALERTS, BASELINE_INTERVAL_MS, context.stop);
  await delay(LATE_MS);
  await addRoutes(database, keyRing, counter.url, options.routes);
  progress(`${options.alerts} alerts in ${options.seconds} s to ${options.routes} routes`);
  await routed.raisePaced(options.alerts, (options.seconds * 1000) / options.alerts, context.stop);
  const [alerts, { routes }] = [routed.raisedAtMs.size, options];
  const isOver = () => counter.messages >= alerts * routes || context.stop.aborted;
  await waitUntil(isOver, { withinMs: DELIVERED_WITHIN_MS, everyMs: POLL_INTERVAL_MS });
  await delay(LATE_MS);
  const counts = { expected: alerts * routes, delivered: counter.messages, doubled: counter.doubled };
  const latencies = counter.latencies();
  const [p99, longest] = [99, 100].map((percent) => round((percentile(latencies, percent) || 0) / 1000, 2));
  const [wsWithout, wsWith] = [without, routed].map((source) =>
    round(percentile(subscriber.latenciesMs(source).flat(), 99) || 0, 2),
  );
  const times = { p99_s: p99, longest_s: longest, ws_p99_ms_without: wsWithout, ws_p99_ms_with: wsWith };
  const report = {
    fields: { alerts, routes, ...counts, ...times },
    lines: [
      `${alerts} alerts by ${routes} routes: p99 ${p99} s, longest ${longest} s`,
      `subscribers received them within ${wsWith} ms, without routes ${wsWithout} ms (p99)`,
    ],
    problems: checkExactlyOnce(counts),
  };
  return withClasses(report, { correctness: { expected: {}, delivered: {}, doubled: {} } });
}

async function addRoutes(database: Pool, keyRing: KeyRing, url: string, count: number): Promise<void> {
  const actor = createLocalOperator('stress', 'stress');
  for (let index = 0; index < count; index += 1) {
    const id = `hook-${index}`;
    const channel = newChannelSchema.parse({ kind: 'webhook', id, name: id, url: `${url}/${index}` });
    const added = await addChannel({ database, keyRing }, actor, channel);
    const route = newRouteSchema.parse({ id, status: ['Exercise'], rules: [RULE], channels: [id] });
    const routed = added.ok ? await addRoute({ database }, actor, route) : added;
    if (!routed.ok) throw new Error(routed.error.detail);
  }
  // Wait for the notifier to project the routes.
  await delay(1500);
}
