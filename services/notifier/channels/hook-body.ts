import type { WebhookChannel } from '../../../control/channels/stored-channel.ts';
import type { Message } from '../messages/message.ts';
import type { AlertNews } from '../messages/alert-news.ts';
import { isFullAlert } from '../messages/recipient-alert.ts';
import { subjectOf, type Notice } from '../messages/notice.ts';
import { TEXTS, type Language } from '../messages/texts.ts';

interface HookBody {
  readonly url: string;
  readonly body: string;
}

/** What a receiver takes. That something is an exercise stands first in each of them. */
export function writeHookBody({ url, preset }: Pick<WebhookChannel, 'url' | 'preset'>, message: Message): HookBody {
  switch (preset) {
    case 'standard':
      return { url, body: writeStandardBody(message) };
    case 'home-assistant':
      return { url, body: JSON.stringify(simpleBody(message)) };
    case 'ntfy': {
      // Its JSON goes to the server, and names the topic (https://docs.ntfy.sh/publish/#publish-as-json).
      const address = new URL(url);
      const topic = decodeURIComponent(address.pathname.replace(/\/+$/, '').split('/').at(-1) ?? '');
      address.pathname = address.pathname.replace(/[^/]*\/*$/, '');
      return { url: address.href, body: JSON.stringify({ topic, ...ntfyBody(message) }) };
    }
  }
}

/** By what is said and why: in a storm many programs hear the same. */
const written = new WeakMap<AlertNews, string>();

function writeStandardBody(message: Message): string {
  const [only] = message.news;
  if (only === undefined) return JSON.stringify(standardBody(message));
  const body = written.get(only) ?? JSON.stringify(standardBody(message));
  written.set(only, body);
  return body;
}

function standardBody({ purpose, dueMs, news: [only], language, notice }: Message): object {
  const timestamp = new Date(dueMs).toISOString();
  if (only === undefined) return { type: 'channel.test', timestamp, data: noticeBody(notice, language) };
  const { alert, title, url } = only;
  const event = purpose === 'alert' ? only.kind : purpose;
  return {
    type: `alert.${event}`,
    timestamp: isFullAlert(alert) ? alert.updated_at : timestamp,
    data: { status: alert.status, title, url, alert },
  };
}

function simpleBody({ news, language, notice }: Message): object {
  const [only] = news;
  if (only === undefined) return noticeBody(notice, language);
  const { alert, title, url } = only;
  const message = messageOf(news);
  return { status: alert.status, title, message, severity: alert.severity, event: only.kind, alert_id: alert.id, url };
}

const PRIORITIES = { Extreme: 5, Severe: 5, Moderate: 4, Minor: 3, Unknown: 3 } as const;

function ntfyBody(message: Message): object {
  const { news, language, notice } = message;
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
  if (notice === undefined) throw new Error('a message needs an alert or a notice');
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
