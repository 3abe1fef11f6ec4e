import assert from 'node:assert/strict';
import { Webhook } from 'standardwebhooks';
import type { Alert } from '../../../contracts/api/alerts.ts';
import type { ReportSchedule } from '../../../contracts/api/report-schedules.ts';
import { keyFileOf } from '../channels/fcm.ts';
import { ShellyModel } from '../channels/relays.ts';
import { auditData } from '../data-audit.ts';
import { eventually } from '../eventually.ts';
import { headersOf, HookReceiver } from '../hook-receiver.ts';
import type { ApiClient } from './api-client.ts';
import { compareJson } from './compare-json.ts';
import { loadFixture } from './fixtures.ts';
import { SeismicNetwork } from './seismic-network.ts';

const PASSWORD = 'a long and unusual passphrase';
const OUTAGE = { status: 503, headers: { 'retry-after': '3600' } };
const CERTIFICATE_SHA256 = 'ab'.repeat(32);

interface Delivery {
  readonly id: string;
  readonly purpose: string;
  readonly state: string;
  readonly reason: string | null;
  readonly attempts: readonly unknown[];
}

interface Body {
  readonly type: string;
  readonly data: { readonly alert: Alert };
}

/**
 * What one town stores: stations, earthquake rules, an operator with a password, a session and an API token, a signed
 * webhook, and a route with an escalation. It uses the REST API, so one release can create it and another check it.
 */
export class Town implements AsyncDisposable {
  readonly network: SeismicNetwork;
  readonly #name: string;
  readonly #admin: ApiClient;
  readonly #receiver = new HookReceiver();
  readonly #relay = new HookReceiver();
  /** The address of servers that only have to be configured. */
  readonly #placeholder = new HookReceiver();
  readonly #logins: ApiClient[] = [];
  /** Expected JSON by API path. */
  readonly #resources = new Map<string, object>();
  #schedule: ReportSchedule | undefined;
  #webhookSecret = '';
  #pending: readonly Delivery[] = [];

  constructor(name: string, admin: ApiClient, ingestPort: number) {
    this.#name = name;
    this.#admin = admin;
    this.network = new SeismicNetwork(ingestPort);
  }

  async create(longitude: number): Promise<void> {
    const id = this.#name;
    const [shaking, earthquake] = loadFixture('0.2.0', 'files/earthquake.json') as readonly object[];
    const trigger = { ...shaking, id: `${id}-shaking`, scope: { metrics: ['ground'], tags: [id] } };
    for (const definition of [trigger, { ...earthquake, id, triggers: [trigger.id] }]) {
      await this.#admin.call('POST', '/rules', definition);
      this.#resources.set(`/rules/${definition.id}`, { definition, enabled: true });
    }
    await this.#createOperator();
    await this.#createRoute();
    await this.network.register(this.#admin, id, longitude);
  }

  /** Adds what release 0.2.0 lacks. All of it is stored beside a definition, where a strict reader does not look. */
  async createExtended(): Promise<void> {
    const id = `${this.#name}-cold`;
    const definition = {
      kind: 'threshold',
      id,
      severity: 'Minor',
      headline: 'Out of range',
      scope: { metrics: ['temperature'] },
      when: 'above',
      limit: 8,
      clear_limit: 7,
      or_below: { limit: 2, clear_limit: 3 },
    };
    await this.#admin.call('POST', '/rules', definition);
    await this.#admin.call('POST', '/channels', {
      id,
      kind: 'webhook',
      name: id,
      preset: 'slack',
      url: this.#receiver.url,
    });
    const route = { id, rules: [id], tags: ['fridge'], min_intensity: 4, acknowledge_by_link: true, channels: [id] };
    await this.#admin.call('POST', '/routes', route);
    this.#resources.set(`/rules/${id}`, { definition }).set(`/routes/${id}`, route);
    this.#resources.set(`/channels/${id}`, { settings: { preset: 'slack' } });
  }

  /** Adds what release 0.3.0 lacks: a relay, on a route with its own language and drill setting. */
  async createRelay(): Promise<void> {
    const id = `${this.#name}-relay`;
    const channel = { id, kind: 'webhook', name: id };
    this.#relay.respond = new ShellyModel(1).respond;
    const url = `http://admin:secret@127.0.0.1:${(await this.#relay.start()).port}`;
    await this.#admin.call('POST', '/channels', { ...channel, preset: 'shelly', url });
    const route = { id, rules: [`${this.#name}-cold`], channels: [id], language: 'es', drills: false };
    await this.#admin.call('POST', '/routes', route);
    this.#resources.set(`/channels/${id}`, { ...channel, settings: { preset: 'shelly' } }).set(`/routes/${id}`, route);
  }

  /** Adds what release 0.4.0 lacks. */
  async createProbesAndRecords(): Promise<void> {
    await this.#placeholder.start();
    await this.#createProbeWatch();
    await this.#createEditedSchedule();
    await this.#followCatalogue();
  }

  /** Adds what release 0.5.0 lacks. Call it after `createProbesAndRecords`. */
  async createFormulaAndAppChannel(): Promise<void> {
    const id = `${this.#name}-tank`;
    const common = { severity: 'Minor', headline: 'Filling', when: 'above', limit: 2, clear_limit: 1 };
    const inputs = { level: { metric: 'level', unit: 'cm', max_age_s: 600 } };
    const formula = { ...common, kind: 'formula', id, scope: { tags: [id] }, formula: 'level * 2', inputs, unit: 'l' };
    const scope = { metrics: ['level'], tags: [id] };
    const rate = { ...common, kind: 'rate', id: `${id}-rate`, scope, over_s: 60, sends_changes: true };
    for (const definition of [formula, rate]) {
      await this.#admin.call('POST', '/rules', definition);
      this.#resources.set(`/rules/${definition.id}`, { definition, enabled: true });
    }
    const { origin } = new URL(this.#placeholder.url);
    const channel = { id, kind: 'fcm', name: id };
    const settings = { alert_topic: 'tanks' };
    const provider = { api_url: origin, service_account: keyFileOf(origin) };
    await this.#admin.call('POST', '/channels', { ...channel, ...settings, ...provider });
    this.#resources.set(`/channels/${id}`, { ...channel, settings });
  }

  /** Raises an earthquake while the webhook receiver is down, which leaves a retry and an escalation pending. */
  async raiseEarthquake(): Promise<void> {
    this.#receiver.replies.push(...Array.from({ length: 1000 }, () => OUTAGE));
    await this.network.shake();
    await eventually(async () => {
      this.#pending = await this.#listDeliveries();
      assert.ok(
        this.#pending.some(({ purpose }) => purpose === 'escalation'),
        `${this.#name} has no escalation`,
      );
      assert.ok(
        this.#pending.some(({ attempts }) => attempts.length > 0),
        `${this.#name} has no failed attempt`,
      );
    });
    // The notifier does not wait for the worker to store the alert in PostgreSQL, where the API reads it.
    const { id, raised_at } = await eventually(() => this.findEarthquake());
    this.#resources.set(`/alerts/${id}`, {
      id,
      raised_at,
      state: 'active',
      status: 'Actual',
      wave: { depth_m: '<number>' },
    });
  }

  /** Fails unless the town has exactly one alert. */
  async findEarthquake(): Promise<Alert> {
    const { items } = await this.#admin.call<{ items: Alert[] }>('GET', `/alerts?rule=${this.#name}`);
    assert.ok(items[0] !== undefined && items.length === 1, `${this.#name} has ${JSON.stringify(items)}`);
    return items[0];
  }

  async assertIntact(): Promise<void> {
    const byPassword = await this.#admin.signIn({ method: 'password', email: this.#email, password: PASSWORD });
    const { id } = await this.findEarthquake();
    for (const login of [...this.#logins, byPassword]) await login.call('GET', `/alerts/${id}`);
    for (const [path, expected] of this.#resources) {
      assert.deepEqual(compareJson(expected, await this.#admin.call('GET', path), path), []);
    }
    await this.#assertScheduleIsIntact();
  }

  /**
   * Ends the outage and skips the waiting time. The earthquake's latest state and its escalation must each arrive once, with
   * the id that they were planned with and a valid signature.
   */
  async assertPendingAreDelivered(): Promise<void> {
    const planned = await this.#listDeliveries();
    assert.ok(
      planned.every(({ state }) => state !== 'delivered' && state !== 'failed'),
      JSON.stringify(planned),
    );
    this.#receiver.replies.length = 0;
    this.#receiver.posts.length = 0;
    await this.#skipWaitByEdits();
    await auditData(() => this.#assertEachArrivedOnce(planned));
  }

  async #assertEachArrivedOnce(planned: readonly Delivery[]): Promise<void> {
    const webhook = new Webhook(this.#webhookSecret);
    // A restarted worker can still refine the earthquake, which arrives as an update a few seconds later.
    const received = await eventually(async () => {
      const { version } = await this.findEarthquake();
      const posts = this.#receiver.posts.map((post) => ({
        id: String(post.headers['webhook-id']),
        ...(webhook.verify(post.body, headersOf(post)) as Body),
      }));
      assert.equal(posts.at(-1)?.data.alert.version, version);
      return posts;
    });
    const pending = received.filter(({ type }) => type !== 'alert.updated');
    assert.deepEqual(pending.map(({ type }) => type).sort(), ['alert.escalation', 'alert.raised']);
    assert.ok(pending.every(({ id }) => planned.some((delivery) => delivery.id === id)));
    const versions = received.filter(({ type }) => type !== 'alert.escalation').map(({ data }) => data.alert.version);
    assert.equal(new Set(versions).size, versions.length, `a version arrived twice: ${versions.join()}`);
    const ids = received.map(({ id }) => id);
    assert.equal(new Set(ids).size, ids.length);
    assert.ok(ids.includes(this.#pending.find(({ purpose }) => purpose === 'escalation')?.id ?? ''));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.#receiver, this.#relay, this.#placeholder].map((server) => server[Symbol.asyncDispose]()));
  }

  get #email(): string {
    return `${this.#name}@example.org`;
  }

  /** An edited channel is retried at once, and the escalation follows its route. */
  async #skipWaitByEdits(): Promise<void> {
    const id = this.#name;
    const edit = async (afterS: number, name: string): Promise<void> => {
      await this.#admin.call('PATCH', `/channels/${id}`, { name });
      await this.#admin.call('PATCH', `/routes/${id}`, { route: this.#route(afterS) });
    };
    await edit(1, 'Repaired');
    await eventually(async () => await this.#assertNothingWaits());
    await edit(3600, `Siren of ${id}`);
  }

  async #assertNothingWaits(): Promise<void> {
    for (const delivery of await this.#listDeliveries()) {
      const { state, reason } = delivery;
      assert.ok(state === 'delivered' || reason?.startsWith('superseded'), JSON.stringify(delivery));
    }
  }

  #route(afterS: number): object {
    const id = this.#name;
    return { rules: [id], channels: [id], escalation: [{ after_s: afterS, to: { people: [id] } }] };
  }

  async #createRoute(): Promise<void> {
    const id = this.#name;
    const { url } = await this.#receiver.start();
    const channel = { id, kind: 'webhook', name: `Siren of ${id}` };
    this.#webhookSecret = (await this.#admin.call<{ secret: string }>('POST', '/channels', { ...channel, url })).secret;
    const route = { id, ...this.#route(3600) };
    await this.#admin.call('POST', '/routes', route);
    this.#resources.set(`/channels/${id}`, channel).set(`/routes/${id}`, route);
  }

  async #createOperator(): Promise<void> {
    const account = { handle: this.#name, name: 'María', email: this.#email, role: 'operator', zones: null };
    await this.#admin.call('POST', '/accounts', account);
    const { code } = await this.#admin.call('POST', `/accounts/${account.handle}/links`);
    const session = await this.#admin.signIn({ method: 'link', code });
    await session.call('PUT', '/me/password', { password: PASSWORD });
    const { secret } = await this.#admin.call<{ secret: string }>('POST', '/tokens', {
      name: 'Export',
      account: account.handle,
    });
    this.#logins.push(session, session.withToken(secret));
    this.#resources.set(`/accounts/${account.handle}`, account);
  }

  /** A rule that watches each probe, a webhook that follows maintenance, and a relay with a pinned certificate. */
  async #createProbeWatch(): Promise<void> {
    const id = `${this.#name}-probes`;
    const definition = {
      kind: 'absence',
      id,
      severity: 'Minor',
      headline: 'A probe is silent',
      scope: { metrics: ['fridge', 'freezer'], tags: [id] },
      absent_s: 600,
      per_metric: true,
      removed_probes: [`${this.#name}-0/freezer`],
    };
    await this.#admin.call('POST', '/rules', definition);
    const { url } = this.#placeholder;
    const channels = [
      { id, url, settings: { follows_maintenance: true } },
      {
        id: `${id}-pinned`,
        url: url.replace('http:', 'https:'),
        settings: { preset: 'shelly', certificate_sha256: CERTIFICATE_SHA256 },
      },
    ];
    for (const { settings, ...channel } of channels) {
      await this.#admin.call('POST', '/channels', { kind: 'webhook', name: channel.id, ...channel, ...settings });
      this.#resources.set(`/channels/${channel.id}`, { settings });
    }
    const route = { id, rules: [id], channels: channels.map((channel) => channel.id), urgency_by_shaking: true };
    await this.#admin.call('POST', '/routes', route);
    this.#resources.set(`/rules/${id}`, { definition }).set(`/routes/${id}`, route);
  }

  async #createEditedSchedule(): Promise<void> {
    const id = `${this.#name}-mail`;
    const server = { host: '127.0.0.1', port: this.#placeholder.port, security: 'none', from: 'alerts@example.org' };
    await this.#admin.call('POST', '/channels', { id, kind: 'email', name: id, ...server });
    const schedule = { tags: [this.#name], channel: id, recipients: [this.#email] };
    const added = await this.#admin.call<ReportSchedule>('POST', '/report-schedules', {
      ...schedule,
      period: 'weekly',
    });
    const edited = { ...schedule, period: 'monthly' };
    this.#schedule = await this.#admin.call<ReportSchedule>('PUT', `/report-schedules/${added.id}`, edited);
  }

  async #assertScheduleIsIntact(): Promise<void> {
    if (this.#schedule === undefined) return;
    const { id, tags, period, channel, recipients } = this.#schedule;
    const { items } = await this.#admin.call<{ items: ReportSchedule[] }>('GET', '/report-schedules');
    const stored = items.find((schedule) => schedule.id === id);
    assert.deepEqual(compareJson({ tags, period, channel, recipients }, stored, 'schedule'), []);
  }

  /** These settings belong to the installation, so the next town replaces the address. */
  async #followCatalogue(): Promise<void> {
    const name = 'Observatory';
    const centre = { name, url: this.#placeholder.url };
    await this.#admin.call('PUT', '/data-centres', { items: [centre] });
    await this.#admin.call('PATCH', '/track-record/settings', { catalogue: centre, public: true });
    this.#resources.set('/data-centres', { items: [{ name, url: '<text>' }] });
    this.#resources.set('/track-record', { settings: { catalogue: { name, url: '<text>' }, public: true } });
  }

  async #listDeliveries(): Promise<readonly Delivery[]> {
    return (await this.#admin.call<{ items: Delivery[] }>('GET', `/deliveries?route=${this.#name}`)).items;
  }
}
