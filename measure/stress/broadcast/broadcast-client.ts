import { EventEmitter, once } from 'node:events';
import { WebSocket } from 'ws';
import {
  alertMessageSchema,
  streamServerMessageSchema,
  ALERT_STREAM_SUBPROTOCOL,
} from '../../../contracts/alerts/alert-stream.ts';
import { LOAD_TEST_FILTERS, type AlertGenerator } from '../../../testbed/load/alert-source.ts';

const LIVE_WITHIN_MS = 20_000;

/** A raw WebSocket subscriber. Unlike the client library, it does not hide duplicates. */
export class BroadcastClient implements Disposable {
  /** Receive times of each `raised` transition (Unix milliseconds), by alert subject. */
  readonly #raised = new Map<string, number[]>();
  readonly #socket: WebSocket;
  readonly #receivedTypes = new Set<string>();
  readonly #events = new EventEmitter();
  #isLive = false;
  #problem = '';

  constructor(url: string, token: string | undefined) {
    this.#socket = new WebSocket(url, [ALERT_STREAM_SUBPROTOCOL, ...(token === undefined ? [] : [`bearer.${token}`])]);
    this.#socket.on('error', (error) => (this.#problem = error.message));
    this.#socket.on('close', (code, reason) => (this.#problem = `closed with ${code} ${reason.toString('utf8')}`));
    this.#socket.on('message', (data: Buffer) => this.#receive(data.toString('utf8')));
  }

  async untilLive(isWithToken: boolean): Promise<void> {
    const deadline = AbortSignal.timeout(LIVE_WITHIN_MS);
    await once(this.#socket, 'open', { signal: deadline });
    // Wait until the token is accepted before subscribing.
    if (isWithToken) await this.#until('authenticated', deadline);
    this.#socket.send(JSON.stringify({ type: 'subscribe', filters: LOAD_TEST_FILTERS }));
    await this.#until('live', deadline);
    this.#isLive = true;
  }

  /** For each of the generator's alerts, the latency of every copy that has arrived. */
  latenciesMs({ raisedAtMs }: AlertGenerator): number[][] {
    return [...raisedAtMs].map(([subject, sinceMs]) => (this.#raised.get(subject) ?? []).map((atMs) => atMs - sinceMs));
  }

  /** Description of the connection's failure; empty if it is live. */
  get problem(): string {
    return this.#isLive && this.#problem === '' ? '' : this.#problem || 'not live';
  }

  /** Waits for a message of this type, unless one has already arrived. */
  async #until(type: 'authenticated' | 'live', signal: AbortSignal): Promise<void> {
    if (!this.#receivedTypes.has(type)) await once(this.#events, type, { signal });
  }

  #receive(text: string): void {
    const nowMs = performance.timeOrigin + performance.now();
    if (!text.startsWith('{"type":"alert"')) {
      const { type } = streamServerMessageSchema.parse(JSON.parse(text));
      this.#receivedTypes.add(type);
      this.#events.emit(type);
      return;
    }
    const { subject, kind } = alertMessageSchema.parse(JSON.parse(text));
    if (kind !== 'raised') return;
    const times = this.#raised.get(subject);
    if (times === undefined) this.#raised.set(subject, [nowMs]);
    else times.push(nowMs);
  }

  [Symbol.dispose](): void {
    this.#socket.terminate();
  }
}
