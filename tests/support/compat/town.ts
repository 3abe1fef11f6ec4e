import assert from 'node:assert/strict';
import { Webhook } from 'standardwebhooks';
import type { Alert } from '../../../contracts/api/alerts.ts';
import { auditData } from '../data-audit.ts';
import { eventually } from '../eventually.ts';
import { headersOf, HookReceiver } from '../hook-receiver.ts';
import type { ApiClient } from './api-client.ts';
import { compareJson } from './compare-json.ts';
import { loadFixture } from './fixtures.ts';
import { SeismicNetwork } from './seismic-network.ts';

const PASSWORD = 'a long and unusual passphrase';
const OUTAGE = { status: 503, headers: { 'retry-after': '3600' } };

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
 * webhook, and a route with an escalation. It uses the REST API, so it can be checked after a move or a restore.
 */
export class Town implements AsyncDisposable {
  readonly network: SeismicNetwork;
  readonly #name: string;
  readonly #admin: ApiClient;
  readonly #receiver = new HookReceiver();
  readonly #logins: ApiClient[] = [];
  /** Expected JSON by API path. */
  readonly #resources = new Map<string, object>();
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
    await this.#receiver[Symbol.asyncDispose]();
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

  async #listDeliveries(): Promise<readonly Delivery[]> {
    return (await this.#admin.call<{ items: Delivery[] }>('GET', `/deliveries?route=${this.#name}`)).items;
  }
}
