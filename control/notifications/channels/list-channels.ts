import type { Channel } from '../../../contracts/api/notifications.ts';
import { storedFieldsOf } from '../../../contracts/operations/channels.ts';
import { successResult } from '../../../core/result.ts';
import { hasRole, checkRole, type Actor } from '../../actor.ts';
import { idCursorSchema, pageOfRows, decodePageCursor, type PageQuery } from '../../cursor.ts';
import type { Outcome } from '../../outcome.ts';
import { coversZones, intersectZones } from '../../zone-scope.ts';
import { loadRoutes } from '../routes/stored-route.ts';
import { channelVisibleSql } from './channel-scope.ts';
import { channelUrlOf, isSealedField, type ChannelConfiguration } from './configuration.ts';
import { carriesHealthNotices } from './health-notices.ts';
import { loadChannels, channelNotFound, type ChannelStores, type StoredChannel } from './stored-channel.ts';

const RECENT_ATTEMPTS = 24;
const MEDIAN_WINDOW = '7 days';

interface DeliveryStatsRow {
  readonly channel_id: string;
  /** Recent delivery attempts, newest first. */
  readonly recent: readonly { readonly at: string; readonly failure: string | null }[];
  readonly half_within_s: number | null;
}

/** Lists channels by id, with their delivery statistics. */
export async function listChannels(
  stores: ChannelStores,
  actor: Actor,
  { limit, after }: PageQuery,
): Promise<Outcome<{ items: Channel[]; next: string | null }>> {
  const forbidden = checkRole('operator', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const cursor = decodePageCursor(idCursorSchema, after);
  if (!cursor.ok) return cursor;
  const { rows } = await stores.database.query<{ id: string }>(
    `SELECT id FROM channels c WHERE ($1::text IS NULL OR id > $1) AND ${channelVisibleSql('$3')} ORDER BY id LIMIT $2`,
    [cursor.value?.[0] ?? null, limit + 1, actor.zones],
  );
  const page = pageOfRows(rows, limit, { map: ({ id }) => id, sortKey: ({ id }) => [id] });
  return successResult({ items: await describeChannels(stores, actor, page.items), next: page.next });
}

export async function findChannel(stores: ChannelStores, actor: Actor, id: string): Promise<Outcome<Channel>> {
  const forbidden = checkRole('operator', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const [channel] = await describeChannels(stores, actor, [id]);
  return channel === undefined ? channelNotFound(id) : successResult(channel);
}

async function describeChannels(
  { database, keyRing }: ChannelStores,
  actor: Actor,
  ids: readonly string[],
): Promise<Channel[]> {
  const { rows } = await database.query<DeliveryStatsRow>(
    `SELECT c.id AS channel_id,
       (SELECT coalesce(json_agg(json_build_object('at', a.at, 'failure', a.failure)), '[]') FROM (
          SELECT at, failure FROM delivery_attempts WHERE channel_id = c.id ORDER BY at DESC LIMIT ${RECENT_ATTEMPTS}) a) AS recent,
       (SELECT percentile_cont(0.5) WITHIN GROUP (ORDER BY extract(epoch FROM d.took)) FROM (
          SELECT o.done_at - o.wanted_at AS took FROM delivery_attempts a
          JOIN deliveries o ON o.id = a.delivery_id AND o.state = 'delivered' AND o.purpose IN ('alert', 'drill')
          WHERE a.channel_id = c.id AND a.failure IS NULL AND a.at > now() - interval '${MEDIAN_WINDOW}'
          ORDER BY a.at DESC LIMIT 200) d)::float8 AS half_within_s
     FROM channels c WHERE c.id = ANY($1) AND ${channelVisibleSql('$2')}`,
    [ids, actor.zones],
  );
  const statsById = new Map(rows.map((row) => [row.channel_id, row]));
  const channels = await loadChannels(database, keyRing, [...statsById.keys()]);
  const routes = await loadRoutes(database);
  return channels.map((channel) => ({
    ...describe(actor, channel, statsById.get(channel.id)),
    health_notices: carriesHealthNotices(channel, routes),
  }));
}

function stateOf(channel: Pick<StoredChannel, 'disabled' | 'failing_since'>, wasTried: boolean): Channel['state'] {
  if (channel.disabled) return 'disabled';
  if (channel.failing_since !== null) return 'failing';
  return wasTried ? 'well' : 'untried';
}

function describe(
  actor: Actor,
  { configuration, ...channel }: StoredChannel,
  stats: DeliveryStatsRow | undefined,
): Omit<Channel, 'health_notices'> {
  const recent = stats?.recent ?? [];
  const [last] = recent;
  return {
    id: channel.id,
    name: channel.name,
    kind: configuration.kind,
    version: channel.version,
    zones: channel.zones && [...(intersectZones(channel.zones, actor.zones) ?? [])],
    needs_review: channel.needs_review,
    ...(channel.owner !== null && { owner: channel.owner }),
    ...(!coversZones(actor.zones, channel.zones) && { read_only: true }),
    disabled: channel.disabled,
    state: stateOf(channel, last !== undefined),
    failing_since: channel.failing_since?.toISOString() ?? null,
    failure: channel.failure,
    last: last === undefined ? null : { at: new Date(last.at).toISOString(), failure: last.failure },
    recent: recent.map(({ failure }) => failure === null).reverse(),
    half_within_s: stats?.half_within_s ?? null,
    ...describeConfiguration(configuration, hasRole(actor, 'admin') && coversZones(actor.zones, channel.zones)),
  };
}

/** The part of a configuration that the API returns. Never includes credentials or webhook URLs. */
export function describeConfiguration(
  configuration: ChannelConfiguration,
  showsRecipients: boolean,
): Pick<Channel, 'where' | 'settings' | 'unconfirmed'> {
  const { kind, health_notices: _healthNotices, ...fields } = configuration;
  const readable = Object.entries(fields).filter(([field, value]) => !isSealedField(kind, field) && value !== null);
  const showsTo = showsRecipients && storedFieldsOf(kind)['to']?.access !== 'credential';
  const settings: Channel['settings'] = {
    ...Object.fromEntries(readable),
    ...('to' in fields && { recipients: fields.to.length, ...(showsTo && { to: fields.to }) }),
    ...('password' in fields && { has_password: fields.password !== null }),
    ...('token' in fields && { has_token: fields.token !== null }),
  };
  if (configuration.kind === 'email') {
    const { host, user, oauth } = configuration;
    const client = oauth && { oauth: { token_url: oauth.token_url, client_id: oauth.client_id, scope: oauth.scope } };
    return { where: host, settings: { ...settings, user, ...client } };
  }
  if (configuration.kind === 'push') return { where: 'phones and browsers', settings };
  // Success does not confirm delivery: Home Assistant returns 200 for unknown webhook ids, and Teams, Twilio and FCM
  // respond before delivering.
  const isUnconfirmed =
    kind === 'twilio' || kind === 'fcm' || settings.preset === 'home-assistant' || settings.preset === 'teams';
  return {
    where: new URL(channelUrlOf(configuration) ?? '').host,
    settings,
    ...(isUnconfirmed && { unconfirmed: true }),
  };
}
