import { connect as connectTcp, isIP } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { connect as connectTls } from 'node:tls';
import type { Logger } from '../../../platform/log/logger.ts';
import { explainNetworkError } from '../http-client.ts';
import { BrokerRefusal, BrokerSession, type BrokerSessionOptions } from './broker-session.ts';
import type { Input, InputStatus } from './input.ts';
import type { RetainedCopies } from './retained-copies.ts';
import { harmfulRefusals, isValidFilter, minimalFilters } from './topic-filters.ts';

const RECONNECT_MS = 500;
/** Brokers may ban a client that repeats a wrong login quickly. */
const RECONNECT_AFTER_REFUSAL_MS = 5000;
const CLOSE_TIMEOUT_MS = 2000;

export interface BrokerInputOptions extends Omit<BrokerSessionOptions, 'onConnect'> {
  /** Without a login. */
  readonly url: string;
  /** PEM. Replaces the default certificate authorities. */
  readonly ca: string | undefined;
  /** The topics without which adopted sensors are not heard. */
  readonly neededTopics: () => readonly string[];
  readonly copies: RetainedCopies;
  readonly log: Logger;
}

/** Keeps a persistent session with an MQTT broker, and subscribes again on every connection. */
export class BrokerInput implements Input {
  readonly #options: BrokerInputOptions;
  #session: BrokerSession | undefined;
  #filters: readonly string[] = [];
  #error: string | undefined;
  #reconnectAtMs = 0;

  constructor(options: BrokerInputOptions) {
    this.#options = options;
  }

  /** Also true until the first attempt to connect has ended. */
  get isCatchingUp(): boolean {
    return this.#session?.isConnected === true ? this.#session.isCatchingUp : this.#error === undefined;
  }

  setFilters(filters: readonly string[]): void {
    this.#filters = minimalFilters(filters);
    this.#session?.setFilters(this.#filters);
  }

  /** Call several times a second. */
  tick(): void {
    if (this.#session !== undefined) this.#session.tick();
    else if (performance.now() >= this.#reconnectAtMs) this.#connect();
    if (this.#session?.isConnected !== true || this.#session.isCatchingUp) return;
    for (const topic of this.#options.copies.takeUnchecked().filter(isValidFilter)) this.#session.fetchRetained(topic);
  }

  status(): InputStatus {
    const all = this.#session?.refusedFilters;
    const refused = all?.size ? harmfulRefusals(this.#filters, all, this.#options.neededTopics()) : [];
    const refusal = `The broker refuses subscriptions: allow this login to read ${refused.join(', ')}`;
    return {
      kind: 'mqtt',
      address: this.#options.url,
      connected: this.#session?.isConnected === true,
      error: this.#error ?? (refused.length > 0 ? refusal : null),
      ...(refused.length > 0 && { refused: true }),
    };
  }

  async close(): Promise<void> {
    this.#reconnectAtMs = Infinity;
    await this.#session?.close(delay(CLOSE_TIMEOUT_MS, undefined, { ref: false }));
  }

  #connect(): void {
    const { url, ca, log } = this.#options;
    const { protocol, hostname, port } = new URL(url);
    const host = hostname.replace(/^\[(.*)\]$/, '$1');
    const socket =
      protocol === 'mqtts:'
        ? connectTls({ host, port: Number(port || 8883), ca, ...(isIP(host) === 0 && { servername: host }) })
        : connectTcp({ host, port: Number(port || 1883) });
    const session = new BrokerSession(socket, {
      ...this.#options,
      onConnect: () => {
        this.#error = undefined;
        this.#options.copies.reconnect();
        log.info(`connected to the broker at ${url}`);
        session.setFilters(this.#filters);
      },
    });
    this.#session = session;
    let failure: unknown;
    socket.on('error', (error: Error) => (failure = error));
    socket.on('close', () => {
      this.#session = undefined;
      if (this.#reconnectAtMs === Infinity) return;
      const pauseMs = failure instanceof BrokerRefusal ? RECONNECT_AFTER_REFUSAL_MS : RECONNECT_MS;
      this.#reconnectAtMs = performance.now() + pauseMs;
      const error = explainFailure(failure, session.isConnected);
      if (error !== this.#error) log.warn(`${url}: ${error}`);
      this.#error = error;
    });
  }
}

function explainFailure(failure: unknown, wasConnected: boolean): string {
  if (failure instanceof BrokerRefusal) return `the broker refuses the connection: ${failure.message}`;
  if (wasConnected) return 'the connection to the broker was lost; reconnecting';
  if (failure === undefined || (failure as NodeJS.ErrnoException).code === 'ECONNRESET') {
    return 'the broker closed the connection: check the port, and mqtt:// or mqtts://';
  }
  return explainNetworkError(failure, 'give its CA file with --mqtt-ca');
}
