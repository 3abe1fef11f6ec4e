import { sendFailure } from '../../../../platform/sending/sent.ts';
import { escapeMention, escapeAndTruncate, joinLines, toMessageText } from '../message-text.ts';
import { HUMAN_CHANNEL_TRAITS } from '../type-definition.ts';
import type { WebhookPreset } from './preset.ts';

const TYPES = { emergency: 'failure', high: 'failure', normal: 'warning', quiet: 'info' } as const;

/** Apprise forwards the text to chats that read `@name` and `<!channel>` as mentions. */
const escape = (character: string): string => (character === '<' ? '<\u200b' : escapeMention(character));

/** `POST /notify/<key>` of an Apprise API server. */
export const apprisePreset: WebhookPreset = {
  traits: { ...HUMAN_CHANNEL_TRAITS, concurrency: 4 },
  write(message) {
    const { title, text, url, urgency, isAllClear } = toMessageText(message);
    const type = isAllClear ? 'success' : TYPES[urgency];
    return JSON.stringify({
      title: escapeAndTruncate(title, 250, { escape }),
      body: joinLines(escapeAndTruncate(text, 3000, { escape }), url),
      type: message.notice === undefined ? type : 'info',
      format: 'text',
    });
  },
  classifyReply: ({ host, status }) =>
    status === 204 ? sendFailure(`${host} has no configuration for this key (204)`, 'channel') : undefined,
};
