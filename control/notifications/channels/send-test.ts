import { randomUUID } from 'node:crypto';
import type { PoolClient } from 'pg';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { authorNameOf } from '../../alerting/alerts/stored-alert.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { channelNotFound, channelAuditSubject } from './stored-channel.ts';
import { lockAndAuthorizeChannel } from './channel-scope.ts';

/**
 * Queues a test notification. The returned delivery records the result.
 *
 * @param username the recipient, for channels without fixed recipients; defaults to the caller or their substitute
 */
export async function sendTestNotification(
  { database }: DatabaseStore,
  actor: Actor,
  id: string,
  username?: string,
): Promise<Outcome<{ readonly delivery: string; readonly sent_to?: string }>> {
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    const allowed = await lockAndAuthorizeChannel(client, actor, id);
    if (!allowed.ok) return allowed;
    const substitute = username === undefined ? await findSubstitute(client, actor, id) : undefined;
    const to = username ?? substitute ?? authorNameOf(actor);
    const { rows } = await client.query<{ disabled: boolean; recipient: string | null }>(
      `SELECT disabled, CASE WHEN kind = 'webhook' OR coalesce((settings->>'recipients')::int, 0) > 0 THEN 'channel'
         ELSE (SELECT 'account:' || id FROM accounts WHERE handle = $2) END AS recipient
       FROM channels WHERE id = $1`,
      [id, to],
    );
    const [channel] = rows;
    if (channel === undefined) return channelNotFound(id);
    if (channel.disabled) return errorOutcome('channel-disabled', `${id} is disabled`);
    if (channel.recipient === null) return errorOutcome('not-found', `there is no account ${to} to send the test to`);
    const delivery = randomUUID();
    await client.query(`INSERT INTO deliveries (id, purpose, channel_id, recipient) VALUES ($1, 'test', $2, $3)`, [
      ...[delivery, id, channel.recipient],
    ]);
    return successResult({
      result: { delivery, ...(substitute !== undefined && { sent_to: substitute }) },
      audit: [{ action: 'channel.try', subject: channelAuditSubject(id), before: null, after: { delivery } }],
    });
  });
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
