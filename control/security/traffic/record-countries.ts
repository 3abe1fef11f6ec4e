import { successResult } from '../../../core/result.ts';
import { SYSTEM_ACTOR } from '../../actor.ts';
import { queueAccountEmail } from '../../identity/accounts/account-email.ts';
import { accountAuditSubject } from '../../identity/accounts/stored-account.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';

/**
 * Records the countries that accounts are used from and emails each user seen in a new one. Returns their usernames.
 */
export async function recordSignInCountries(
  { database }: DatabaseStore,
  nowMs: number,
): Promise<Outcome<readonly string[]>> {
  return await changeWithAudit(database, SYSTEM_ACTOR, 'admin', async (client) => {
    const { rows } = await client.query<{ id: string; handle: string; country: string; is_other: boolean }>(
      `WITH used AS (
         SELECT a.id, a.handle, v.country, bool_or(k.account_id IS NOT NULL) AS is_other
         FROM api_visits v JOIN accounts a ON v.who = 'operator:' || a.handle LEFT JOIN account_countries k ON k.account_id = a.id
         WHERE v.time > to_timestamp($1::float8 / 1000) - interval '2 hours' AND v.country IS NOT NULL AND v.answered > 0
         GROUP BY a.id, v.country),
       added AS (
         INSERT INTO account_countries (account_id, country, first_at, is_other)
         SELECT id, country, to_timestamp($1::float8 / 1000), is_other FROM used ORDER BY id, country
         ON CONFLICT (account_id, country) DO NOTHING RETURNING account_id, country)
       SELECT u.* FROM used u JOIN added n ON n.account_id = u.id AND n.country = u.country WHERE u.is_other ORDER BY u.handle`,
      [nowMs],
    );
    const audit = [];
    for (const { id, handle, country } of rows) {
      // Without an email channel, admins still see the anomaly in the console.
      const mail = { mail: 'new-country', country } as const;
      if ((await queueAccountEmail(client, id, mail)) === undefined) continue;
      audit.push({ action: 'account.mail', subject: accountAuditSubject(handle), before: null, after: mail } as const);
    }
    return successResult({ result: rows.map(({ handle }) => handle), audit });
  });
}
