import { setTimeout as delay } from 'node:timers/promises';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import { createBenchFleet, createBenchRule } from '../../../testbed/load/bench-fleet.ts';
import { registerFleet } from '../../../testbed/load/register-fleet.ts';
import { waitUntil } from '../../../testbed/load/timing.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { percentile, round } from '../../../testbed/report/statistics.ts';
import { addRoutedChannel } from '../../stress/add-routed-channel.ts';
import { WebhookReceiver } from '../../stress/webhook-receiver.ts';
import { openBenchStack, startPipeline } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { Calibration, referenceSignatures } from '../calibration.ts';
import { repeatDuring } from '../repeat-during.ts';
import { reportFields } from '../report-fields.ts';
import { LargeFleet } from '../series/large-fleet.ts';

const DEVICES = 10_000;
const CHATS = 3;
const INTERVAL_S = 30;
const OFFLINE_S = 3 * INTERVAL_S;
/** For the health check that finds the last device back. */
const AFTERMATH_MS = 25_000;
const REPORTS_AT_ONCE = 10;
const PROBE_PAUSE_MS = 100;
const LIMIT = 8;
const OFFLINE_SWITCH = { kind: 'absence', id: 'offline', version: 1, scope: { metrics: ['*'] }, severity: 'Severe' };
const CLASSES = {
  correctness: { starts: { atLeast: CHATS, atMost: CHATS }, all_clears: { atLeast: CHATS, atMost: CHATS } },
  information: { added_delay_signatures: { atMost: referenceSignatures(100) } },
};

/** All devices fall silent and return, while another one raises and clears alerts, which are timed up to a webhook. */
export async function runOutageBench(context: BenchContext): Promise<Report> {
  const { stop, progress } = context;
  const calibration = Calibration.measure();
  const posts = { chat: 0, probe: 0, probeMs: 0 };
  await using receiver = new WebhookReceiver((_id, _body, path) => {
    if (path === '/chat') posts.chat += 1;
    else Object.assign(posts, { probe: posts.probe + 1, probeMs: performance.now() });
  });
  await receiver.start();
  await using stack = await openBenchStack(context);
  const { database, redis } = stack;
  const devices = createBenchFleet(DEVICES + 1);
  const [probe = '', ...ids] = devices.map(({ id }) => id);
  await registerFleet(database, devices, [], stop);
  // The fleet begins at the South Pole, where finding the nearest town for a message takes longer than all else.
  await database.query('UPDATE devices SET report_interval_s = $1, position = NULL', [INTERVAL_S]);
  const offline = ruleSchema.parse({ ...OFFLINE_SWITCH, headline: 'Offline', per_metric: true, absent_s: OFFLINE_S });
  const version = await registerFleet(database, [], [offline, createBenchRule(LIMIT, ['temperature'])]);
  await startPipeline(stack, version, stop);
  await stack.start('broadcaster');
  await stack.start('notifier', { settings: { TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1' } });
  const status = ['Actual', 'Exercise', 'Test'];
  await addRoutedChannel(stack, 'probe', { kind: 'webhook', url: receiver.url }, { status, kinds: ['threshold'] });
  const chat = { kind: 'webhook', preset: 'slack', url: `${receiver.url}/chat` };
  for (let index = 0; index < CHATS; index += 1)
    await addRoutedChannel(stack, `chat-${index}`, chat, { status, kinds: ['absence'] });

  const fleet = new LargeFleet(redis, Number(await redis.get(redisKeys.shardCount)));
  const reportAll = async (): Promise<void> => {
    const startedMs = performance.now();
    for (let first = 0; first < DEVICES; first += REPORTS_AT_ONCE) {
      const dueMs = startedMs + (first / DEVICES) * INTERVAL_S * 1000;
      await delay(Math.max(0, dueMs - performance.now()), undefined, { signal: stop });
      await Promise.all(ids.slice(first, first + REPORTS_AT_ONCE).map((id) => fleet.report(id, 4)));
    }
  };
  const timeAlert = async (): Promise<number> => {
    const before = posts.probe;
    const sentMs = performance.now();
    await fleet.report(probe, before % 2 === 0 ? LIMIT + 1 : LIMIT - 1);
    if (!(await waitUntil(() => posts.probe > before, { withinMs: 60_000, everyMs: PROBE_PAUSE_MS, stop })))
      throw new Error('an alert was not delivered');
    return posts.probeMs - sentMs;
  };
  const timeDuring = async (name: string, phase: Promise<unknown>) => {
    progress(name);
    const [, delaysMs] = await repeatDuring(phase, timeAlert);
    const at = (percent: number): number => round(percentile(delaysMs, percent), 0);
    return { p50: at(50), p99: at(99), max: at(100) };
  };
  await timeDuring(`${DEVICES} devices send their first reports`, reportAll());
  const usual = await timeDuring('they report as usual', reportAll());
  const silence = await timeDuring('they are silent', delay(OFFLINE_S * 1000 + AFTERMATH_MS));
  const starts = posts.chat;
  const back = await timeDuring('they return', Promise.all([reportAll(), delay(INTERVAL_S * 1000 + AFTERMATH_MS)]));
  const addedMs = Math.max(0, silence.max - usual.max, back.max - usual.max);
  const fields = {
    recipients: CHATS,
    starts,
    all_clears: posts.chat - starts,
    alert_ms: { usual, silence, back },
    added_delay_ms: addedMs,
    added_delay_signatures: calibration.toSignatures(addedMs),
    ...calibration.fields,
  };
  return reportFields({ fields }, CLASSES);
}
