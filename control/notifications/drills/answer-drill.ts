import { accept } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import type { ChannelStores } from '../channels/stored-channel.ts';
import { refuse, type Outcome } from '../../outcome.ts';
import { readReceipt } from './receipts.ts';
import { subjectOfDrill } from './start-drill.ts';

export interface DrillAnswer {
  readonly name: string;
  readonly person: string;
  /** From the beginning of the drill. */
  readonly after_s: number;
}

interface Asked extends DrillAnswer {
  readonly drill_id: string;
  readonly account_id: string;
  readonly handle: string;
  readonly channel_id: string;
  readonly is_over: boolean;
  readonly is_answered: boolean;
}

/** Whoever has the message says that it has arrived. Said again, the first answer stays. @param from address of who says it */
export async function answerDrill(
  { database, keyRing }: ChannelStores,
  receipt: string,
  from: string | null,
): Promise<Outcome<DrillAnswer>> {
  const { rows } = await database.query<Asked>(
    `SELECT g.id AS drill_id, g.name, a.id AS account_id, a.handle, a.name AS person, d.channel_id, g.ends_at < now() AS is_over,
       p.answered_at IS NOT NULL AS is_answered,
       extract(epoch FROM coalesce(p.answered_at, now()) - g.starts_at)::float8 AS after_s
     FROM deliveries d JOIN drills g ON g.id::text = d.about->>'drill' JOIN accounts a ON 'account:' || a.id = d.recipient
     JOIN drill_people p ON p.drill_id = g.id AND p.account_id = a.id
     WHERE d.purpose = 'drill' AND d.id::text = $1`,
    [readReceipt(keyRing, receipt) ?? ''],
  );
  const [asked] = rows;
  if (asked === undefined) return refuse('not-found', 'this is no message of a drill');
  const { name, person, after_s: afterS } = asked;
  const answer = { name, person, after_s: afterS };
  if (asked.is_answered) return accept(answer);
  if (asked.is_over) return refuse('drill-over', 'the drill is over: thank you all the same');
  const actor: Actor = { name: `operator:${asked.handle}`, via: 'api', from, role: 'viewer', zones: [] };
  return await changeWithAudit(database, actor, 'viewer', async (client) => {
    await client.query(
      `UPDATE drill_people SET answered_at = now(), channel_id = $3
       WHERE drill_id = $1 AND account_id = $2 AND answered_at IS NULL`,
      [asked.drill_id, asked.account_id, asked.channel_id],
    );
    return accept({
      result: answer,
      facts: [
        {
          action: 'drill.answer',
          subject: subjectOfDrill(asked.drill_id),
          before: null,
          after: { channel: asked.channel_id },
        },
      ],
    });
  });
}
