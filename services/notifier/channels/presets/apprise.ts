import { failed } from '../../../../platform/sending/sent.ts';
import { defuseMention, fit, lines, textOf } from '../message-text.ts';
import { FOR_PEOPLE } from '../type-definition.ts';
import type { WebhookPreset } from './preset.ts';

const TYPES = { emergency: 'failure', high: 'failure', normal: 'warning', quiet: 'info' } as const;

/** Apprise forwards the text to chats that read `@name` and `<!channel>` as mentions. */
const escape = (character: string): string => (character === '<' ? '<\u200b' : defuseMention(character));

/** `POST /notify/<key>` of an Apprise API server. */
export const apprise: WebhookPreset = {
  traits: { ...FOR_PEOPLE, concurrency: 4 },
  write(message) {
    const { title, text, stamp, url, urgency } = textOf(message);
    return JSON.stringify({
      title: fit(title, 250, { escape }),
      body: lines(fit(text, 3000, { escape }), stamp, url),
      type: message.notice === undefined ? TYPES[urgency] : 'info',
      format: 'text',
    });
  },
  judge: ({ host, status }) =>
    status === 204 ? failed(`${host} has no configuration for this key (204)`, 'channel') : undefined,
};
