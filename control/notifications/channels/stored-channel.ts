import type { Pool } from 'pg';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { fromChannelColumns, toChannelColumns, type ChannelConfiguration } from './configuration.ts';

export interface ChannelStores extends DatabaseStore {
  readonly keyRing: KeyRing;
  readonly redis?: Redis | undefined;
}

export interface StoredChannel {
  readonly id: string;
  readonly name: string;
  readonly disabled: boolean;
  readonly version: number;
  /** Zones whose admins manage the channel; null for a shared channel. */
  readonly zones: readonly string[] | null;
  readonly needs_review: boolean;
  /** Username of the operator whose own phone it is. */
  readonly owner: string | null;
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
  'id, kind, name, disabled, version, zones, needs_review, owner, failing_since, failure, settings, sealed';
const sealContextOf = (id: string) => ({ table: 'channels', column: 'sealed', row: id });

export async function loadChannels(
  database: Pick<Pool, 'query'>,
  keyRing: KeyRing,
  ids?: readonly string[],
): Promise<readonly StoredChannel[]> {
  const { rows } = await database.query<ChannelRow>(
    `SELECT ${CHANNEL_COLUMNS} FROM channels WHERE $1::text[] IS NULL OR id = ANY($1) ORDER BY id`,
    [ids ?? null],
  );
  return rows.map((row) => decryptChannel(row, keyRing));
}

export function decryptChannel({ kind, settings, sealed, ...row }: ChannelRow, keyRing: KeyRing): StoredChannel {
  const secrets = JSON.parse(keyRing.open(sealed, sealContextOf(row.id))) as object;
  return { ...row, configuration: fromChannelColumns({ kind, settings, secrets }) };
}

/** Values for the columns of `channels` that hold a configuration. */
export function encryptChannelConfiguration(
  keyRing: KeyRing,
  id: string,
  configuration: ChannelConfiguration,
): { readonly kind: string; readonly settings: string; readonly sealed: string } {
  const { kind, settings, secrets } = toChannelColumns(configuration);
  return { kind, settings: JSON.stringify(settings), sealed: keyRing.seal(JSON.stringify(secrets), sealContextOf(id)) };
}

export const channelAuditSubject = (id: string): string => `channel:${id}`;

export const channelNotFound = (id: string): Outcome<never> => errorOutcome('not-found', `there is no channel ${id}`);
