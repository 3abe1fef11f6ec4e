/** Telegram's bots and Pushover's receipts, written from their documentation. */
import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import { HookReceiver, jsonOf, type HookReply, type ReceivedPost } from '../hook-receiver.ts';
import { formOf, PROVIDERS } from './providers.ts';

const json = (status: number, body: object): HookReply => ({ status, body: JSON.stringify(body) });

const buttonSchema = z.strictObject({
  text: z.string(),
  callback_data: z.string().refine((data) => Buffer.byteLength(data) <= 64),
});
const botMessageSchema = z.object({
  chat_id: z.string(),
  text: z.string(),
  disable_notification: z.boolean(),
  reply_markup: z.strictObject({ inline_keyboard: z.tuple([z.tuple([buttonSchema])]) }).optional(),
});

export class TelegramBot extends HookReceiver {
  readonly messages: z.infer<typeof botMessageSchema>[] = [];
  /** What the app shows after each press, by the id of its query. */
  readonly answers = new Map<string, string | null>();
  webhook = '';
  #updates: { update_id: number; callback_query: object }[] = [];
  #count = 0;

  override respond = async (post: ReceivedPost): Promise<HookReply> => {
    const { pathname, searchParams: query } = new URL(post.path, this.url);
    const ok = (result: unknown) => json(200, { ok: true, result });
    switch (pathname.replace(`/bot${PROVIDERS.telegram.secret}/`, '')) {
      case 'sendMessage':
        PROVIDERS.telegram.validate(post);
        return ok({ message_id: this.messages.push(botMessageSchema.parse(jsonOf(post))) });
      case 'getWebhookInfo':
        return ok({ url: this.webhook });
      case 'answerCallbackQuery':
        this.answers.set(query.get('callback_query_id') ?? '', query.get('text'));
        return ok(true);
      case 'getUpdates': {
        if (this.webhook !== '') return json(409, { ok: false, description: 'Conflict: a webhook is active' });
        this.#updates = this.#updates.filter(({ update_id: id }) => id >= Number(query.get('offset')));
        if (this.#updates.length === 0) await delay(50);
        return ok(this.#updates.slice(0, Number(query.get('limit') ?? 100)));
      }
      default:
        return json(404, { ok: false, description: 'Not Found' });
    }
  };

  /** Returns the query's id. */
  press(chat: string, data: string): string {
    this.#count += 1;
    const id = `query-${this.#count}`;
    const from = { id: 7, is_bot: false, first_name: 'Ana', language_code: 'en' };
    const message = { message_id: 1, date: 0, chat: { id: Number(chat), type: 'group' } };
    this.#updates.push({ update_id: 100 + this.#count, callback_query: { id, from, message, data } });
    return id;
  }
}

interface PushoverMessage {
  readonly fields: Record<string, string>;
  readonly receipt: string | undefined;
  state: 'ringing' | 'acknowledged' | 'silent';
}

export class PushoverApp extends HookReceiver {
  readonly messages: PushoverMessage[] = [];

  override respond = (post: ReceivedPost): HookReply => {
    const { pathname, searchParams: query } = new URL(post.path, this.url);
    const fields = formOf(post);
    if ((fields['token'] ?? query.get('token')) !== PROVIDERS.pushover.secret) return json(400, { status: 0 });
    if (pathname === '/1/messages.json') {
      PROVIDERS.pushover.validate(post);
      const receipt = fields['priority'] === '2' ? `r${this.messages.length}`.padEnd(30, 'x') : undefined;
      this.messages.push({ fields, receipt, state: receipt === undefined ? 'silent' : 'ringing' });
      return json(200, { status: 1, receipt });
    }
    const [, name = '', action] = /^\/1\/receipts\/(?:cancel_by_tag\/)?([\w-]+)(\/cancel)?\.json$/.exec(pathname) ?? [];
    const isByTag = pathname.includes('cancel_by_tag');
    const found = this.messages.filter((each) =>
      isByTag ? each.fields['tags']?.split(',').includes(name) : each.receipt === name,
    );
    if (!isByTag && found.length === 0) return json(404, { status: 0, errors: ['receipt not found'] });
    if (!isByTag && action === undefined)
      return json(200, { status: 1, acknowledged: Number(found[0]?.state === 'acknowledged'), expired: 0 });
    for (const each of found) if (each.state === 'ringing') each.state = 'silent';
    return json(200, { status: 1 });
  };
}
