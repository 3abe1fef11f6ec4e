import { successResult } from '../../../core/result.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { ChannelStores } from '../channels/stored-channel.ts';
import { signLinkToken, verifyLinkToken } from '../link-token.ts';
import { drillAuditSubject } from './start-drill.ts';

const PURPOSE = 'drill receipt';

/** Token that proves possession of a drill notification. */
export const createDrillReceiptToken = (keyRing: KeyRing, deliveryId: string): string =>
  signLinkToken(keyRing, PURPOSE, deliveryId);

/** Returns the delivery id, or undefined if the token is invalid. */
const verifyDrillReceipt = (keyRing: KeyRing, receipt: string): string | undefined =>
  verifyLinkToken(keyRing, PURPOSE, receipt);

interface DrillConfirmation {
  readonly name: string;
  readonly person: string;
  /** Seconds from the start of the drill to the confirmation. */
  readonly after_s: number;
}

interface ParticipantRow extends DrillConfirmation {
  readonly drill_id: string;
  readonly account_id: string;
  readonly handle: string;
  readonly channel_id: string;
  readonly is_over: boolean;
  readonly is_answered: boolean;
}

/**
 * Records that a participant received the drill notification. Idempotent: the first confirmation counts.
 * @param from the client's IP address
 */
export async function confirmDrillReceipt(
  { database, keyRing }: ChannelStores,
  receipt: string,
  from: string | null,
): Promise<Outcome<DrillConfirmation>> {
  const { rows } = await database.query<ParticipantRow>(
    `SELECT g.id AS drill_id, g.name, a.id AS account_id, a.handle, a.name AS person, d.channel_id, g.ends_at < now() AS is_over,
       p.answered_at IS NOT NULL AS is_answered,
       extract(epoch FROM coalesce(p.answered_at, now()) - g.starts_at)::float8 AS after_s
     FROM deliveries d JOIN drills g ON g.id::text = d.about->>'drill' JOIN accounts a ON 'account:' || a.id = d.recipient
     JOIN drill_people p ON p.drill_id = g.id AND p.account_id = a.id
     WHERE d.purpose = 'drill' AND d.id::text = $1`,
    [verifyDrillReceipt(keyRing, receipt) ?? ''],
  );
  const [participant] = rows;
  if (participant === undefined) return errorOutcome('not-found', 'this is not a valid drill link');
  const { name, person, after_s: afterS } = participant;
  const confirmation = { name, person, after_s: afterS };
  if (participant.is_answered) return successResult(confirmation);
  if (participant.is_over) return errorOutcome('drill-over', 'the drill has already ended');
  const actor: Actor = { name: `operator:${participant.handle}`, via: 'api', from, role: 'viewer', zones: [] };
  return await changeWithAudit(database, actor, 'viewer', async (client) => {
    await client.query(
      `UPDATE drill_people SET answered_at = now(), channel_id = $3
       WHERE drill_id = $1 AND account_id = $2 AND answered_at IS NULL`,
      [participant.drill_id, participant.account_id, participant.channel_id],
    );
    return successResult({
      result: confirmation,
      audit: [
        {
          action: 'drill.answer',
          subject: drillAuditSubject(participant.drill_id),
          before: null,
          after: { channel: participant.channel_id },
        },
      ],
    });
  });
}
