import { randomUUID } from 'node:crypto';
import type { PoolClient } from 'pg';
import { offersEarthquakeTest } from '../../../contracts/operations/siren-channels.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { authorNameOf } from '../../alerting/alerts/stored-alert.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { channelNotFound, channelAuditSubject } from './stored-channel.ts';
import { lockAndAuthorizeChannel } from './channel-scope.ts';

const EARTHQUAKE_TEST_MS = 10_000;

/** `about.earthquake` of the two deliveries of a made-up earthquake. Times are Unix milliseconds. */
export interface EarthquakeTest {
  readonly id: string;
  readonly kind: 'raised' | 'cleared';
  readonly starts_ms: number;
  readonly ends_ms: number;
}

/**
 * Queues a test notification. The returned delivery records the result.
 *
 * @param username the recipient, for channels without fixed recipients; defaults to the caller or their substitute
 * @param isEarthquake sends the start and end of a made-up earthquake instead; the returned delivery is the start
 */
export async function sendTestNotification(
  { database }: DatabaseStore,
  actor: Actor,
  id: string,
  username?: string,
  isEarthquake = false,
): Promise<Outcome<{ readonly delivery: string; readonly sent_to?: string }>> {
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    const allowed = await lockAndAuthorizeChannel(client, actor, id);
    if (!allowed.ok) return allowed;
    const substitute = username === undefined ? await findSubstitute(client, actor, id) : undefined;
    const to = username ?? substitute ?? authorNameOf(actor);
    const { rows } = await client.query<{ disabled: boolean; kind: string; preset: string; recipient: string | null }>(
      `SELECT disabled, kind, CASE WHEN settings ? 'added' THEN '' ELSE coalesce(settings->>'preset', '') END AS preset,
         CASE WHEN kind NOT IN ('email', 'push') OR coalesce((settings->>'recipients')::int, 0) > 0 THEN 'channel'
         ELSE (SELECT 'account:' || id FROM accounts WHERE handle = $2) END AS recipient
       FROM channels WHERE id = $1`,
      [id, to],
    );
    const [channel] = rows;
    if (channel === undefined) return channelNotFound(id);
    if (channel.disabled) return errorOutcome('channel-disabled', `${id} is disabled`);
    if (isEarthquake && !offersEarthquakeTest(channel)) {
      const detail =
        'only webhooks with the preset standard or home-assistant have an earthquake test: send a plain test';
      return errorOutcome('schema-invalid', detail);
    }
    if (channel.recipient === null) return errorOutcome('not-found', `there is no account ${to} to send the test to`);
    const delivery = randomUUID();
    await client.query(`INSERT INTO deliveries (id, purpose, channel_id, recipient) VALUES ($1, 'test', $2, $3)`, [
      ...[delivery, id, channel.recipient],
    ]);
    if (isEarthquake) await turnIntoEarthquake(client, delivery);
    return successResult({
      result: { delivery, ...(substitute !== undefined && { sent_to: substitute }) },
      audit: [{ action: 'channel.try', subject: channelAuditSubject(id), before: null, after: { delivery } }],
    });
  });
}

/** The end is a delivery of its own, so that it is sent even if the notifier restarts in between. */
async function turnIntoEarthquake(client: PoolClient, delivery: string): Promise<void> {
  const nowMs = Date.now();
  const start: EarthquakeTest = {
    id: randomUUID(),
    kind: 'raised',
    starts_ms: nowMs,
    ends_ms: nowMs + EARTHQUAKE_TEST_MS,
  };
  await client.query(
    `WITH start AS (UPDATE deliveries SET about = $2 WHERE id = $1 RETURNING channel_id, recipient)
     INSERT INTO deliveries (id, purpose, channel_id, recipient, about, wanted_at, due_at)
     SELECT gen_random_uuid(), 'test', channel_id, recipient, $3, $4, $4 FROM start`,
    [delivery, { earthquake: start }, { earthquake: { ...start, kind: 'cleared' } }, new Date(start.ends_ms)],
  );
}

/**
 * The first admin of an installation has no email address, so their test goes to the first person whom a route emails
 * through the channel. Not for zone admins, who must not learn the recipients of other zones.
 */
async function findSubstitute(client: PoolClient, actor: Actor, channel: string): Promise<string | undefined> {
  if (actor.zones !== null) return undefined;
  const { rows } = await client.query<{ handle: string }>(
    `SELECT a.handle FROM channels c
       JOIN routes r ON NOT r.disabled AND r.definition->'channels' ? c.id
       JOIN accounts a ON r.definition->'to'->'people' ? a.handle AND NOT a.disabled AND a.email_sealed IS NOT NULL
     WHERE c.id = $1 AND c.kind = 'email' AND coalesce((c.settings->>'recipients')::int, 0) = 0
       AND EXISTS (SELECT FROM accounts WHERE handle = $2 AND email_sealed IS NULL)
     ORDER BY a.handle LIMIT 1`,
    [channel, authorNameOf(actor)],
  );
  return rows[0]?.handle;
}
