import assert from 'node:assert/strict';
import { Registry } from 'prom-client';
import { notificationRouteSchema } from '../../contracts/operations/routes.ts';
import type { StoredChannel } from '../../control/notifications/channels/stored-channel.ts';
import type { StoredRoute } from '../../control/notifications/routes/stored-route.ts';
import type { Severity } from '../../core/alerts/alert.ts';
import type { MuteWindow } from '../../core/detection/rules/active-hours.ts';
import type { Outage } from '../../core/health/outage.ts';
import type { SendResult } from '../../core/notifications/delivery.ts';
import { isSeverityAtLeast } from '../../core/notifications/route-match.ts';
import type { RoutingAccount, PublicSubscriber } from '../../core/notifications/routing.ts';
import { decideSirenState, type SirenOn } from '../../core/notifications/siren-state.ts';
import {
  alertVersionOrLatest,
  type AlertChange,
  type TrackedAlertVersion,
} from '../../core/notifications/tracked-alert.ts';
import type { Place } from '../../core/places/place.ts';
import { subscriberPartitionOf } from '../../services/notifier/directory/parts.ts';
import { Dispatcher, type DispatcherContext } from '../../services/notifier/dispatch/dispatcher.ts';
import { findSirenDemands } from '../../services/notifier/dispatch/siren-demands.ts';
import type { DeliveryHistoryBatch } from '../../services/notifier/history/history-entry.ts';
import type { ZoneShape } from '../../services/notifier/directory/registry-cache.ts';
import { createNotifierMetrics } from '../../services/notifier/metrics.ts';
import type { SendJobDelivery, SendJobAlertItem } from '../../services/notifier/send-job.ts';
import { ManualClock } from './manual-clock.ts';

const MAIL = {
  kind: 'email',
  host: 'mail',
  port: 25,
  security: 'none',
  user: null,
  password: null,
  from: 'a@example.org',
  to: [],
};
const HOOK = { kind: 'webhook', url: 'https://example.org', preset: 'standard', token: null, secrets: [] };
const CHANNELS = {
  mail: MAIL,
  push: { kind: 'push', contact: 'mailto:a@example.org', public_key: '', private_key: '' },
  desks: { ...MAIL, to: ['desks@example.org'] },
  phone: { ...HOOK, preset: 'ntfy' },
  siren: HOOK,
  horn: HOOK,
  relay: { ...HOOK, preset: 'shelly' },
  pager: { kind: 'pagerduty' },
  ringer: { kind: 'pushover' },
  call: { kind: 'twilio', call: true, to: ['+525500000001'] },
  chats: { kind: 'telegram' },
  sms: { kind: 'twilio', to: Array.from({ length: 20 }, (_, index) => `+5255000000${10 + index}`) },
};

export const OUTAGE: SendResult = { ok: false, failure: 'it answers 503', concerns: 'channel' };
export const ORIGIN = { lat: 17, lon: -98 };
const metrics = createNotifierMetrics(new Registry());

/** One alert in one attempt. */
export interface Attempted extends Omit<SendJobDelivery, 'items'>, SendJobAlertItem {
  readonly job: string;
  readonly snapshot: TrackedAlertVersion;
  readonly atMs: number;
  outcome: 'in flight' | 'delivered' | 'failed' | 'lost';
}

interface InFlight {
  readonly job: string;
  readonly message: SendJobDelivery;
  readonly attempted: readonly Attempted[];
  readonly endsMs: number;
  readonly sent: SendResult;
}

/** Each reading of `performance.now` takes a millisecond, so that a time slice holds the same work on any machine. */
function withCountingClock<T>(run: () => T): T {
  using clock = new ManualClock('performance.now');
  const stopped = performance.now.bind(performance);
  performance.now = () => {
    clock.advance(1);
    return stopped();
  };
  return run();
}

/** The notifier's real dispatcher on a manual clock, with receivers in memory. It restarts from what it has committed. */
export class NotificationWorld {
  nowMs: number;
  /** Age of the readings behind the next transitions. */
  detectionLagMs = 0;
  readonly attempts: Attempted[] = [];
  /** The rows that PostgreSQL would have. */
  readonly history = new Map<string, DeliveryHistoryBatch['deliveries'][number]>();
  /** The last transition of each alert, oldest alert first. */
  readonly alerts = new Map<string, AlertChange>();
  readonly routes = new Map<string, StoredRoute>();
  readonly people = new Map<string, RoutingAccount>();
  readonly zoneShapes = new Map<string, ZoneShape>();
  readonly stoppedMails = new Set<string>();
  readonly causes = new Map<string, { readonly text: string }>();
  /** What each channel answers, and how many milliseconds that takes. */
  readonly replies = new Map<string, SendResult | ((message: SendJobDelivery) => SendResult)>();
  readonly delays = new Map<string, number>();
  /** As the health check has found them. */
  readonly outages = { current: [] as readonly Outage[] };
  /** Adds what the alert log decides to a transition. */
  completeChange = (change: AlertChange): AlertChange => change;
  onAttempt = (_attempted: Attempted): void => undefined;
  readonly #subscribers = new Map<string, PublicSubscriber[]>();
  readonly #registry = {
    mutes: new Map<string, readonly MuteWindow[]>(),
    places: [] as readonly Place[],
    rules: new Map(),
    peekZoneShape: (id: string) => this.zoneShapes.get(id),
    readZoneShapes: (ids: readonly string[]) => new Map([...this.zoneShapes].filter(([id]) => ids.includes(id))),
  };
  readonly #directory;
  readonly #transitions: AlertChange[] = [];
  readonly #committed = new Map<string, string>();
  #dispatcher: Dispatcher;
  #inFlight: InFlight[] = [];
  #wakeMs = Infinity;

  constructor(start = '2026-11-23T11:00:00Z') {
    this.nowMs = Date.parse(start);
    const channels = Object.entries(CHANNELS).map(([id, configuration]) => {
      const state = { disabled: false, version: 1, zones: null, failing_since: null, failure: null };
      return [id, { id, name: id, needs_review: false, configuration, ...state } as StoredChannel] as const;
    });
    const { routes, people: accounts, stoppedMails } = this;
    this.#directory = {
      revision: 0,
      routes,
      accounts,
      stoppedMails,
      causes: this.causes,
      channels: new Map(channels),
      subscribers: this.#subscribers,
    };
    for (const handle of ['ana', 'ben']) this.addPerson(handle);
    this.#dispatcher = this.#open();
  }

  get mutes(): readonly MuteWindow[] {
    return this.#registry.mutes.get('warm') ?? [];
  }

  /** Of the rules `warm` and `offline`. */
  set mutes(mutes: readonly MuteWindow[]) {
    this.#registry.mutes = new Map([
      ['warm', mutes],
      ['offline', mutes],
    ]);
  }

  namePlaces(places: readonly Place[]): void {
    this.#registry.places = places;
  }

  addPerson(handle: string, more: Partial<RoutingAccount> = {}): void {
    this.people.set(handle, { id: handle, handle, role: 'operator', zones: null, ...more });
    this.#directory.revision += 1;
  }

  addSubscribers(count: number, more: Partial<PublicSubscriber> = {}, name = ''): void {
    for (let index = 0; index < count; index += 1) {
      const id = `${(index % 256).toString(16).padStart(2, '0')}-${name}${index}`;
      const part = subscriberPartitionOf(id);
      this.#subscribers.set(part, [
        ...(this.#subscribers.get(part) ?? []),
        { id, position: ORIGIN, radiusM: 1000, confirmedMs: 0, ...more },
      ]);
    }
    this.#directory.revision += 1;
  }

  /** Undefined removes it. */
  setRoute(id: string, fields: object | undefined, more: Partial<StoredRoute> = {}): void {
    const route = fields && notificationRouteSchema.parse({ to: { people: ['ana'] }, channels: ['mail'], ...fields });
    if (route === undefined) this.routes.delete(id);
    else
      this.routes.set(id, {
        id,
        route: { ...route, all_clear: route.all_clear ?? true },
        reach: null,
        disabled: false,
        version: 1,
        ...more,
      });
    this.#directory.revision += 1;
  }

  switchChannel(id: string, disabled: boolean): void {
    const channel = this.#directory.channels.get(id)!;
    this.#directory.channels.set(id, { ...channel, disabled, version: channel.version + 1 });
    this.#directory.revision += 1;
  }

  activeAlert(subject = 'dev-1'): AlertChange | undefined {
    const last = [...this.alerts.values()].findLast((alert) => alert.subject === subject);
    return last?.kind === 'raised' || last?.kind === 'updated' ? last : undefined;
  }

  /** Raises or updates the subject's alert, as detection does. */
  report(severity: Severity, subject = 'dev-1', more: Partial<AlertChange> = {}): string {
    const before = this.activeAlert(subject);
    const readings = [
      { device: subject, metric: 'temperature', time_us: (this.nowMs - this.detectionLagMs) * 1000, value: 20 },
    ];
    const isWorse = before !== undefined && !isSeverityAtLeast(before.severity, severity);
    const raised = {
      alert_id: `alert-${this.alerts.size + 1}`,
      rule: 'warm',
      rule_kind: 'threshold',
      subject,
      version: 0,
      status: 'Actual',
      headline: 'Too warm',
      position: null,
      zones: ['north'],
      evidence: { rule_version: 1, readings },
    } as const;
    return this.#append({
      ...(before ?? raised),
      ...(isWorse && { acknowledged_by: undefined, acknowledged_until_us: undefined }),
      kind: before === undefined ? 'raised' : 'updated',
      severity,
      actor: 'detection',
      ...more,
    } as AlertChange);
  }

  shake(severity: Severity = 'Extreme'): string {
    const origin = { ...ORIGIN, depth_m: 10_000, time_us: this.nowMs * 1000, error_m: 1000 };
    const readings = [{ device: 'coast', metric: 'x', time_us: this.nowMs * 1000, value: 4 }];
    return this.report(severity, 'quake', {
      rule: 'earthquake',
      rule_kind: 'quorum',
      evidence: { rule_version: 1, origin, readings },
    });
  }

  /** Does nothing unless the subject has an active alert. */
  act(action: 'clear' | 'cancel' | 'acknowledge' | 'release', subject = 'dev-1', forS?: number): void {
    const before = this.activeAlert(subject);
    if (before === undefined) return;
    const untilUs = forS === undefined ? undefined : (this.nowMs + forS * 1000) * 1000;
    const changes = {
      clear: { kind: 'cleared', actor: 'detection' },
      cancel: { kind: 'cancelled', actor: 'operator:ana' },
      acknowledge: { kind: 'updated', actor: 'operator:ana', acknowledged_by: 'ana', acknowledged_until_us: untilUs },
      release: { kind: 'updated', actor: 'operator:ana', acknowledged_by: undefined, acknowledged_until_us: undefined },
    } as const;
    this.#append({ ...before, ...changes[action] });
  }

  /** Another rule takes over the alert of `dev-1`. `between` runs after the new alert is raised, before the old one ends. */
  handOver(rule: string, severity: Severity, between = (): void => undefined): void {
    const old = this.activeAlert();
    assert.ok(old);
    const evidence = { ...old.evidence, replaces: old.rule };
    const id = `alert-${this.alerts.size + 1}`;
    this.#append({
      ...old,
      alert_id: id,
      version: 0,
      kind: 'raised',
      actor: 'detection',
      rule,
      severity,
      evidence,
      follows: old.alert_id,
    });
    between();
    const last = { rule_version: 1, readings: [], replaced_by: rule };
    this.#append({ ...old, kind: 'cancelled', actor: 'detection', evidence: last });
  }

  /** A failover has lost the alert. */
  loseAlert(id: string): void {
    this.#dispatcher.endAsLost(id, this.nowMs);
  }

  /** The state of the channel `relay`; undefined if it is off. */
  async sirenState(): Promise<SirenOn | undefined> {
    const sources = { directory: this.#directory, registry: this.#registry } as unknown as DispatcherContext;
    const [demand] = await findSirenDemands(sources, this.#dispatcher.logs, this.nowMs);
    return decideSirenState(demand?.routes.flatMap(({ alerts }) => alerts) ?? [], this.nowMs);
  }

  /** Redis has lost everything. */
  loseRedis(): void {
    this.#committed.clear();
    this.#dispatcher = this.#open();
  }

  /** Merges an alert's transitions up to a version, and its deliveries, as PostgreSQL would have them. */
  importFromDatabase(alert: string, upTo = Infinity): void {
    const changes = this.#transitions.filter(({ alert_id: id, version }) => id === alert && version <= upTo);
    const deliveries = [...this.history.values()].filter((delivery) => delivery.alert === alert);
    const start = { version: 1, sinceMs: (changes[0]?.decided_us ?? 0) / 1000, reach: null };
    const progress = {
      evaluated: changes.length,
      routes: Object.fromEntries([...this.routes.keys()].map((id) => [id, start])),
    };
    this.#dispatcher.import(
      changes.map((change) => ({ change })),
      this.nowMs,
    );
    this.#dispatcher.merge({ alert, changes, isActive: true, deliveries, progress }, this.nowMs);
  }

  /** Runs timers and receivers up to that time. */
  advance(seconds = 0): void {
    const endMs = this.nowMs + seconds * 1000;
    for (let steps = 0; ; steps += 1) {
      assert.ok(steps < 100_000, 'the dispatcher never comes to rest');
      this.#finish();
      this.#step();
      const nextMs = Math.min(this.#wakeMs, ...this.#inFlight.map(({ endsMs }) => endsMs));
      if (nextMs > endMs) break;
      this.nowMs = Math.max(this.nowMs, nextMs);
    }
    this.nowMs = endMs;
  }

  /** Another process takes over. If the senders die too, nobody learns what became of their messages. */
  restart({ sendersDie = false, downS = 0 } = {}): void {
    this.#commit();
    this.nowMs += downS * 1000;
    this.#dispatcher = this.#open();
    if (!sendersDie) return;
    for (const { attempted } of this.#inFlight.splice(0)) for (const each of attempted) each.outcome = 'lost';
    for (const job of this.#dispatcher.jobs.all) this.#dispatcher.jobs.abandon(job, true, this.nowMs);
  }

  /** What has arrived since the last call, as `<recipient or channel> <reason>`. */
  takeDelivered(): readonly string[] {
    const delivered = this.attempts.filter(({ outcome }) => outcome === 'delivered');
    this.attempts.splice(0, Infinity, ...this.attempts.filter(({ outcome }) => outcome === 'in flight'));
    return delivered.map(
      ({ recipient, channel, reason }) =>
        `${recipient === 'channel' ? channel : recipient.replace('account:', '')} ${reason}`,
    );
  }

  #open(): Dispatcher {
    const log = { error: ({ err }: { err: unknown }) => assert.ifError(err) };
    const context = {
      directory: this.#directory,
      registry: this.#registry,
      defaultConcurrency: 16,
      metrics,
      log,
      outages: this.outages,
    };
    const dispatcher = new Dispatcher(context as unknown as DispatcherContext);
    dispatcher.restore(this.#committed, this.nowMs);
    return dispatcher;
  }

  #append(next: AlertChange): string {
    this.nowMs += 1;
    const change = this.completeChange({
      ...next,
      version: next.version + 1,
      at_us: (this.nowMs - this.detectionLagMs) * 1000,
      decided_us: this.nowMs * 1000,
    });
    this.alerts.set(change.alert_id, change);
    this.#transitions.push(change);
    this.#dispatcher.receive({ change, isPublic: change.rule === 'earthquake' }, this.nowMs);
    return change.alert_id;
  }

  #finish(): void {
    const ended = this.#inFlight.filter(({ endsMs }) => endsMs <= this.nowMs);
    this.#inFlight = this.#inFlight.filter(({ endsMs }) => endsMs > this.nowMs);
    for (const { job, message, attempted, endsMs, sent } of ended) {
      for (const each of attempted) each.outcome = sent.ok ? 'delivered' : 'failed';
      const attempt = { sent, tookMs: endsMs - (attempted[0]?.atMs ?? 0), channelVersion: 1 };
      this.#dispatcher.jobs.finish({ job, message: message.id, atMs: endsMs, attempt, wasStarted: true });
    }
  }

  #step(): void {
    const { jobs, wakeMs } = withCountingClock(() => this.#dispatcher.step(this.nowMs));
    this.#wakeMs = wakeMs;
    this.#commit();
    for (const { id: job, alerts, messages } of jobs) {
      for (const message of messages as SendJobDelivery[]) {
        const attempted = message.items.map((item): Attempted => {
          const snapshot = alertVersionOrLatest(alerts[item.alert]!, item.version);
          return {
            ...message,
            ...item,
            job,
            snapshot,
            atMs: this.nowMs,
            outcome: 'in flight',
          };
        });
        for (const each of attempted) this.onAttempt(each);
        this.attempts.push(...attempted);
        const reply = this.replies.get(message.channel) ?? { ok: true };
        const sent = typeof reply === 'function' ? reply(message) : reply;
        this.#inFlight.push({
          job,
          message,
          attempted,
          sent,
          endsMs: this.nowMs + (this.delays.get(message.channel) ?? 10),
        });
      }
    }
  }

  #commit(): void {
    const { fields, history } = this.#dispatcher.changes.take(this.nowMs);
    for (const [field, value] of fields) {
      if (value === undefined) this.#committed.delete(field);
      else this.#committed.set(field, JSON.stringify(value));
    }
    for (const delivery of history?.deliveries ?? []) this.history.set(delivery.id, delivery);
  }

  /** Fields of the log in Redis, other than channel health. */
  get storedFields(): number {
    return [...this.#committed.keys()].filter((field) => !field.startsWith('health|')).length;
  }
}
