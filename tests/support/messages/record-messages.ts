import assert from 'node:assert/strict';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Registry } from 'prom-client';
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import type { MeasuredExcursion } from '../../../control/alerting/alerts/stored-alert.ts';
import { isEarthquake } from '../../../core/alerts/is-earthquake.ts';
import { Dispatcher, type DispatcherContext } from '../../../services/notifier/dispatch/dispatcher.ts';
import { findSirenDemands } from '../../../services/notifier/dispatch/siren-demands.ts';
import { createNotifierMetrics } from '../../../services/notifier/metrics.ts';
import { PushDispatcher } from '../../../services/notifier/residents/push-dispatcher.ts';
import type { SendJob, SendJobDelivery } from '../../../services/notifier/send-job.ts';
import { MessageComposer, type MessageComposerContext } from '../../../services/notifier/send/message-composer.ts';
import { browser } from '../channels/providers.ts';
import { ManualClock } from '../manual-clock.ts';
import { loadInstallation, type Installation } from './installation.ts';
import { PUBLIC_URL, RecordingSenders, type RecordedMessage } from './recording-senders.ts';

export interface Scene {
  /** In the order of `decided_us`. */
  readonly transitions: readonly Transition[];
  /** The notifier is down for this long from the first transition. */
  readonly lateS?: number;
  /** What the stored readings say at a time. Without it, the database is down. */
  readonly excursionAt?: (nowMs: number) => MeasuredExcursion;
}

/** Sirens and residents' pushes have no timers: the notifier looks at them regularly. */
const TICK_MS = 1000;
const AFTERMATH_MS = 600_000;

/** Plays a scene through the notifier's dispatcher, composer and senders on a simulated clock. */
export async function recordMessages(installation: Installation, scene: Scene): Promise<readonly RecordedMessage[]> {
  const waiting = [...scene.transitions];
  const dueMsOf = (transition: Transition | undefined): number =>
    Math.ceil((transition?.decided_us ?? Infinity) / 1000);
  const startMs = dueMsOf(waiting[0]) + (scene.lateS ?? 0) * 1000;
  const endMs = Math.max(startMs, dueMsOf(waiting.at(-1))) + AFTERMATH_MS;
  using clock = new ManualClock('Date.now', 'performance.now', 'setTimeout');
  clock.advance(startMs - Date.now());
  using senders = new RecordingSenders();
  const sources = loadInstallation(installation);
  const { directory, registry } = sources;
  const context = {
    ...sources,
    publicUrl: PUBLIC_URL,
    defaultConcurrency: 16,
    metrics: createNotifierMetrics(new Registry()),
    log: { error: ({ err }: { err: unknown }) => assert.ifError(err) },
    excursions: {
      find: () => scene.excursionAt?.(Date.now()),
      findResult: () => undefined,
      findLastValues: () => undefined,
    },
    // What is to be drawn stands for the picture.
    maps: { find: (_view: string, request: object) => JSON.stringify(request) },
  } as unknown as DispatcherContext & MessageComposerContext;
  const dispatcher = new Dispatcher(context);
  const pushes = new PushDispatcher({
    now: Date.now,
    onLevel: () => undefined,
    send: ({ id }, push) => senders.record(`resident:${id}`, { ...push }),
  });
  const subscription = { endpoint: 'https://push.example.org', keys: browser.keys };
  const phones = Object.entries(installation.residents).map(([id, own]) => ({ id, subscription, service: '', ...own }));

  function receive(change: Transition): void {
    const { kind, status, actor, rule } = change;
    const isLive = (kind === 'raised' || kind === 'updated') && status === 'Actual' && actor === 'detection';
    dispatcher.receive(
      { change, isPublic: isLive && isEarthquake(change, registry.rules.get(rule)?.rule) },
      Date.now(),
    );
    pushes.receive(change);
  }

  async function run(job: SendJob): Promise<void> {
    const composer = await MessageComposer.open(context, job);
    for (const message of job.messages as SendJobDelivery[]) {
      const channel = directory.channels.get(message.channel)!;
      const sent = await senders.send(channel, composer.compose(message, channel));
      const attempt = { sent, tookMs: 0, channelVersion: 1 };
      dispatcher.jobs.finish({ job: job.id, message: message.id, atMs: Date.now(), attempt, wasStarted: true });
    }
  }

  while (Date.now() < endMs) {
    const nowMs = Date.now();
    while (dueMsOf(waiting[0]) <= nowMs) receive(waiting.shift()!);
    const { jobs, sirenJobs, wakeMs } = dispatcher.step(nowMs);
    for (const demand of await findSirenDemands(context, dispatcher.logs, nowMs)) await senders.driveSiren(demand);
    const released = [...jobs, ...sirenJobs];
    for (const job of released) await run({ ...job, term: '1', directory: directory.revision });
    pushes.plan(registry.settings, phones);
    await nextTurn();
    // A result can release the next message.
    const stepMs = released.length > 0 ? nowMs : wakeMs;
    const tickMs = nowMs + TICK_MS - ((nowMs - startMs) % TICK_MS);
    clock.advance(Math.max(1, Math.min(stepMs, tickMs, dueMsOf(waiting[0])) - nowMs));
    // Lets what a sender's own timer has started finish at this time.
    await nextTurn();
  }
  // The order among different recipients at one moment is not part of what anybody gets.
  return senders.messages.toSorted((a, b) => a.atMs - b.atMs || Number(a.to > b.to) - Number(a.to < b.to));
}
