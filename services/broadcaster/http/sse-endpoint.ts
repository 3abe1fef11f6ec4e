import type { StreamPosition } from '../../../contracts/alerts/alert-stream.ts';
import { parseCursor } from '../../../contracts/alerts/cursor.ts';
import type { FilterMatchChange } from '../../../core/alerts/alert-filter.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { TemplatedApp } from '../../../platform/http/uws.ts';
import type { ConnectionAdmission, ConnectionRejection } from '../access/connection-admission.ts';
import type { FanOutTarget } from '../delivery/fan-out.ts';
import type { FilterSet, FilterSetIndex } from '../delivery/filter-sets.ts';
import type { BroadcasterMetrics } from '../metrics.ts';
import type { AlertStreamEntry } from '../stream/alert-entry.ts';
import type { AlertStream } from '../stream/alert-stream.ts';
import { SseConnection } from './sse-connection.ts';
import { HttpExchange } from './exchange.ts';
import { parseFilterQuery } from './filter-query.ts';

const PATH = '/alerts/stream';

export interface SseEndpointOptions {
  readonly app: TemplatedApp;
  readonly stream: Pick<AlertStream, 'window' | 'refresh' | 'alive'>;
  readonly sets: FilterSetIndex;
  readonly policy: ConnectionAdmission;
  readonly reconnect: { readonly min_ms: number; readonly max_ms: number };
  readonly metrics: BroadcasterMetrics;
  readonly log: Logger;
}

/** Serves `/alerts/stream`: the alert stream as server-sent events, for clients without WebSocket. */
export class SseEndpoint implements FanOutTarget {
  readonly #options: SseEndpointOptions;
  readonly #open = new Set<SseConnection>();
  readonly #live = new Map<FilterSet, Set<SseConnection>>();

  constructor(options: SseEndpointOptions) {
    this.#options = options;
    options.app.get(PATH, (response, request) => {
      const exchange = new HttpExchange(response, request, options.policy);
      options.policy.admit(response, request, {
        onAborted: (callback) => exchange.onAborted(callback),
        reject: (rejection) => rejectWithRetry(exchange, rejection),
        proceed: (address) => {
          this.#handle(exchange, address).catch((error: unknown) => {
            options.log.error({ err: error }, 'failed to serve a subscriber');
            if (!exchange.isFinished) response.close();
          });
        },
      });
    });
  }

  get size(): number {
    return this.#open.size;
  }

  publish(set: FilterSet, entry: AlertStreamEntry, matchChange: FilterMatchChange): void {
    for (const stream of [...(this.#live.get(set) ?? [])]) stream.publish(entry, matchChange);
  }

  heartbeat(set: FilterSet, text: string): void {
    for (const stream of this.#live.get(set) ?? []) stream.heartbeat(text);
  }

  checkTimeouts(): void {
    const nowMs = performance.now();
    for (const stream of this.#open) stream.checkTimeouts(nowMs);
  }

  reset(): void {
    for (const stream of this.#open) stream.reset();
  }

  close(spreadMs: number): void {
    for (const stream of this.#open) stream.restart(Math.round(Math.random() * spreadMs));
  }

  async #handle(exchange: HttpExchange, address: string): Promise<void> {
    const { policy } = this.#options;
    const { response } = exchange;
    const release = once(() => policy.limits.release(address));
    exchange.onAborted(release);
    const { filters, lastEventId } = readQuery(exchange);
    const query = parseFilterQuery(filters);
    const resume = parseEventId(lastEventId);
    const access = query.ok ? await exchange.authorize() : undefined;
    if (exchange.isFinished) return release();
    if (!query.ok) {
      exchange.reject('400 Bad Request', query.detail);
      return release();
    }
    if (access === undefined) return release();
    const { account, audience } = access;
    if (account !== undefined && !policy.limits.admitAccount(account.name)) {
      rejectWithRetry(exchange, policy.rejection('too-many-of-account'));
      return release();
    }
    const stream = new SseConnection({
      response,
      stream: this.#options.stream,
      sets: this.#options.sets,
      address,
      account,
      audience,
      policy,
      metrics: this.#options.metrics,
      join: (set, joined) => this.#join(set, joined),
      leave: (set, left) => this.#leave(set, left),
      onSlow: () => this.#options.metrics.slowConsumersClosed.inc(),
      onClosed: () => {
        this.#open.delete(stream);
        release();
        if (account !== undefined) policy.limits.releaseAccount(account.name);
      },
    });
    this.#open.add(stream);
    exchange.onAborted(() => stream.closed());
    response.cork(() => {
      // Disables proxy buffering, which would delay events.
      exchange.begin('text/event-stream', { 'x-accel-buffering': 'no' });
      response.write(`retry: ${Math.round(this.#options.reconnect.min_ms + Math.random() * 1000)}\n\n`);
    });
    await stream.open(query.filters, resume);
  }

  #join(set: FilterSet, stream: SseConnection): void {
    const streams = this.#live.get(set);
    if (streams === undefined) this.#live.set(set, new Set([stream]));
    else streams.add(stream);
  }

  #leave(set: FilterSet, stream: SseConnection): void {
    const streams = this.#live.get(set);
    streams?.delete(stream);
    if (streams?.size === 0) this.#live.delete(set);
  }
}

/** `EventSource` never reconnects after an HTTP error, so temporary rejections are a 200 with `retry`. */
function rejectWithRetry(exchange: HttpExchange, { status, detail, afterS }: ConnectionRejection): void {
  if (afterS === undefined) exchange.reject(status, detail);
  else exchange.end('200 OK', 'text/event-stream', `retry: ${afterS * 1000}\n: ${detail}\n\n`);
}

/**
 * A new `EventSource` can pass its resume position only in the URL. On later reconnects, its `Last-Event-ID` header
 * takes precedence.
 */
function readQuery({ query, lastEventId }: HttpExchange): { readonly filters: string; readonly lastEventId: string } {
  const params = new URLSearchParams(query);
  const named = params.get('last_event_id') ?? '';
  params.delete('last_event_id');
  return { filters: params.toString(), lastEventId: lastEventId === '' ? named : lastEventId };
}

/** Parses `<epoch>/<cursor>`. An invalid id yields a position that causes a gap. */
function parseEventId(id: string): StreamPosition | undefined {
  if (id === '') return undefined;
  const [epoch = '', cursor = ''] = id.split('/', 2);
  return parseCursor(cursor) === undefined ? { epoch: '', cursor: '0-0' } : { epoch, cursor };
}

function once(action: () => void): () => void {
  let isDone = false;
  return () => {
    if (!isDone) action();
    isDone = true;
  };
}
