import { z } from 'zod';
import { HookReceiver, jsonOf, type HookReply, type ReceivedPost } from '../hook-receiver.ts';
import { fcmProvider } from './fcm.ts';
import { PushBrowser } from './push-browser.ts';

/** A local stand-in for a service, written from its documentation. */
export interface Provider {
  /** The body of `POST /v1/channels`, without a name. */
  channel(origin: string): object;
  /** Must never appear in a failure, in the database or in the audit log. */
  readonly secret: string;
  readonly success: HookReply;
  /** Throws if the service would reject the request. */
  validate(post: ReceivedPost): unknown;
  /** The parts of a request in which the service looks for markup or mentions. */
  interpreted?(post: ReceivedPost): string;
  /** Matches what it would act on there. */
  readonly markup?: RegExp;
}

/** What a service does with a valid request. Returns undefined for its usual success. */
export interface ProviderModel {
  handle(post: ReceivedPost): HookReply | undefined;
}

export const formOf = ({ body }: ReceivedPost): Record<string, string> =>
  Object.fromEntries(new URLSearchParams(body.toString()));
export const browser = new PushBrowser();

const KEY = 'Kq7sEcReTsEcReTsEcReTsEcReT9zX';
const SID = `AC${'a'.repeat(32)}`;
const text = (max: number) =>
  z
    .string()
    .min(1)
    .max(max)
    .refine((value) => !/\p{Surrogate}/u.test(value));
const json = (status: number, body: object): HookReply => ({ status, body: JSON.stringify(body) });
const request = (post: ReceivedPost, path: RegExp, maxBytes = Infinity): ReceivedPost => {
  if (!path.test(post.path) || post.body.length > maxBytes) throw new Error(`wrong path or size: ${post.path}`);
  return post;
};
const hook = (preset: string, validate: Provider['validate'], more: Partial<Provider> = {}): Provider => ({
  channel: (origin) => ({ kind: 'webhook', preset, url: `${origin}/hooks/${KEY}` }),
  secret: KEY,
  success: { status: 200 },
  validate,
  ...more,
});

const slackBody = z.object({
  text: text(4000),
  blocks: z
    .array(
      z.union([
        z.object({ type: z.literal('header'), text: z.object({ type: z.literal('plain_text'), text: text(150) }) }),
        z.object({ type: z.literal('section'), text: z.object({ type: z.literal('plain_text'), text: text(3000) }) }),
        z.object({ type: z.literal('context'), elements: z.array(z.object({ text: text(3000) })).min(1) }),
      ]),
    )
    .max(50),
});
const card = z.object({
  type: z.literal('AdaptiveCard'),
  // A TextBlock would read Markdown.
  body: z.array(z.object({ inlines: z.array(z.object({ type: z.literal('TextRun'), text: z.string() })) })),
});
const pushoverMessage = z
  .strictObject({
    token: z.literal(KEY),
    user: z.string().length(30),
    title: text(250),
    message: text(1024),
    url: text(512).optional(),
    priority: z.enum(['-2', '-1', '0', '1', '2']),
    retry: z.coerce.number().min(30).optional(),
    expire: z.coerce.number().max(10_800).optional(),
    tags: z.string().optional(),
  })
  .refine(({ priority, retry, expire }) => priority !== '2' || (retry !== undefined && expire !== undefined));
const pagerdutyEvent = z.union([
  z.object({ event_action: z.enum(['acknowledge', 'resolve']), dedup_key: text(255) }),
  z.object({
    event_action: z.literal('trigger'),
    dedup_key: text(255),
    payload: z.object({
      summary: text(1024),
      source: text(255),
      severity: z.enum(['critical', 'error', 'warning', 'info']),
    }),
  }),
]);

export const PROVIDERS = {
  standard: hook('standard', (post) => z.object({ type: z.string(), data: z.object({}) }).parse(jsonOf(post))),
  'home-assistant': hook('home-assistant', (post) =>
    z.object({ title: z.string(), message: z.string() }).parse(jsonOf(post)),
  ),
  // Only for scripted failures: the format is tested against the real server.
  ntfy: hook('ntfy', () => undefined),
  slack: hook('slack', (post) => slackBody.parse(jsonOf(post)), {
    interpreted: ({ body }) => body.toString(),
    markup: /<[!@#]|<https:\/\/evil/,
  }),
  discord: hook(
    'discord',
    (post) =>
      z
        .object({ content: text(2000), allowed_mentions: z.object({ parse: z.tuple([]) }) })
        .parse(jsonOf(request(post, /\?wait=true$/))),
    { interpreted: (post) => String(jsonOf(post)['content']), markup: /@everyone|(?<!\\)(?:<[@!]|\[click|\*bold)/ },
  ),
  teams: hook(
    'teams',
    (post) =>
      z.object({ attachments: z.tuple([z.object({ content: card })]) }).parse(jsonOf(request(post, /./, 28_000))),
    { success: { status: 202 } },
  ),
  apprise: hook(
    'apprise',
    (post) =>
      z
        .object({
          body: z.string().min(1),
          type: z.enum(['info', 'success', 'warning', 'failure']),
          format: z.literal('text'),
        })
        .parse(jsonOf(post)),
    { interpreted: ({ body }) => body.toString(), markup: /@everyone|<[!@]/ },
  ),
  push: {
    channel: () => ({ kind: 'push', contact: 'mailto:ops@example.org' }),
    secret: KEY,
    success: { status: 201 },
    validate: (post) =>
      z
        .object({
          ttl: z.string(),
          topic: z
            .string()
            .regex(/^[\w-]{1,32}$/)
            .optional(),
          authorization: z.string().startsWith('vapid t='),
        })
        .parse(request(post, /./, 4096).headers),
  },
  telegram: {
    channel: (origin) => ({ kind: 'telegram', token: `123:${KEY}`, to: ['-1001234567'], api_url: origin }),
    secret: `123:${KEY}`,
    success: json(200, { ok: true }),
    validate: (post) =>
      z
        .object({ chat_id: z.string(), text: text(4096), parse_mode: z.never().optional() })
        .parse(jsonOf(request(post, /^\/bot123:\w+\/sendMessage$/))),
    interpreted: (post) => String(jsonOf(post)['text']),
    markup: /@\w/,
  },
  pushover: {
    channel: (origin) => ({ kind: 'pushover', token: KEY, user_key: 'u'.repeat(30), api_url: origin }),
    secret: KEY,
    success: json(200, { status: 1 }),
    validate: (post) =>
      post.path === '/1/messages.json'
        ? pushoverMessage.parse(formOf(post))
        : z
            .object({ token: z.literal(KEY) })
            .parse(formOf(request(post, /^\/1\/receipts\/cancel_by_tag\/[\w-]+\.json$/))),
  },
  pagerduty: {
    channel: (origin) => ({ kind: 'pagerduty', routing_key: `${KEY}00`, api_url: origin }),
    secret: `${KEY}00`,
    success: json(202, { status: 'success' }),
    validate: (post) =>
      z
        .object({ routing_key: z.string().length(32) })
        .and(
          post.path === '/v2/change/enqueue'
            ? z.object({ payload: z.object({ summary: text(1024) }) })
            : pagerdutyEvent,
        )
        .parse(jsonOf(request(post, /^\/v2\/(?:change\/)?enqueue$/, 512_000))),
  },
  twilio: {
    channel: (origin) => ({
      kind: 'twilio',
      account_sid: SID,
      token: KEY,
      from: '+15005550006',
      to: ['+525512345678'],
      api_url: origin,
    }),
    secret: KEY,
    success: json(201, { status: 'queued' }),
    validate(post) {
      z.literal(`Basic ${btoa(`${SID}:${KEY}`)}`).parse(post.headers.authorization);
      if (
        post.method === 'GET' &&
        new RegExp(`^/2010-04-01/Accounts/${SID}/(Messages/SM|Calls/CA)\\w+.json$`).test(post.path)
      )
        return;
      if (post.path === `/2010-04-01/Accounts/${SID}/Calls.json`)
        return void z.strictObject({ To: z.e164(), From: z.e164(), Twiml: text(4000) }).parse(formOf(post));
      z.object({ To: z.e164(), From: z.e164(), Body: text(1600), ValidityPeriod: z.coerce.number().max(900) }).parse(
        formOf(request(post, new RegExp(`^/2010-04-01/Accounts/${SID}/Messages.json$`))),
      );
    },
  },
  fcm: fcmProvider,
} satisfies Record<string, Provider>;

/**
 * Answers 400 to a request that breaks the service's documented format or limits.
 *
 * @param model handles valid requests; see `provider-models.ts`
 */
export async function startProvider(provider: Provider, model?: ProviderModel): Promise<HookReceiver> {
  const server = await new HookReceiver().start();
  server.respond = (post) => {
    try {
      provider.validate(post);
      return model?.handle(post) ?? provider.success;
    } catch (error) {
      return { status: 400, body: String(error) };
    }
  };
  return server;
}
