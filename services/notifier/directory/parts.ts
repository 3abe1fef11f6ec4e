import type { Pool } from 'pg';
import type { Alert } from '../../../contracts/api/alerts.ts';
import { CHANNEL_COLUMNS, type ChannelRow } from '../../../control/notifications/channels/stored-channel.ts';
import { MAX_PUSH_SUBSCRIPTIONS } from '../../../control/notifications/channels/push-subscriptions.ts';
import { ROUTE_COLUMNS, type RouteRow } from '../../../control/notifications/routes/stored-route.ts';
import { ALLOWED_ADDRESSES_SQL } from '../../../control/system/network-access/allowed-addresses.ts';
import type { ServerAddress } from '../../../core/health/address-failure.ts';
import type { RoutingAccount, PublicSubscriber } from '../../../core/notifications/routing.ts';
import type { Language } from '../messages/texts.ts';

/** The directory: the notifier's PostgreSQL data, projected into Redis as JSON. Secrets stay encrypted. */

export interface DirectoryAccount extends RoutingAccount {
  readonly language: Language | null;
  readonly email_sealed: string | null;
  readonly push: readonly { readonly id: string; readonly sealed: string }[];
}

export interface DirectorySubscriber extends PublicSubscriber {
  readonly email_sealed: string;
  readonly language: Language;
  readonly time_zone: string;
}

export interface DirectoryRows {
  readonly routes: readonly RouteRow[];
  readonly channels: readonly (Omit<ChannelRow, 'failing_since'> & { readonly failing_since: string | null })[];
  readonly accounts: readonly DirectoryAccount[];
  readonly stoppedMails: readonly { readonly route: string; readonly account: string }[];
  readonly deviceTags: readonly { readonly device: string; readonly tags: readonly string[] }[];
  readonly deviceGateways: readonly { readonly device: string; readonly gateway: string }[];
  readonly allowedAddresses: readonly ServerAddress[];
  readonly causes: readonly { readonly alert: string; readonly cause: Alert['cause'] }[];
}

export const DIRECTORY_QUERIES: Readonly<Record<keyof DirectoryRows, string>> = {
  routes: `SELECT ${ROUTE_COLUMNS} FROM routes ORDER BY id`,
  channels: `SELECT ${CHANNEL_COLUMNS} FROM channels ORDER BY id`,
  accounts: `
    SELECT a.id, a.handle, a.role, a.zones, a.language, a.email_sealed, (
      SELECT coalesce(json_agg(p), '[]') FROM (
        SELECT id, sealed FROM push_subscriptions WHERE account_id = a.id ORDER BY created_at DESC LIMIT ${MAX_PUSH_SUBSCRIPTIONS}) p) AS push
    FROM accounts a WHERE NOT a.disabled ORDER BY a.id`,
  stoppedMails: 'SELECT route_id AS route, account_id AS account FROM stopped_mails ORDER BY 1, 2',
  deviceTags: `
    WITH routed AS (SELECT jsonb_array_elements_text(coalesce(definition->'tags', tag_filter->'tags')) FROM routes)
    SELECT id AS device, tags FROM devices WHERE EXISTS (TABLE routed) AND tags && ARRAY(TABLE routed) ORDER BY id`,
  deviceGateways: 'SELECT device_id AS device, gateway_id AS gateway FROM gateway_devices ORDER BY 1',
  allowedAddresses: ALLOWED_ADDRESSES_SQL,
  causes: `
    SELECT id AS alert, json_build_object('text', cause, 'by', cause_by, 'at', cause_at) AS cause
    FROM alerts WHERE cause IS NOT NULL
      AND (state = 'active' OR (rule_kind = 'quorum' AND ended_at > now() - interval '15 minutes')) ORDER BY id`,
};

/** Returns the JSON of each part but the subscribers. Uses one statement, so that all come from one snapshot. */
export async function loadDirectoryParts(database: Pool): Promise<Readonly<Record<string, string>>> {
  const columns = Object.entries(DIRECTORY_QUERIES).map(
    ([part, query]) => `(SELECT coalesce(json_agg(t), '[]')::text FROM (${query}) t) AS "${part}"`,
  );
  const { rows } = await database.query<Record<string, string>>(`SELECT ${columns.join(', ')}`);
  return rows[0] ?? {};
}

/** Subscribers are split into 256 parts by their id, so that one new subscriber rewrites little. */
export const SUBSCRIBER_PARTITION_PREFIX = 'subscribers:';
export const subscriberPartitionOf = (id: string): string => `${SUBSCRIBER_PARTITION_PREFIX}${id.slice(0, 2)}`;

/** Fingerprint of each subscriber part. A confirmed subscriber's row changes only when its address is re-encrypted. */
export const SUBSCRIBER_FINGERPRINTS_QUERY = `
  SELECT '${SUBSCRIBER_PARTITION_PREFIX}' || left(id::text, 2) AS part, count(*) || ':' || sum(hashtextextended(email_sealed, 0)) AS fingerprint
  FROM subscribers WHERE confirmed_at IS NOT NULL GROUP BY 1`;

/** Selects the subscribers of one part. $1: the first two hex digits of their ids. */
export const SUBSCRIBER_QUERY = `
  SELECT id, json_build_object('lat', ST_Y(position::geometry), 'lon', ST_X(position::geometry)) AS position,
    radius_m AS "radiusM", min_intensity AS "minIntensity", drills,
    floor(extract(epoch FROM confirmed_at) * 1000)::float8 AS "confirmedMs", email_sealed, language, time_zone
  FROM subscribers WHERE confirmed_at IS NOT NULL
    AND id BETWEEN ($1 || repeat('0', 30))::uuid AND ($1 || repeat('f', 30))::uuid ORDER BY id`;

/** Field of the versions hash that changes with every write. */
export const DIRECTORY_REVISION_FIELD = 'revision';
/** Field of the versions hash: the directory includes every change up to this entry of the audit log. */
export const LAST_AUDIT_ENTRY_FIELD = 'audit';
