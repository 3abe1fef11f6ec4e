import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import type { Pool } from 'pg';
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import { newAccountSchema } from '../../../contracts/operations/account.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { addAccount } from '../../../control/identity/accounts/register-account.ts';
import { hashEmail } from '../../../control/identity/accounts/stored-account.ts';
import type { ChannelStores } from '../../../control/notifications/channels/stored-channel.ts';
import { subscriberSealContext } from '../../../control/notifications/subscribers/subscriptions.ts';
import { AlertLog, type TransitionRequest } from '../../../platform/redis/alert-log/alert-log.ts';
import { EPICENTRE, quorumOf, storeQuorums } from '../../../testbed/alerts/quorums.ts';
import { transitionRequest } from '../../../testbed/alerts/alert-requests.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { shakingOfMagnitude } from '../../../testbed/alerts/shaking.ts';
import { pace } from '../../../testbed/load/timing.ts';
import { NONE, withClasses } from '../../../testbed/report/figures.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { median } from '../../../testbed/report/statistics.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { openBenchStack } from '../../bench/bench-stack.ts';
import type { BenchContext } from '../../bench/bench.ts';
import { Calibration, referenceSignatures } from '../../bench/calibration.ts';
import { addRoutedChannel } from '../add-routed-channel.ts';
import { MAX_SIREN_MS, SIREN_MARGIN } from '../siren-limit.ts';
import { HANGING_PATH } from '../webhook-receiver.ts';
import { MockNotificationServers } from './receivers.ts';

const STAFF_EMAIL = 'duty@example.org';

/** An earthquake rule with its stations, and a route with default settings to each of: staff, a siren, a hanging webhook. */
async function addTown(stores: ChannelStores, receivers: MockNotificationServers): Promise<void> {
  await storeQuorums(stores.database);
  valueOf(await addAccount(stores, ADMIN, newAccountSchema.parse({ handle: 'duty', email: STAFF_EMAIL, zones: null })));
  const server = { host: '127.0.0.1', port: receivers.mailPort, security: 'none', from: 'alerts@example.org' };
  const route = { to: { people: ['duty'] } };
  await addRoutedChannel(stores, 'mail', { kind: 'email', ...server }, route);
  await addRoutedChannel(stores, 'siren', { kind: 'webhook', url: `${receivers.webUrl}/siren` }, route);
  await addRoutedChannel(stores, 'hanging', { kind: 'webhook', url: receivers.webUrl + HANGING_PATH }, route);
}

/** Confirmed subscribers at the epicentre. */
async function addSubscribers({ database, keyRing }: ChannelStores, count: number): Promise<void> {
  const rows = Array.from({ length: count }, (_, index) => {
    const [id, email] = [randomUUID(), `resident-${index}@example.org`];
    return {
      id,
      sealed: keyRing.seal(email, subscriberSealContext(id)),
      hash: hashEmail(keyRing, email).toString('hex'),
    };
  });
  await database.query(
    `INSERT INTO subscribers (id, email_sealed, email_hash, place, position, radius_m, language, time_zone, confirmed_at)
     SELECT id, sealed, decode(hash, 'hex'), 'Ometepec', ST_SetSRID(ST_MakePoint($2, $3), 4326), 50000, 'en', 'UTC', now()
     FROM json_to_recordset($1) AS s (id uuid, sealed text, hash text)`,
    [JSON.stringify(rows), EPICENTRE.lon, EPICENTRE.lat],
  );
}

const MINOR_ALERTS = 200;
const STORM_MS = 20_000;
const FIRST_EARTHQUAKE_BEFORE_MS = 12_000;
const KILL_BEFORE_MS = 10_000;
/** Extra subscribers, to allow for the emails delivered before the measured earthquake. */
const SERVED_MEANWHILE = 400;
/** The run fails if nothing arrives for this long. Exceeds the delay of a storm summary. */
const STALLED_MS = 70_000;
const MAX_SIREN_SIGNATURES = referenceSignatures(MAX_SIREN_MS);
const MAX_STAFF_EMAIL_SIGNATURES = referenceSignatures(2000);

/** An earthquake during a database outage, an alert storm, a mail backlog, a hanging webhook and a notifier crash. */
export async function runWorstCaseStress(queued: number, context: BenchContext): Promise<Report> {
  const { progress, stop: signal } = context;
  const calibration = Calibration.measure();
  await using receivers = await new MockNotificationServers().start();
  await using stack = await openBenchStack(context, { database: { kind: 'postgres', durable: true } });
  const { database, redis } = stack;
  const postgres = stack.member('postgres');
  const town = { database, keyRing: stack.keyRing };
  await addTown(town, receivers);
  await stack.start('worker');
  const settings = { TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1' };
  // The first notifier becomes the coordinator, so killing it is the worst case.
  const doomed = await stack.start('notifier', { settings });
  await stack.start('notifier', { name: 'notifier-2', settings });
  const alerts = new Alerts(new AlertLog(redis), receivers, signal);

  progress('five earthquakes on a healthy platform');
  const idle: number[] = [];
  for (let index = 0; index < 5; index += 1) {
    await delay(1000, undefined, { signal });
    idle.push((await alerts.shake(`idle-${index}`)).sirenMs);
    await alerts.append('cleared', alerts.estimate(`idle-${index}`));
  }
  const subscribers = queued + SERVED_MEANWHILE;
  await addSubscribers(town, subscribers);
  const revision = await redis.hget(redisKeys.notifyDirectoryVersions, 'revision');
  await until(async () => (await redis.hget(redisKeys.notifyDirectoryVersions, 'revision')) !== revision, signal);
  await delay(6000, undefined, { signal });

  progress(
    `PostgreSQL stops; ${MINOR_ALERTS} Minor alerts, an earthquake for ${subscribers} subscribers, and a notifier is killed`,
  );
  await postgres.stop();
  await Promise.all([
    alerts.storm(),
    delay(STORM_MS - FIRST_EARTHQUAKE_BEFORE_MS).then(
      async () => await alerts.revise('first', FIRST_EARTHQUAKE_BEFORE_MS),
    ),
    delay(STORM_MS - KILL_BEFORE_MS).then(() => doomed.kill9()),
  ]);
  const toSubscribers = (kind: 'warning' | 'closing') => [
    ...new Map(
      receivers.mails.flatMap(({ id, to, isClosing }) =>
        to !== STAFF_EMAIL && isClosing === (kind === 'closing') ? [[id, to] as const] : [],
      ),
    ).values(),
  ];
  const waiting = subscribers - toSubscribers('warning').length;
  // Just before the measured earthquake, so that every subscriber is being planned again.
  await alerts.append('updated', alerts.estimate('first'));
  const { sirenMs, staffMs } = await alerts.shake('main');
  for (const kind of ['updated', 'updated', 'cleared'] as const) {
    await alerts.append(kind, { ...alerts.estimate('main'), severity: 'Extreme' });
  }
  await alerts.append('cleared', alerts.estimate('first'));

  progress(`the siren had it after ${sirenMs} ms; waiting for ${2 * subscribers} subscriber emails`);
  await until(
    () => toSubscribers('closing').length >= 2 * subscribers,
    signal,
    () => receivers.mails.length,
  );
  await postgres.start();
  const check = async () => await checkHistory(database, receivers, alerts.last);
  await until(async () => Object.values(await check()).every((count) => count === 0), signal);
  const { historyMissing, staffMissed } = await check();
  const siren = receivers.posts.filter(({ path }) => path === '/siren');
  const sirenMissed = [...alerts.last].filter(
    ([id, last]) => !siren.some(({ alert, version }) => alert === id && version === last),
  );
  const ids = [...siren, ...receivers.mails].map(({ id }) => id);
  // Times are measured from the call that appends the alert.
  const fields = {
    siren_idle_ms: median(idle),
    siren_ms: sirenMs,
    staff_email_ms: staffMs,
    subscriber_emails_queued: waiting,
    out_of_order: receivers.countOutOfOrder(),
    missed: sirenMissed.length + staffMissed + 2 * subscribers - toSubscribers('closing').length,
    // Messages that came again with the same id, because the killed process had not reported them.
    duplicates: ids.length - new Set(ids).size,
    history_missing: historyMissing,
    ...calibration.fields,
  };
  const problems = [
    ...unless(fields.missed === 0, `missed is ${fields.missed}`),
    ...unless(!hasMoreThanTwo(toSubscribers('warning')), 'a subscriber got two warnings of one earthquake'),
    ...unless(!hasMoreThanTwo(toSubscribers('closing')), 'a subscriber got two closing emails for one earthquake'),
  ];
  const classes = {
    correctness: {
      siren_ms: { atMost: Math.floor(calibration.toMs(MAX_SIREN_SIGNATURES)), margin: SIREN_MARGIN },
      subscriber_emails_queued: { atLeast: queued },
      missed: {},
      out_of_order: NONE,
      history_missing: NONE,
    },
    information: {
      staff_email_ms: { atMost: Math.floor(calibration.toMs(MAX_STAFF_EMAIL_SIGNATURES)) },
      siren_idle_ms: {},
      duplicates: {},
    },
  };
  return withClasses({ fields, problems }, classes);
}

const hasMoreThanTwo = (recipients: readonly string[]): boolean =>
  recipients.toSorted().some((to, index, sorted) => to === sorted[index + 2]);

/** Appends transitions as a worker does. */
class Alerts {
  /** The last version of each alert, by id. */
  readonly last = new Map<string, number>();
  readonly #log: AlertLog;
  readonly #receivers: MockNotificationServers;
  readonly #signal: AbortSignal;
  readonly #earthquakes = new Map<string, Partial<TransitionRequest['transition']>>();
  #causes = 0;

  constructor(log: AlertLog, receivers: MockNotificationServers, signal: AbortSignal) {
    this.#log = log;
    this.#receivers = receivers;
    this.#signal = signal;
  }

  async append(kind: Transition['kind'], changes: Partial<TransitionRequest['transition']>): Promise<string> {
    const request = transitionRequest(kind, (this.#causes += 1), {
      status: 'Actual',
      at_us: Date.now() * 1000,
      ...changes,
    });
    const transition = await this.#log.append(request, { lease: 'operator', token: 0 });
    if (transition === undefined) throw new Error(`the alert ${changes.subject} was not ${kind}`);
    this.last.set(transition.alert_id, transition.version);
    return transition.alert_id;
  }

  /**
   * The next estimate of an earthquake. It stays within one intensity class, so each subscriber should get one email.
   */
  estimate(subject: string): Partial<TransitionRequest['transition']> {
    const { evidence, ...before } = this.#earthquakes.get(subject) ?? quorumOf('earthquake', subject);
    const magnitude = evidence?.shaking?.magnitude === 6.8 ? 6.9 : 6.8;
    const next = {
      ...before,
      ...(evidence && {
        evidence: { ...evidence, shaking: shakingOfMagnitude(EPICENTRE, magnitude, evidence.shaking) },
      }),
    };
    this.#earthquakes.set(subject, next);
    return next;
  }

  /** Raises an earthquake and revises it every second. */
  async revise(subject: string, forMs: number): Promise<void> {
    await this.append('raised', this.estimate(subject));
    for (let atMs = 1000; atMs < forMs; atMs += 1000) {
      await delay(1000);
      await this.append('updated', this.estimate(subject));
    }
  }

  async storm(): Promise<void> {
    const everyMs = STORM_MS / MINOR_ALERTS;
    for await (const index of pace({ count: MINOR_ALERTS, everyMs, afterMs: everyMs })) {
      await this.append('raised', { subject: `fridge-${index + 1}`, severity: 'Minor' });
    }
  }

  async shake(subject: string): Promise<{ readonly sirenMs: number; readonly staffMs: number }> {
    const askedMs = performance.now();
    const id = await this.append('raised', this.estimate(subject));
    const { posts, mails } = this.#receivers;
    const post = () => posts.find(({ path, alert }) => path === '/siren' && alert === id);
    const mail = () => mails.find(({ to, alert }) => to === STAFF_EMAIL && alert === id);
    await until(() => post() !== undefined && mail() !== undefined, this.#signal);
    const since = (atMs = NaN): number => Math.round(atMs - askedMs);
    return { sirenMs: since(post()?.atMs), staffMs: since(mail()?.atMs) };
  }
}

/** A summary does not list every alert, so staff coverage is derived from the recorded deliveries that arrived. */
async function checkHistory(
  database: Pool,
  { posts, mails }: MockNotificationServers,
  alerts: ReadonlyMap<string, number>,
) {
  const { rows } = await database.query<{ id: string; alert: string; route: string | null }>(
    `SELECT coalesce(told_as, id) AS id, alert_id AS alert, route_id AS route FROM deliveries WHERE state = 'delivered'`,
  );
  const recorded = new Set(rows.map(({ id }) => id));
  const arrived = new Set([...posts.filter(({ path }) => path === '/siren'), ...mails].map(({ id }) => id));
  const toStaff = new Set(rows.flatMap(({ id, alert, route }) => (route === 'mail' && arrived.has(id) ? [alert] : [])));
  return {
    historyMissing: [...arrived].filter((id) => !recorded.has(id)).length,
    staffMissed: [...alerts.keys()].filter((id) => !toStaff.has(id)).length,
  };
}

/** Waits until `holds` is true, or until `progress` has not changed for too long. */
async function until(
  holds: () => boolean | Promise<boolean>,
  signal: AbortSignal,
  progress = (): number => 0,
): Promise<void> {
  let last = { value: progress(), atMs: performance.now() };
  while (!(await holds()) && performance.now() - last.atMs < STALLED_MS) {
    await delay(100, undefined, { signal });
    if (progress() !== last.value) last = { value: progress(), atMs: performance.now() };
  }
}
