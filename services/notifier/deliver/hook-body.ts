import type { WebhookChannel } from '../../../control/channels/stored-channel.ts';
import type { Letter } from './letter.ts';
import type { AlertNews } from '../messages/alert-news.ts';
import { isFullAlert } from '../messages/recipient-alert.ts';
import { subjectOf, type Notice } from '../messages/notice.ts';
import { TEXTS, type Language } from '../messages/texts.ts';

interface HookBody {
  readonly url: string;
  readonly body: string;
}

/** What a receiver takes. That something is an exercise stands first in each of them. */
export function writeHookBody({ url, preset }: Pick<WebhookChannel, 'url' | 'preset'>, letter: Letter): HookBody {
  switch (preset) {
    case 'standard':
      return { url, body: writeStandardBody(letter) };
    case 'home-assistant':
      return { url, body: JSON.stringify(simpleBody(letter)) };
    case 'ntfy': {
      // Its JSON goes to the server, and names the topic (https://docs.ntfy.sh/publish/#publish-as-json).
      const address = new URL(url);
      const topic = decodeURIComponent(address.pathname.replace(/\/+$/, '').split('/').at(-1) ?? '');
      address.pathname = address.pathname.replace(/[^/]*\/*$/, '');
      return { url: address.href, body: JSON.stringify({ topic, ...ntfyBody(letter) }) };
    }
  }
}

/** By what is said and why: in a storm many programs hear the same. */
const written = new WeakMap<AlertNews, Map<string, string>>();

function writeStandardBody(letter: Letter): string {
  const {
    deliveries: [{ purpose, kind }],
    news: [only],
  } = letter;
  if (only === undefined) return JSON.stringify(standardBody(letter));
  const bodies = written.get(only) ?? new Map<string, string>();
  written.set(only, bodies);
  const key = `${purpose} ${kind}`;
  const body = bodies.get(key) ?? JSON.stringify(standardBody(letter));
  bodies.set(key, body);
  return body;
}

function standardBody({ deliveries: [first], news: [only], language, notice }: Letter): object {
  const timestamp = new Date(first.wanted_ms).toISOString();
  if (only === undefined) return { type: 'channel.test', timestamp, data: noticeBody(notice, language) };
  const { alert, title, url } = only;
  const event = first.purpose === 'alert' ? (first.kind ?? 'updated') : first.purpose;
  return {
    type: `alert.${event}`,
    timestamp: isFullAlert(alert) ? alert.updated_at : timestamp,
    data: { status: alert.status, title, url, alert },
  };
}

function simpleBody({ deliveries: [first], news, language, notice }: Letter): object {
  const [only] = news;
  if (only === undefined) return noticeBody(notice, language);
  const { alert, title, url } = only;
  const message = messageOf(news);
  return { status: alert.status, title, message, severity: alert.severity, event: first.kind, alert_id: alert.id, url };
}

const PRIORITIES = { Extreme: 5, Severe: 5, Moderate: 4, Minor: 3, Unknown: 3 } as const;

function ntfyBody(letter: Letter): object {
  const { news, language, notice } = letter;
  const [only] = news;
  if (only === undefined) {
    const { title, message } = noticeBody(notice, language);
    return { title, message, priority: 3 };
  }
  const { alert, title, url } = only;
  const isReal = alert.status === 'Actual' && alert.state !== 'cancelled';
  const tags = [isReal ? 'warning' : 'mega'];
  return {
    title: news.length === 1 ? title : TEXTS[language].summary(news.length),
    message: messageOf(news),
    priority: isReal ? PRIORITIES[alert.severity] : 3,
    tags,
    click: url,
  };
}

/** Of programs a channel tells tests alone. */
function noticeBody(notice: Notice | undefined, language: Language) {
  if (notice === undefined) throw new Error('a letter says something');
  return { status: notice.status, title: subjectOf(notice, language), message: notice.text };
}

function messageOf(news: readonly AlertNews[]): string {
  const [only] = news;
  if (only === undefined || news.length > 1)
    return news
      .map(({ title }) => title)
      .join('\n')
      .slice(0, 3000);
  const { severity, began, remark, proof } = only;
  return [`${severity}, ${began}.`, remark, proof].filter((part) => part !== undefined).join(' ');
}
