import type { Pool } from 'pg';
import { warning, type Finding } from './finding.ts';

/**
 * Warns about shared channels whose destination no global admin has confirmed. Delivery failures are covered by
 * `checkHealth`.
 */
export async function checkChannels(database: Pool): Promise<readonly Finding[]> {
  const { rows } = await database.query<{ id: string }>(
    'SELECT id FROM channels WHERE needs_review AND NOT disabled ORDER BY id',
  );
  return rows.map(({ id }) =>
    warning(
      'channels',
      `a zone admin set the destination of the shared channel ${id}: it delivers alerts, but no sign-in links`,
      `check its destination and replace its credentials, then confirm it with {"zones": null} in "telltale channels set ${id} <file>"`,
    ),
  );
}
