import { channelGone } from '../requests.ts';
import { escapeMention, escapeAndTruncate, joinLines, toMessageText, withTick } from '../message-text.ts';
import { HUMAN_CHANNEL_TRAITS, ratePerMinute } from '../type-definition.ts';
import type { WebhookPreset } from './preset.ts';

const MAX_CONTENT = 2000;
const INVALID_WEBHOOK_TOKEN = 50_027;
const SUPPRESS_EMBEDS = 1 << 2;
const SUPPRESS_NOTIFICATIONS = 1 << 12;

const escape = (character: string): string =>
  /[\\*_~`|<>[\]()#:-]/.test(character) ? `\\${character}` : escapeMention(character);

export const discordPreset: WebhookPreset = {
  traits: { ...HUMAN_CHANNEL_TRAITS, concurrency: 1, rate: ratePerMinute(30) },
  write(message, target) {
    // Without `wait`, Discord reports success before it has saved the message.
    target.searchParams.set('wait', 'true');
    const { title, text, url = '', urgency } = withTick(toMessageText(message));
    const head = `**${escapeAndTruncate(title, 300, { escape })}**`;
    return JSON.stringify({
      content: joinLines(head, escapeAndTruncate(text, MAX_CONTENT - head.length - url.length - 2, { escape }), url),
      allowed_mentions: { parse: [] },
      flags: SUPPRESS_EMBEDS | (urgency === 'quiet' ? SUPPRESS_NOTIFICATIONS : 0),
    });
  },
  // Discord restricts an address that keeps using a deleted webhook or a revoked token, which affects every channel.
  classifyReply: (reply) =>
    reply.status === 404 || reply.json['code'] === INVALID_WEBHOOK_TOKEN ? channelGone(reply) : undefined,
};
