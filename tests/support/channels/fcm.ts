/** Google's token endpoint and FCM HTTP v1, from their documentation. */
import { generateKeyPairSync, verify } from 'node:crypto';
import { z } from 'zod';
import type { PublicEarthquakeView } from '../../../core/alerts/public-view.ts';
import type { Position } from '../../../core/geo/position.ts';
import type { TopicLedger } from '../../../services/notifier/channels/fcm/topic-ledger.ts';
import { jsonOf, type HookReply, type ReceivedPost } from '../hook-receiver.ts';
import { shakingOfMagnitude } from '../../../testbed/alerts/shaking.ts';
import { deliveredOf, type Accepted } from './google-throttle.ts';

const SECRET = 'Fc3sEcReTsEcReTsEcReTsEcReT9zX';
const TOPIC = String.raw`[\w.~%-]+`;
const IN_TOPICS = `'${TOPIC}' in topics`;

let keys: ReturnType<typeof generateKeys> | undefined;
const generateKeys = () => generateKeyPairSync('rsa', { modulusLength: 1024 });

/** The key file, as the Firebase console offers it for download. */
export const keyFileOf = (origin: string) => ({
  type: 'service_account',
  project_id: 'town-app',
  private_key_id: SECRET,
  private_key: (keys ??= generateKeys()).privateKey.export({ type: 'pkcs8', format: 'pem' }),
  client_email: 'sender@town-app.iam.example',
  client_id: '1',
  token_uri: `${origin}/token`,
});

const textSchema = z.strictObject({ title: z.string(), body: z.string() });
const messageSchema = z
  .strictObject({
    topic: z
      .string()
      .regex(new RegExp(`^${TOPIC}$`))
      .optional(),
    condition: z
      .string()
      .regex(new RegExp(String.raw`^${IN_TOPICS}(?: \|\| ${IN_TOPICS}){0,4}$`))
      .optional(),
    notification: textSchema.optional(),
    data: z.record(z.string().regex(/^(?!from$|message_type$|google|gcm)/), z.string()),
    android: z.strictObject({
      priority: z.enum(['NORMAL', 'HIGH']),
      ttl: z.string().regex(/^\d+s$/),
      collapse_key: z.string().optional(),
      notification: z.object({ channel_id: z.string().optional(), tag: z.string() }).optional(),
    }),
    apns: z.strictObject({
      headers: z.strictObject({
        'apns-priority': z.enum(['5', '10']),
        'apns-push-type': z.literal('alert'),
        'apns-expiration': z.string().regex(/^\d{10}$/),
        'apns-collapse-id': z.string().max(64),
      }),
      payload: z.object({
        aps: z.object({
          'interruption-level': z.enum(['passive', 'active', 'time-sensitive', 'critical']),
          alert: textSchema.optional(),
          sound: z.unknown().optional(),
        }),
      }),
    }),
  })
  .refine(({ topic, condition }) => (topic === undefined) !== (condition === undefined), 'needs one target')
  .refine(
    ({ notification, data, apns }) =>
      Buffer.byteLength(
        [notification, data, apns.payload.aps.alert].flatMap((part) => Object.entries(part ?? {}).flat()).join(''),
      ) <= 2048,
    'a topic message has at most 2048 bytes',
  );
type FcmMessage = z.output<typeof messageSchema>;

function verifyGrant({ body, headers }: ReceivedPost): void {
  const form = new URLSearchParams(body.toString());
  z.literal('urn:ietf:params:oauth:grant-type:jwt-bearer').parse(form.get('grant_type'));
  const [header, claims = '', signature = ''] = form.get('assertion')?.split('.') ?? [];
  if (
    !keys ||
    !verify('sha256', Buffer.from(`${header}.${claims}`), keys.publicKey, Buffer.from(signature, 'base64url'))
  )
    throw new Error('Invalid JWT Signature.');
  z.object({
    iss: z.literal('sender@town-app.iam.example'),
    scope: z.literal('https://www.googleapis.com/auth/firebase.messaging'),
    aud: z.literal(`http://${headers.host}/token`),
    iat: z.int(),
    exp: z.int(),
  })
    .refine(({ iat, exp }) => exp > iat && exp - iat <= 3600)
    .parse(JSON.parse(Buffer.from(claims, 'base64url').toString()));
}

const tokenReply = (token: string): HookReply => ({
  status: 200,
  body: JSON.stringify({ access_token: token, expires_in: 3599 }),
});

export const fcmProvider = {
  channel: (origin: string) => ({
    kind: 'fcm',
    service_account: JSON.stringify(keyFileOf(origin), null, 2),
    api_url: origin,
  }),
  secret: SECRET,
  // Serves both endpoints.
  success: tokenReply(SECRET),
  validate(post: ReceivedPost): unknown {
    if (post.path === '/token') return verifyGrant(post);
    z.literal('/v1/projects/town-app/messages:send').parse(post.path);
    z.string().startsWith(`Bearer ${SECRET}`).parse(post.headers.authorization);
    return z.strictObject({ message: messageSchema }).parse(jsonOf(post));
  },
};

export const fcmError = (code: number, message: string, headers: Record<string, string> = {}): HookReply => ({
  status: code,
  headers,
  body: JSON.stringify({ error: { code, message, details: [] } }),
});

const isCollapsible = ({ notification, android }: FcmMessage): boolean =>
  (notification ?? android.notification ?? android.collapse_key) !== undefined;

/** Accepts only the latest token, and delivers a message once to a phone whose topic it names, within Google's limit. */
export class FcmModel {
  readonly #accepted: Accepted<FcmMessage>[] = [];
  tokens = 0;
  /** Messages left in this minute's quota. */
  quota = Infinity;
  /** A topic whose own rate is too high. */
  busyTopic: string | undefined;

  get messages(): readonly FcmMessage[] {
    return this.#accepted.map(({ message }) => message);
  }

  /** What has arrived at an Android phone that joined these topics. */
  receivedBy(...topics: readonly string[]): readonly FcmMessage[] {
    const isForPhone = ({ message }: Accepted<FcmMessage>): boolean =>
      topics.some((topic) => message.topic === topic || message.condition?.includes(`'${topic}'`));
    return deliveredOf(this.#accepted.filter(isForPhone));
  }

  handle(post: ReceivedPost): HookReply {
    if (post.path === '/token') return tokenReply(`${SECRET}${++this.tokens}`);
    if (post.headers.authorization !== `Bearer ${SECRET}${this.tokens}`) return fcmError(401, 'Invalid credentials.');
    if (this.quota-- <= 0) return fcmError(429, 'Quota exceeded.');
    if (this.busyTopic !== undefined && post.body.includes(this.busyTopic))
      return fcmError(429, 'Topic quota exceeded.');
    const message = messageSchema.parse(jsonOf(post)['message']);
    this.#accepted.push({ message, atMs: Date.now(), isCollapsible: isCollapsible(message) });
    return { status: 200, body: JSON.stringify({ name: `projects/town-app/messages/${this.#accepted.length}` }) };
  }
}

export class MemoryTopicLedger implements TopicLedger {
  readonly #entries = new Map<string, ReadonlyMap<string, number>>();

  read(channel: string, alert: string): Promise<ReadonlyMap<string, number>> {
    return Promise.resolve(this.#entries.get(channel + alert) ?? new Map());
  }

  write(channel: string, alert: string, fields: ReadonlyMap<string, number>): Promise<void> {
    const before = this.#entries.get(channel + alert) ?? [];
    this.#entries.set(channel + alert, new Map([...before, ...fields]));
    return Promise.resolve();
  }
}

/** An earthquake that starts now. */
export function publicEarthquakeAt(
  position: Position,
  magnitude: number,
  fields: Partial<PublicEarthquakeView> = {},
): PublicEarthquakeView {
  const [id, nowUs] = ['daf9823d-0319-8a07-99e7-7676e891eaf2', Date.now() * 1000];
  const origin = { ...position, depth_m: 10_000, time_us: nowUs, error_m: 1000 };
  return {
    alert_id: id,
    subject: id,
    rule: 'quake',
    rule_kind: 'quorum',
    version: 7,
    headline: 'Earthquake',
    kind: 'raised',
    severity: 'Extreme',
    status: 'Actual',
    actor: 'detection',
    at_us: nowUs,
    decided_us: nowUs,
    position,
    zones: [],
    evidence: { rule_version: 1, origin, shaking: shakingOfMagnitude(position, magnitude), readings: [] },
    ...fields,
  };
}
