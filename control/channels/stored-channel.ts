import type { Pool } from 'pg';
import { z } from 'zod';
import type { KeyRing } from '../../platform/crypto/key-ring.ts';
import { refuse, type Outcome } from '../outcome.ts';
import type { DatabaseStore } from '../stores.ts';

/** What channels are kept with: secrets and addresses are sealed. */
export interface ChannelStores extends DatabaseStore {
  readonly keyRing: KeyRing;
}

const webhookSecretSchema = z.object({
  /** `whsec_` and base64. */
  secret: z.string(),
  /** Unix milliseconds, from when on it is not used any more; null for the newest. */
  until_ms: z.number().nullable(),
});
export type WebhookSecret = z.infer<typeof webhookSecretSchema>;

/** Everything that a channel is set to, secrets among it. */
const configurationSchema = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('email'),
    host: z.string(),
    port: z.int(),
    security: z.enum(['tls', 'starttls', 'none']),
    user: z.string().nullable(),
    password: z.string().nullable(),
    from: z.string(),
    to: z.array(z.string()),
  }),
  z.object({
    kind: z.literal('webhook'),
    url: z.string(),
    preset: z.enum(['standard', 'home-assistant', 'ntfy']),
    token: z.string().nullable(),
    /** The newest first. */
    secrets: z.array(webhookSecretSchema),
  }),
  z.object({ kind: z.literal('push'), contact: z.string(), public_key: z.string(), private_key: z.string() }),
]);
export type ChannelConfiguration = z.infer<typeof configurationSchema>;
type Of<Kind> = Extract<ChannelConfiguration, { kind: Kind }>;
export type EmailChannel = Of<'email'>;
export type WebhookChannel = Of<'webhook'>;

/** Members that nobody reads in the database. */
const SEALED: readonly string[] = ['password', 'to', 'url', 'token', 'secrets', 'private_key'];

export interface StoredChannel {
  readonly id: string;
  readonly name: string;
  readonly disabled: boolean;
  readonly version: number;
  /** Zones whose admins manage it; null for a shared channel. */
  readonly zones: readonly string[] | null;
  readonly needs_review: boolean;
  readonly failing_since: Date | null;
  readonly failure: string | null;
  readonly configuration: ChannelConfiguration;
}

export type ChannelRow = Omit<StoredChannel, 'configuration'> & {
  readonly kind: string;
  readonly settings: object;
  readonly sealed: string;
};

export const CHANNEL_COLUMNS =
  'id, kind, name, disabled, version, zones, needs_review, failing_since, failure, settings, sealed';
const placeOf = (id: string) => ({ table: 'channels', column: 'sealed', row: id });

export async function loadChannels(
  database: Pick<Pool, 'query'>,
  keyRing: KeyRing,
  ids?: readonly string[],
): Promise<readonly StoredChannel[]> {
  const { rows } = await database.query<ChannelRow>(
    `SELECT ${CHANNEL_COLUMNS} FROM channels WHERE $1::text[] IS NULL OR id = ANY($1) ORDER BY id`,
    [ids ?? null],
  );
  return rows.map((row) => openChannel(row, keyRing));
}

export function openChannel({ kind, settings, sealed, ...row }: ChannelRow, keyRing: KeyRing): StoredChannel {
  const secrets = JSON.parse(keyRing.open(sealed, placeOf(row.id))) as object;
  return { ...row, configuration: configurationSchema.parse({ kind, ...settings, ...secrets }) };
}

/** The two columns that a configuration is kept in. */
export function sealConfiguration(
  keyRing: KeyRing,
  id: string,
  configuration: ChannelConfiguration,
): { readonly settings: string; readonly sealed: string } {
  const members = Object.entries(configuration).filter(([name]) => name !== 'kind');
  const pick = (isSealed: boolean): object =>
    Object.fromEntries(members.filter(([name]) => SEALED.includes(name) === isSealed));
  // How many it writes to by itself is read by whoever has no keys.
  const recipients = configuration.kind === 'email' ? { recipients: configuration.to.length } : {};
  return {
    settings: JSON.stringify({ ...pick(false), ...recipients }),
    sealed: keyRing.seal(JSON.stringify(pick(true)), placeOf(id)),
  };
}

export const subjectOfChannel = (id: string): string => `channel:${id}`;

export const noSuchChannel = (id: string): Outcome<never> => refuse('not-found', `there is no channel ${id}`);
