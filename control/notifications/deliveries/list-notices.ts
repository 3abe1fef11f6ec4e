/** Who was notified of an incident. PostgreSQL folds the deliveries, since an earthquake has thousands. */
import type { Notice, Notices } from '../../../contracts/api/alert-notices.ts';
import { successResult } from '../../../core/result.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { readPublishedRetentionSettings } from '../../../platform/redis/retention-report.ts';
import { hasRole, type Actor } from '../../actor.ts';
import { inIncidentSql } from '../../alerting/alerts/incidents.ts';
import { alertNotFound, alertVisibleSql } from '../../alerting/alerts/stored-alert.ts';
import { findReadableAlert } from '../../alerting/alerts/warned-alert.ts';
import type { Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { CHANNEL_VIA_SQL } from '../channels/configuration.ts';
import { IS_DELIVERY_VISIBLE_SQL } from './deliveries.ts';

const MAX_NAMES = 5;
const MAX_NOTICES = 500;

const OCCASION_SQL = `CASE WHEN d.purpose IN ('escalation', 'reminder') THEN d.purpose
  WHEN d.about->>'reason' = 'missed' THEN 'missed'
  WHEN d.kind IN ('cleared', 'cancelled') THEN 'end'
  WHEN d.about->>'reason' IN ('worsened', 'updated') THEN 'update' ELSE 'start' END`;

/** A message that was given up after a failed attempt, as when a fallback channel delivered it, has failed. */
const OUTCOME_SQL = `CASE WHEN d.state = 'delivered' OR tried.arrived_at IS NOT NULL THEN 'delivered'
  WHEN d.about->'addresses'->'accepted'->0 IS NOT NULL THEN 'partial'
  WHEN d.state = 'waiting' THEN CASE WHEN d.attempts > 0 THEN 'retrying' ELSE 'waiting' END
  WHEN d.state = 'failed' OR tried.failure IS NOT NULL THEN 'failed' ELSE 'skipped' END`;

/**
 * $1 zones, $2 actor's name, $3 incident, $4 whether the actor is an operator, $5 alert. A channel is often named after its
 * address or topic, and a failure can quote one, so only operators get either. Deliveries to other zones are counted, or the
 * answer would say that nobody was notified. For an earthquake that only warns the actor's zones, they are left out.
 * So are the messages about an outage or a recurrence, which the alert only carried.
 */
const SELECT_MESSAGES = `
  SELECT d.alert_id AS alert, ${OCCASION_SQL} AS occasion, d.purpose = 'summary' AS in_summary, judged.outcome, d.wanted_at,
    ${CHANNEL_VIA_SQL} AS via,
    CASE judged.outcome WHEN 'delivered' THEN coalesce(tried.arrived_at, d.done_at, d.wanted_at)
      WHEN 'waiting' THEN d.due_at ELSE d.wanted_at END AS at,
    split_part(d.recipient, ':', 1) AS audience, who.recipient,
    CASE WHEN d.recipient = 'channel' AND $4 AND judged.is_visible THEN c.name
      WHEN ($4 AND judged.is_visible) OR 'operator:' || p.handle = $2 THEN p.name END AS name,
    CASE WHEN $4 AND judged.is_visible AND judged.outcome <> 'delivered' THEN coalesce(tried.failure, d.reason) END AS reason,
    bool_or(judged.outcome <> 'skipped') OVER (PARTITION BY who.recipient) OR d.about->>'isCovered' = 'true' AS was_tried
  FROM alerts a JOIN deliveries d ON d.alert_id = a.id JOIN channels c ON c.id = d.channel_id
  LEFT JOIN accounts p ON 'account:' || p.id = d.recipient
  CROSS JOIN LATERAL (
    SELECT min(t.at) FILTER (WHERE t.failure IS NULL) AS arrived_at, (array_agg(t.failure ORDER BY t.attempt DESC))[1] AS failure
    FROM delivery_attempts t WHERE t.delivery_id = d.id AND (d.state = 'skipped' OR d.repeated_at IS NOT NULL)) tried
  CROSS JOIN LATERAL (SELECT ${OUTCOME_SQL} AS outcome, ${IS_DELIVERY_VISIBLE_SQL} AS is_visible) judged
  CROSS JOIN LATERAL (SELECT coalesce(nullif(d.recipient, 'channel'), 'channel:' || c.id) AS recipient) who
  WHERE ${inIncidentSql('$3::uuid')} AND d.about->>'cause' IS NULL
    AND (${alertVisibleSql('$1')} OR (a.id = $5 AND judged.is_visible))`;

const SAME_KIND_SQL = 'alert, occasion, in_summary, outcome, via';
const SAME_DUE_SQL = `${SAME_KIND_SQL}, is_subscriber, wanted_at_round`;

/** Subscribers become due one by one as an earthquake's estimate grows. Escalation steps can be a second apart. */
const DUE_PAUSE_SQL = `CASE WHEN is_subscriber THEN interval '1 minute'
  WHEN occasion = 'escalation' THEN interval '1 second' ELSE interval '3 seconds' END`;

/** Numbers the rounds into which pauses in the column `time` divide each `partition` of `source`. */
const roundsSql = (source: string, partition: string, time: string, pause: string): string => `
  SELECT *, count(*) FILTER (WHERE follows_${time}_pause) OVER (PARTITION BY ${partition} ORDER BY ${time}) AS ${time}_round
  FROM (SELECT *, occasion NOT IN ('reminder', 'update')
      AND ${time} - lag(${time}) OVER (PARTITION BY ${partition} ORDER BY ${time}) >= ${pause} AS follows_${time}_pause
    FROM ${source}) marked`;

/**
 * Messages are one round if they became due together, and arrived without a pause of a minute. All reminders are one round, and so
 * are all updates. A skipped message matters only if it was a recipient's first, and nothing else was tried.
 */
const SELECT_NOTICES = `
  WITH messages AS (${SELECT_MESSAGES}),
  told AS (
    SELECT *, audience = 'subscriber' AS is_subscriber,
      row_number() OVER (PARTITION BY ${SAME_KIND_SQL}, recipient ORDER BY at) > 1 AS is_repeat
    FROM messages WHERE outcome <> 'skipped' OR (occasion = 'start' AND was_tried IS NOT TRUE)),
  due AS (${roundsSql('told', `${SAME_KIND_SQL}, is_subscriber`, 'wanted_at', DUE_PAUSE_SQL)}),
  rounds AS (${roundsSql('due', SAME_DUE_SQL, 'at', `interval '1 minute'`)})
  SELECT ${SAME_KIND_SQL}, min(at) AS at, max(at) AS last_at, count(*)::int AS messages, bool_and(is_repeat) AS repeat,
    CASE WHEN min(reason) = max(reason) THEN min(reason) END AS reason,
    count(DISTINCT recipient) FILTER (WHERE audience = 'account')::int AS people,
    count(DISTINCT recipient) FILTER (WHERE audience = 'channel')::int AS channels,
    count(DISTINCT recipient) FILTER (WHERE audience = 'subscriber')::int AS subscribers,
    (array_agg(DISTINCT name) FILTER (WHERE audience = 'account' AND name IS NOT NULL))[1:${MAX_NAMES}] AS people_names,
    (array_agg(DISTINCT name) FILTER (WHERE audience = 'channel' AND name IS NOT NULL))[1:${MAX_NAMES}] AS channel_names
  FROM rounds GROUP BY ${SAME_DUE_SQL}, at_round, CASE WHEN is_subscriber THEN NULL ELSE reason END
  ORDER BY min(at), via LIMIT ${MAX_NOTICES}`;

type NoticeRow = Omit<Notice, 'at' | 'last_at' | 'names' | 'unnamed'> &
  Notice['unnamed'] & {
    readonly at: Date;
    readonly last_at: Date;
    readonly people_names: readonly string[] | null;
    readonly channel_names: readonly string[] | null;
  };

/** Lists the notifications of the incident that the alert belongs to, oldest first. */
export async function listNotices({ database, redis }: Stores, actor: Actor, id: string): Promise<Outcome<Notices>> {
  const alert = await findReadableAlert(database, actor, id);
  if (alert === undefined) return alertNotFound(id);
  const incident = alert.incident_id ?? id;
  const parameters = [actor.zones, actor.name, incident, hasRole(actor, 'operator'), id];
  const { rows } = await database.query<NoticeRow>(SELECT_NOTICES, parameters);
  const keptDays = (await readPublishedRetentionSettings(redis).catch(() => undefined))?.['deliveries'] ?? Infinity;
  const isExpired = alert.state !== 'active' && alert.updated_ms < Date.now() - keptDays * DAY_MS;
  return successResult({ items: rows.map(describeNotice), ...(isExpired && { expired: true as const }) });
}

function describeNotice(row: NoticeRow): Notice {
  const { people, channels, subscribers, people_names: peopleNames, channel_names: channelNames, ...notice } = row;
  const namedChannels = channelNames ?? [];
  const namedPeople = (peopleNames ?? []).slice(0, MAX_NAMES - namedChannels.length);
  return {
    ...notice,
    at: row.at.toISOString(),
    last_at: row.last_at.toISOString(),
    names: [...namedPeople, ...namedChannels],
    unnamed: { people: people - namedPeople.length, channels: channels - namedChannels.length, subscribers },
  };
}
