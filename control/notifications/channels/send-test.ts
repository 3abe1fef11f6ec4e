import { randomUUID } from 'node:crypto';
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
 * @param to username of the recipient, for channels without fixed recipients
 */
export async function sendTestNotification(
  { database }: DatabaseStore,
  actor: Actor,
  id: string,
  to = authorNameOf(actor),
): Promise<Outcome<{ readonly delivery: string }>> {
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    const allowed = await lockAndAuthorizeChannel(client, actor, id);
    if (!allowed.ok) return allowed;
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
      result: { delivery },
      audit: [{ action: 'channel.try', subject: channelAuditSubject(id), before: null, after: { delivery } }],
    });
  });
}
