/** A question is what a channel was asked to acknowledge. All its messages have the same token, until that is answered. */
import { createHash, randomBytes } from 'node:crypto';
import { z } from 'zod';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import { signLinkToken, verifyLinkToken } from '../../../control/notifications/link-token.ts';
import { destinationOf } from '../../../control/notifications/routes/channel-link.ts';
import { capStatusSchema } from '../../../core/alerts/alert.ts';
import { parseJsonWithSchema } from '../../../core/text/parse-json-with.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { LinkSubject } from '../messages/alert-content.ts';

const PURPOSE = 'acknowledge-by-reply';
/** With its signature, a token then fits the 64 bytes of a Telegram button. */
const KEY_LENGTH = 16;
const TOKEN = /^(?<key>[\w-]{16})\.[\w-]{43}$/;

/** The latest message that may have arrived, which the confirmation refers to. */
const lastMessageSchema = z.object({
  /** Absent if the confirmation must not replace it. */
  id: z.string().optional(),
  title: z.string(),
  device: z.string().optional(),
  instruction: z.string().optional(),
  status: capStatusSchema,
  language: z.enum(['en', 'es']),
  timeZone: z.string(),
  /** Pushover's receipts, of this message and the one before. */
  receipts: z.array(z.string()),
  /** The code under which they were issued. */
  code: z.string(),
});

const questionSchema = z.object({
  key: z.string(),
  channel: z.string(),
  route: z.string(),
  subjects: z.array(z.object({ id: z.string(), about: z.string().nullable() })),
  /** As in an acknowledge link. */
  target: z.string(),
  askedMs: z.number(),
  message: lastMessageSchema.optional(),
});
export type Question = z.infer<typeof questionSchema>;

export function questionKeyOf(channel: string, route: string, subjects: readonly LinkSubject[]): string {
  const identity = JSON.stringify([channel, route, subjects.map(({ id }) => id).sort()]);
  return createHash('sha256').update(identity).digest('base64url').slice(0, KEY_LENGTH);
}

const parseQuestion = (json: string | null): Question | undefined =>
  json === null ? undefined : parseJsonWithSchema(questionSchema, json);

const bindingOf = (code: string, channel: StoredChannel): string => `${code} ${destinationOf(channel)}`;

/** Keeps questions in Redis. A token is signed over its question's random code, so deleting the code spends it. */
export class Questions {
  readonly #redis: Redis;
  readonly #keyRing: KeyRing;

  constructor(redis: Redis, keyRing: KeyRing) {
    this.#redis = redis;
    this.#keyRing = keyRing;
  }

  async list(): Promise<Question[]> {
    return (await this.#redis.hvals(redisKeys.notifyQuestions)).flatMap((json) => parseQuestion(json) ?? []);
  }

  async find(key: string): Promise<Question | undefined> {
    return parseQuestion(await this.#redis.hget(redisKeys.notifyQuestions, key));
  }

  /** Opens the question unless it is open. Returns its code, and what it has sent so far. */
  async open(question: Question): Promise<{ readonly code: string; readonly earlier: Question['message'] }> {
    const { key } = question;
    const created = randomBytes(16).toString('base64url');
    const [, , code, stored] = await Promise.all([
      this.#redis.hsetnx(redisKeys.notifyQuestionCodes, key, created),
      this.#redis.hsetnx(redisKeys.notifyQuestions, key, JSON.stringify(question)),
      this.#redis.hget(redisKeys.notifyQuestionCodes, key),
      this.find(key),
    ]);
    return { code: code ?? created, earlier: stored?.message?.code === code ? stored.message : undefined };
  }

  async save(question: Question): Promise<void> {
    await this.#redis.hset(redisKeys.notifyQuestions, question.key, JSON.stringify(question));
  }

  tokenOf(key: string, code: string, channel: StoredChannel): string {
    return signLinkToken(this.#keyRing, PURPOSE, key, bindingOf(code, channel));
  }

  /** The question that a token answers, unless the token is spent or its channel has a new destination. */
  async findAnswered(token: string, channels: ReadonlyMap<string, StoredChannel>): Promise<Question | undefined> {
    const key = TOKEN.exec(token)?.groups?.['key'];
    if (key === undefined) return undefined;
    const [question, code] = await Promise.all([this.find(key), this.#redis.hget(redisKeys.notifyQuestionCodes, key)]);
    const channel = question && channels.get(question.channel);
    if (code === null || channel === undefined) return undefined;
    return verifyLinkToken(this.#keyRing, PURPOSE, token, bindingOf(code, channel)) === key ? question : undefined;
  }

  async spend(questions: readonly Question[]): Promise<void> {
    await this.#delete(redisKeys.notifyQuestionCodes, questions);
  }

  /** Keeps a question that has been asked again since it was spent. */
  async close(questions: readonly Question[]): Promise<void> {
    if (questions.length === 0) return;
    const codes = await this.#redis.hmget(redisKeys.notifyQuestionCodes, ...questions.map(({ key }) => key));
    const spent = questions.filter((_, at) => codes[at] === null);
    await this.#delete(redisKeys.notifyQuestions, spent);
  }

  async #delete(hash: string, questions: readonly Question[]): Promise<void> {
    if (questions.length > 0) await this.#redis.hdel(hash, ...questions.map(({ key }) => key));
  }
}
