/** The state that each service documents, so that tests can assert what a person gets. */
import assert from 'node:assert/strict';
import { DOMParser, onWarningStopParsing } from '@xmldom/xmldom';
import { jsonOf, type HookReply, type ReceivedPost } from '../hook-receiver.ts';
import { formOf, type ProviderModel } from './providers.ts';

/** Only a trigger without an open incident pages. Other events for an unknown key are dropped. */
export class PagerDutyModel implements ProviderModel {
  readonly open = new Map<unknown, 'triggered' | 'acknowledged'>();
  /** The severity of each page. */
  readonly pages: string[] = [];

  handle(post: ReceivedPost): undefined {
    const { event_action: action, dedup_key: key, payload } = jsonOf(post);
    if (action === 'resolve') this.open.delete(key);
    if (action === 'acknowledge' && this.open.has(key)) this.open.set(key, 'acknowledged');
    if (action !== 'trigger' || this.open.has(key)) return;
    this.open.set(key, 'triggered');
    this.pages.push((payload as { severity: string }).severity);
  }
}

/** Each emergency rings by itself. Cancelling by tag affects all users of the application. */
export class PushoverModel implements ProviderModel {
  #emergencies: Record<string, string>[] = [];

  /** The title of each emergency that rings for the user. */
  ringing(user: string): readonly unknown[] {
    return this.#emergencies.filter((each) => each['user'] === user).map((each) => each['title']);
  }

  handle(post: ReceivedPost): undefined {
    const [, tag = ''] = /cancel_by_tag\/(.+)\.json$/.exec(post.path) ?? [];
    this.#emergencies = this.#emergencies.filter(({ tags }) => tags?.split(',').includes(tag) !== true);
    if (formOf(post)['priority'] === '2') this.#emergencies.push(formOf(post));
  }
}

/** Queues every SMS. Only its status shows whether the carrier delivered it. */
export class TwilioModel implements ProviderModel {
  /** The carrier's error code by recipient. */
  readonly errors = new Map<string | undefined, number>();
  readonly #recipients: (string | undefined)[] = [];

  handle(post: ReceivedPost): HookReply {
    if (post.method === 'POST') {
      const sid = `SM${this.#recipients.push(formOf(post)['To']) - 1}`;
      return { status: 201, body: JSON.stringify({ sid, status: 'queued' }) };
    }
    const code = this.errors.get(this.#recipients[Number(/SM(\d+)\.json$/.exec(post.path)?.[1])]) ?? null;
    const status = code === null ? 'delivered' : 'undelivered';
    return { status: 200, body: JSON.stringify({ status, error_code: code }) };
  }
}

/** What a TwiML document says. Throws unless it is well-formed, and only pauses and speaks. */
export function speechOf(twiml: string) {
  assert.doesNotMatch(twiml, /[^\t\n\r\x20-\uD7FF\uE000-\uFFFD\u{10000}-\u{10FFFF}]/u);
  const document = new DOMParser({ onError: onWarningStopParsing }).parseFromString(twiml, 'text/xml');
  const elements = [...document.getElementsByTagName('*')];
  assert.deepEqual(
    elements.map(({ tagName }) => tagName),
    ['Response', 'Pause', 'Say'],
  );
  const say = elements[2]!;
  return {
    text: say.textContent ?? '',
    language: say.getAttribute('language'),
    times: Number(say.getAttribute('loop')),
  };
}

/** Twilio queues a call, whose outcome shows only in its status. */
export class TwilioCallModel implements ProviderModel {
  readonly calls: (ReturnType<typeof speechOf> & { readonly to: string | undefined })[] = [];
  status: 'ringing' | 'completed' | 'busy' | 'no-answer' | 'failed' = 'completed';

  handle(post: ReceivedPost): HookReply {
    if (post.method !== 'POST') return { status: 200, body: JSON.stringify({ status: this.status }) };
    const { To: to, Twiml: twiml = '' } = formOf(post);
    const sid = `CA${this.calls.push({ to, ...speechOf(twiml) })}`;
    return { status: 201, body: JSON.stringify({ sid, status: 'queued' }) };
  }
}

/** A rate limit of `size` requests at once, and then one every `refillMs`. */
export class TokenBucket {
  readonly #size: number;
  readonly #refillMs: number;
  #fullAtMs = -Infinity;

  constructor(size: number, refillMs: number) {
    this.#size = size;
    this.#refillMs = refillMs;
  }

  take(nowMs: number): boolean {
    const fullAtMs = Math.max(this.#fullAtMs, nowMs) + this.#refillMs;
    if (fullAtMs - nowMs > this.#size * this.#refillMs) return false;
    this.#fullAtMs = fullAtMs;
    return true;
  }
}
