import { decideSirenState } from '../../../core/notifications/siren-state.ts';
import { sendFailure, type Sent } from '../../../platform/sending/sent.ts';
import { explainConnectError } from '../../../platform/sending/web/guarded-connector.ts';
import type { SsrfGuard } from '../../../platform/sending/web/ssrf-guard.ts';
import { BrokerSession, loadMqtt } from './broker-session.ts';
import { mqttTopicsOf, writeAttributes, writeDiscovery, type MqttTopics, type MqttChannel } from './mqtt-messages.ts';
import type { SirenOutput, SirenRoute } from './siren-output.ts';

/** Long enough for a restart or takeover, which subscribers then do not notice. */
const WILL_DELAY_S = 30;
/** A broker that restarts forgets wills but may keep retained messages. No shaking lasts this long. */
const EARTHQUAKE_EXPIRY_S = 600;
/** Key of the channel's own session. No route has this id. */
const CHANNEL_SESSION = '';

/**
 * Publishes a retained state for each route. A connection has one will, so each route has its own, whose will is `OFF`:
 * the broker itself silences the siren when no notifier is left.
 */
export class MqttOutput implements SirenOutput {
  readonly #channel: MqttChannel;
  readonly #guard: SsrfGuard;
  readonly #willDelayS: number;
  readonly #topics: MqttTopics;
  readonly #sessions = new Map<string, BrokerSession>();
  /** What the broker retains, by topic. It is read after connecting, so that a new coordinator repeats nothing. */
  readonly #retained = new Map<string, { readonly payload: string; readonly expiresMs: number }>();
  /** Routes that may have retained messages. */
  readonly #published = new Set<string>();
  #isDiscoveryStale = false;
  #isClosed = false;

  constructor(channel: MqttChannel, guard: SsrfGuard, willDelayS = WILL_DELAY_S) {
    this.#channel = channel;
    this.#guard = guard;
    this.#willDelayS = willDelayS;
    this.#topics = mqttTopicsOf(channel);
  }

  async apply(routes: readonly SirenRoute[]): Promise<Sent> {
    // Independent of each other: a broker that refuses discovery messages must still get the states.
    const results = await Promise.allSettled([...routes.map((route) => this.#switch(route)), this.#announce(routes)]);
    const failed = results.find((result) => result.status === 'rejected');
    if (failed === undefined) return { ok: true };
    // A successful health check publishes the same messages, so it proves recovery from any of these failures.
    return sendFailure(explain(new URL(this.#channel.configuration.url).host, failed.reason), 'channel', {
      isAtConnect: true,
    });
  }

  async retire(): Promise<void> {
    try {
      await this.#announce([]);
      const session = await this.#connectChannel();
      await session.retain(this.#topics.availability, 'offline');
      await session.retain(this.#topics.availability, '');
      await session.end();
    } catch {
      // The wills switch off whatever is left.
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const session of this.#sessions.values()) session.close();
  }

  async #switch({ id, alerts }: SirenRoute): Promise<void> {
    const { state, attributes } = this.#topics;
    this.#published.add(id);
    const session = await this.#connectRoute(id);
    const on = decideSirenState(alerts, Date.now());
    // Attributes first: an automation that the state triggers reads them.
    await Promise.all([
      this.#put(session, attributes(id), writeAttributes(on)),
      this.#put(session, state(id), on ? 'ON' : 'OFF', on?.isOnlyEarthquakes ? EARTHQUAKE_EXPIRY_S : undefined),
    ]);
  }

  async #announce(routes: readonly SirenRoute[]): Promise<void> {
    const topics = this.#topics;
    const session = await this.#connectChannel();
    await this.#put(session, topics.availability, 'online');
    for (const id of this.#published) if (!routes.some((route) => route.id === id)) await this.#remove(session, id);
    const isStale = this.#isDiscoveryStale;
    this.#isDiscoveryStale = false;
    await Promise.all(
      routes.map(async (route) => {
        const topic = topics.discovery(route.id);
        if (topic === undefined) return;
        if (isStale) this.#retained.delete(topic);
        await this.#put(session, topic, writeDiscovery(topics, route));
      }),
    );
  }

  async #remove(session: BrokerSession, route: string): Promise<void> {
    const { state, attributes, discovery } = this.#topics;
    const own = await this.#connectRoute(route);
    await this.#put(own, state(route), 'OFF');
    await own.end();
    this.#sessions.delete(route);
    for (const topic of [discovery(route), state(route), attributes(route)]) {
      if (topic === undefined) continue;
      await session.retain(topic, '');
      this.#retained.delete(topic);
    }
    this.#published.delete(route);
  }

  async #connectRoute(route: string): Promise<BrokerSession> {
    const [state, attributes] = [this.#topics.state(route), this.#topics.attributes(route)];
    return await this.#connect(route, state, 'OFF', (session) => this.#load(session, [state, attributes]));
  }

  async #connectChannel(): Promise<BrokerSession> {
    const { availability, state, homeAssistantStatus } = this.#topics;
    return await this.#connect(CHANNEL_SESSION, availability, 'offline', async (session) => {
      this.#isDiscoveryStale = true;
      // Finds routes that were removed while no notifier was connected.
      for (const topic of (await session.readRetained([state('+')])).keys()) {
        const route = topic.split('/').at(-2) ?? '';
        if (route !== CHANNEL_SESSION) this.#published.add(route);
      }
      await this.#load(session, [availability]);
      if (homeAssistantStatus === undefined) return;
      await session.listen(homeAssistantStatus, (status) => {
        this.#isDiscoveryStale ||= status === 'online';
      });
    });
  }

  async #connect(
    key: string,
    topic: string,
    payload: string,
    prepare: (session: BrokerSession) => Promise<void>,
  ): Promise<BrokerSession> {
    const known = this.#sessions.get(key);
    if (known?.isLost === false) return known;
    if (this.#isClosed) throw new Error('the channel is closed');
    const session = new BrokerSession({
      broker: this.#channel.configuration,
      guard: this.#guard,
      clientId: [this.#topics.node, key].filter(Boolean).join('-'),
      will: { topic, payload, delayS: this.#willDelayS },
    });
    this.#sessions.set(key, session);
    await session.ready;
    await prepare(session);
    return session;
  }

  async #load(session: BrokerSession, topics: readonly string[]): Promise<void> {
    for (const topic of topics) this.#retained.delete(topic);
    for (const [topic, payload] of await session.readRetained(topics))
      this.#retained.set(topic, { payload, expiresMs: Infinity });
  }

  async #put(session: BrokerSession, topic: string, payload: string, expiryS?: number): Promise<void> {
    const known = this.#retained.get(topic);
    if (known?.payload === payload && known.expiresMs > performance.now()) return;
    this.#retained.delete(topic);
    await session.retain(topic, payload, expiryS);
    this.#retained.set(topic, { payload, expiresMs: performance.now() + (expiryS ?? Infinity) * 1000 });
  }
}

function explain(host: string, error: unknown): string {
  if (!(error instanceof loadMqtt().ErrorWithReasonCode)) return explainConnectError(host, error);
  return `${host} refuses the request (${error.message}): check the login, its rights to the topics, and that the broker supports MQTT 5`;
}
