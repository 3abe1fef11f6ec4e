import type { DeliveryPurpose } from '../../../contracts/api/notifications.ts';
import type { TransitionKind } from '../../../core/alerts/alert.ts';
import type { Schedule } from '../../../core/detection/in-force.ts';
import { loadAccounts, type KnownAccount } from '../../../control/accounts/stored-account.ts';
import { placeOfEmail } from '../../../control/subscribers/subscriptions.ts';
import type { ChannelStores } from '../../../control/channels/stored-channel.ts';

/** A delivery whose turn has come, with what decides how it is told. */
export interface WaitingDelivery {
  readonly id: string;
  readonly purpose: DeliveryPurpose;
  readonly alert_id: string | null;
  readonly alert_version: number | null;
  readonly kind: TransitionKind | null;
  readonly route_id: string | null;
  readonly route_name: string | null;
  readonly time_zone: string;
  /** Zones of whoever wrote the route. */
  readonly reach: readonly string[] | null;
  /** Zones whose admins manage the channel; null for a shared one. */
  readonly channel_zones: readonly string[] | null;
  readonly remind_every_s: number | null;
  /** Hours in which the route tells. */
  readonly schedule: Schedule | null;
  readonly recipient: string;
  readonly next_channels: readonly string[];
  readonly instead_of: string | null;
  readonly about: Readonly<Record<string, unknown>> | null;
  readonly attempts: number;
  readonly told_as: string | null;
  /** When it was to be told, Unix milliseconds. */
  readonly wanted_ms: number;
  /** By the channel that was tried before this one, or by the one after it. */
  readonly told_otherwise: boolean;
  /** Of a drill that is over. */
  readonly is_too_late: boolean;
  /** Undefined for a channel with recipients of its own, and for somebody who is gone. */
  readonly person: KnownAccount | undefined;
  /** Undefined for all others, and for who has left. */
  readonly subscriber: Subscriber | undefined;
}

/** Somebody without an account, who hears of earthquakes around a place. */
export interface Subscriber {
  readonly id: string;
  readonly email: string;
  readonly language: 'en' | 'es';
}

type Row = Omit<WaitingDelivery, 'person' | 'subscriber'> & {
  readonly sealed: { readonly id: string; readonly email: string; readonly language: 'en' | 'es' } | null;
};

/** Those of the deliveries that nobody has told yet. */
export async function loadLetters(
  { database, keyRing }: ChannelStores,
  ids: readonly string[],
): Promise<readonly WaitingDelivery[]> {
  const { rows } = await database.query<Row>(
    `SELECT d.id, d.purpose, d.alert_id, d.alert_version, d.kind, d.route_id, d.recipient, d.next_channels, d.instead_of, d.about,
       d.attempts, d.told_as, extract(epoch FROM d.wanted_at)::float8 * 1000 AS wanted_ms,
       r.definition->>'name' AS route_name, coalesce(r.definition->>'time_zone', s.time_zone, g.time_zone, 'UTC') AS time_zone,
       CASE WHEN s.id IS NOT NULL THEN json_build_object('id', s.id, 'email', s.email_sealed, 'language', s.language) END AS sealed, r.reach,
       (r.definition->>'remind_every_s')::int AS remind_every_s, r.definition->'schedule' AS schedule,
       coalesce(g.ends_at < now(), false) AS is_too_late, (SELECT zones FROM channels WHERE id = d.channel_id) AS channel_zones,
       d.repeated_at IS NULL AND EXISTS (
         SELECT FROM deliveries o WHERE o.state = 'delivered' AND o.instead_of = coalesce(d.instead_of, d.id)
         UNION ALL SELECT FROM deliveries o WHERE o.state = 'delivered' AND o.id = d.instead_of) AS told_otherwise
     FROM deliveries d LEFT JOIN routes r ON r.id = d.route_id
     LEFT JOIN drills g ON d.purpose = 'drill' AND g.id = (d.about->>'drill')::uuid
     LEFT JOIN subscribers s ON d.recipient LIKE 'subscriber:%' AND s.id::text = substr(d.recipient, 12)
     WHERE d.id = ANY($1) AND d.state = 'waiting' ORDER BY d.due_at, d.id`,
    [ids],
  );
  const accounts = rows.flatMap(({ recipient }) => accountOf(recipient) ?? []);
  const people = new Map((await loadAccounts(database, keyRing, accounts)).map((account) => [account.id, account]));
  return rows.map(({ sealed, ...row }) => ({
    ...row,
    person: people.get(accountOf(row.recipient) ?? ''),
    subscriber: sealed === null ? undefined : { ...sealed, email: keyRing.open(sealed.email, placeOfEmail(sealed.id)) },
  }));
}

export const accountOf = (recipient: string): string | undefined =>
  recipient.startsWith('account:') ? recipient.slice('account:'.length) : undefined;
