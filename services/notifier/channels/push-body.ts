import { tagOf } from '../messages/alert-content.ts';
import { ALERT_TEXTS } from '../messages/alert-texts.ts';
import { joinNonEmpty } from '../messages/format.ts';
import type { OutgoingMessage } from '../messages/message.ts';
import { escapeAndTruncate, toShortMessageText, withTick } from './message-text.ts';

export interface WebPushPayload {
  readonly id: string;
  /** The id of the alert or its group, so that a later push replaces the notification; otherwise the message id. */
  readonly tag: string;
  readonly title: string;
  readonly body: string;
  /** A path in the console, or an absolute URL. */
  readonly url: string;
  readonly status: 'Actual' | 'Exercise' | 'Test';
  /** The notification stays until the person dismisses it. */
  readonly requireInteraction: boolean;
  /** Sound and vibrate even when it replaces a notification. */
  readonly renotify: boolean;
  readonly state?: string;
  readonly version?: number;
  /** Only for a warning that expires. Times are Unix milliseconds. */
  readonly late?: {
    /** From then on, the countdown in `body` is wrong, and this body replaces it. */
    readonly fromMs: number;
    readonly body: string;
    /** From then on, the advice is out of date. */
    readonly ended: { readonly fromMs: number; readonly title: string; readonly body: string };
  };
}

/** Push services accept 4,096 bytes after JSON encoding and encryption. */
const MAX_TITLE_BYTES = 300;
const MAX_TEXT_BYTES = 1400;
const COUNTDOWN_VALID_MS = 5000;

export function buildWebPushPayload(message: OutgoingMessage): WebPushPayload {
  const { id, contents, notice } = message;
  const { title, text, url = '/', urgency } = withTick(toShortMessageText(message));
  const content = {
    id,
    title: escapeAndTruncate(title, MAX_TITLE_BYTES, { unit: 'bytes' }),
    body: escapeAndTruncate(text, MAX_TEXT_BYTES, { unit: 'bytes' }),
    requireInteraction: urgency === 'emergency' || urgency === 'high',
    renotify: urgency !== 'quiet',
  };
  const [first] = contents;
  if (first === undefined) return { ...content, tag: id, url, status: notice?.status ?? 'Actual' };
  const { alert } = first;
  const status = contents.some((each) => each.alert.status === 'Actual') ? 'Actual' : alert.status;
  if (contents.length > 1) return { ...content, tag: id, url: '/alerts', status };
  const path = first.publicPage?.path ?? `/alerts/${alert.id}`;
  return {
    ...content,
    tag: tagOf(first),
    url: path,
    status,
    state: alert.state,
    version: alert.version,
    ...wordIfLate(message),
  };
}

/** A push service may deliver at any time within the TTL, so the service worker gets texts for later. */
function wordIfLate({ contents: [content], language }: OutgoingMessage): Pick<WebPushPayload, 'late'> {
  if (content?.expiry === undefined) return {};
  const { exerciseNote, instruction = '', began } = content;
  const { atMs: endsMs, title } = content.expiry;
  const bodyWith = (advice?: string) => joinNonEmpty([exerciseNote, advice, ALERT_TEXTS[language].began(began)], '\n');
  const body = bodyWith(escapeAndTruncate(instruction, MAX_TITLE_BYTES, { unit: 'bytes' }));
  return {
    late: { fromMs: Date.now() + COUNTDOWN_VALID_MS, body, ended: { fromMs: endsMs, title, body: bodyWith() } },
  };
}
