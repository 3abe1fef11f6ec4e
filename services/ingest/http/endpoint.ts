import type { ProblemCode } from '../../../contracts/protocol/problem.ts';
import { remoteAddressOf, type HttpRequest, type HttpResponse } from '../../../platform/http/uws.ts';
import { successResult, failureResult, type Result } from '../../../core/result.ts';
import type { IngestOutcomeRecorder } from '../outcome-recorder.ts';
import { serviceUnavailable, rejectedOutcome, type HttpOutcome, type RejectedOutcome } from '../outcome.ts';
import { BodyCollector } from './body-collector.ts';
import type { ClientAddressResolver } from '../../../platform/http/client-address.ts';
import { Activity, repeat } from '../../../platform/lifecycle/ticks.ts';
import { readHeaders } from './read-headers.ts';
import type { RequestArrival, RequestHeaders } from '../http-request.ts';
import { writeResponse } from './reply.ts';
import type { BodyHandler, ResourceRouter, HttpResource } from './resource.ts';
import type { Tarpit, TarpitClient } from './tarpit.ts';

/**
 * Body timeout. It must fire before uWebSockets silently closes a connection that sends under 16 kB/s for 8 to 12 s.
 */
const BODY_TIMEOUT_MS = 7000;
/** Body timeout during shutdown; well below the drain deadline. */
const DRAINING_BODY_TIMEOUT_MS = 1500;
const SWEEP_INTERVAL_MS = 250;

interface Exchange {
  readonly response: HttpResponse;
  /** Copied early, because uWebSockets cannot return the address after a disconnect. */
  readonly peer: string;
  readonly startedMs: number;
  /** Undefined until parsed, or if parsing failed. */
  headers: RequestHeaders | undefined;
  /** The client has disconnected, so `response` must not be used. */
  aborted: boolean;
  /** Set while the tarpit holds the response. */
  release: (() => void) | undefined;
}

/** Validates HTTP framing and size, then passes the request to its resource. */
export class HttpEndpoint {
  readonly #findResource: ResourceRouter;
  readonly #clientAddress: ClientAddressResolver;
  readonly #observer: IngestOutcomeRecorder;
  readonly #tarpit: Tarpit;
  /** Exchanges whose body is still being received. */
  readonly #receiving = new Set<Exchange>();
  readonly #bodies = new Activity();
  readonly #stopSweeping: () => void;
  #inFlight = 0;
  #draining = false;
  #whenIdle: (() => void) | undefined;

  constructor(
    findResource: ResourceRouter,
    clientAddress: ClientAddressResolver,
    observer: IngestOutcomeRecorder,
    tarpit: Tarpit,
  ) {
    this.#tarpit = tarpit;
    this.#findResource = findResource;
    this.#clientAddress = clientAddress;
    this.#observer = observer;
    const idle = { pauseMs: BODY_TIMEOUT_MS, until: this.#bodies };
    this.#stopSweeping = repeat({ pauseMs: SWEEP_INTERVAL_MS, idle }, () => this.#sweep());
  }

  get inFlight(): number {
    return this.#inFlight;
  }

  /** `request` is valid only until this method returns. */
  handle(response: HttpResponse, request: HttpRequest): void {
    const peer = remoteAddressOf(response);
    const exchange: Exchange = {
      response,
      peer,
      startedMs: Date.now(),
      headers: undefined,
      aborted: false,
      release: undefined,
    };
    this.#inFlight += 1;
    response.onAborted(() => this.#abort(exchange));
    const framed = this.#checkFraming(request);
    if (framed.ok) exchange.headers = framed.value.headers;
    const decide = framed.ok ? openResource(framed.value) : framed;
    if (framed.ok && decide.ok) this.#receive(exchange, framed.value, decide.value);
    else if (!decide.ok) this.#rejectAndClose(exchange, decide.error);
  }

  /**
   * Makes every further response close its connection. Resolves after `lastRequestReceived`, once nothing is in flight.
   */
  async drain(lastRequestReceived: Promise<void>): Promise<void> {
    this.#draining = true;
    this.#tarpit.releaseAll();
    await lastRequestReceived;
    if (this.#inFlight > 0) {
      await new Promise<void>((resolve) => {
        this.#whenIdle = resolve;
      });
    }
    this.#stopSweeping();
  }

  /**
   * Rejects and closes the connection, to avoid reading the rest of the body. Deferred, because after a synchronous
   * response uWebSockets would serve the rest of the TCP segment, such as a request smuggled behind a second
   * Content-Length. While a response is pending it closes the connection instead.
   */
  #rejectAndClose(exchange: Exchange, outcome: RejectedOutcome): void {
    setImmediate(() => this.#respond(exchange, outcome, true));
  }

  #receive(exchange: Exchange, { headers, resource }: FramedRequest, decide: BodyHandler): void {
    const body = new BodyCollector(resource.maxContentBytes);
    this.#receiving.add(exchange);
    this.#bodies.note();
    exchange.response.onData((chunk, isLast) => {
      if (!this.#receiving.has(exchange)) return;
      const fits = body.add(chunk);
      if (fits && !isLast) return;
      this.#receiving.delete(exchange);
      if (fits) void this.#decide(exchange, decide(this.#arrivalOf(exchange, headers), body.take()));
      else this.#rejectAndClose(exchange, tooLarge(resource));
    });
  }

  #arrivalOf(exchange: Exchange, headers: RequestHeaders): RequestArrival {
    return { source: this.#clientAddress.sourceOf(exchange.peer, headers.forwardedFor), receivedMs: Date.now() };
  }

  async #decide(exchange: Exchange, decision: Promise<HttpOutcome>): Promise<void> {
    let outcome: HttpOutcome;
    try {
      outcome = await decision;
    } catch (error) {
      this.#observer.recordError(error);
      outcome = serviceUnavailable('fault');
    }
    this.#respond(exchange, outcome, false);
  }

  #respond(exchange: Exchange, outcome: HttpOutcome, closeConnection: boolean): void {
    this.#observer.record(outcome, exchange.startedMs, exchange.headers);
    if (outcome.kind === 'rejected' && !exchange.aborted && !this.#draining) {
      const send = (): void => this.#write(exchange, outcome, closeConnection);
      exchange.release = this.#tarpit.hold(outcome, this.#clientOf(exchange), send);
    }
    if (exchange.release === undefined) this.#write(exchange, outcome, closeConnection);
    this.#end();
  }

  #write({ response, aborted }: Exchange, outcome: HttpOutcome, closeConnection: boolean): void {
    if (!aborted) writeResponse(response, outcome, closeConnection || this.#draining);
  }

  #clientOf({ peer, headers }: Exchange): TarpitClient {
    const source = this.#clientAddress.sourceOf(peer, headers?.forwardedFor ?? '');
    return { source, proxy: this.#clientAddress.isTrustedProxy(peer) ? peer : undefined };
  }

  /** A request with a complete body is still processed: its envelope may already be in the log. */
  #abort(exchange: Exchange): void {
    exchange.aborted = true;
    exchange.release?.();
    if (this.#receiving.delete(exchange)) this.#end();
  }

  #end(): void {
    this.#inFlight -= 1;
    if (this.#inFlight === 0) this.#whenIdle?.();
  }

  #sweep(): void {
    if (this.#receiving.size > 0) this.#bodies.note();
    const startedBeforeMs = Date.now() - (this.#draining ? DRAINING_BODY_TIMEOUT_MS : BODY_TIMEOUT_MS);
    for (const exchange of this.#receiving) {
      if (exchange.startedMs > startedBeforeMs) continue;
      this.#receiving.delete(exchange);
      this.#respond(exchange, rejectedOutcome('request-timeout'), true);
    }
  }

  /** The order of the checks is the precedence of the problem codes. */
  #checkFraming(request: HttpRequest): Result<FramedRequest, RejectedOutcome> {
    const fail = (code: ProblemCode, detail?: string) =>
      failureResult(rejectedOutcome(code, detail === undefined ? undefined : { detail }));
    if (request.getQuery() !== undefined) return fail('malformed-request', 'no query string is accepted');
    const headers = readHeaders(request);
    if (!headers.ok && headers.error.code === 'malformed-request')
      return fail('malformed-request', headers.error.detail);
    const resource = this.#findResource(request.getUrl());
    if (resource === undefined) return fail('not-found');
    if (request.getCaseSensitiveMethod() !== resource.method) {
      return failureResult({ ...rejectedOutcome('method-not-allowed'), allow: resource.method });
    }
    return headers.ok
      ? successResult({ headers: headers.value, resource })
      : fail(headers.error.code, headers.error.detail);
  }
}

interface FramedRequest {
  readonly headers: RequestHeaders;
  readonly resource: HttpResource;
}

function openResource({ headers, resource }: FramedRequest): Result<BodyHandler, RejectedOutcome> {
  if (headers.contentLength !== undefined && headers.contentLength > resource.maxContentBytes) {
    return failureResult(tooLarge(resource));
  }
  return resource.open(headers);
}

function tooLarge({ maxContentBytes }: HttpResource): RejectedOutcome {
  return rejectedOutcome('payload-too-large', { detail: `at most ${maxContentBytes} bytes of content` });
}
