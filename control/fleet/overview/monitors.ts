/** What the installation is used for, which decides the console's checklist and terms. */
import type { Pool } from 'pg';
import { monitorsSchema, type Monitors } from '../../../contracts/api/overview.ts';
import { failureResult, successResult } from '../../../core/result.ts';
import { checkAllZonesAccess, type Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';

/** Undefined until an admin has answered. */
export async function loadMonitors(database: Pick<Pool, 'query'>): Promise<Monitors | undefined> {
  const { rows } = await database.query<{ monitors: string }>('SELECT monitors FROM installation');
  return monitorsSchema.safeParse(rows[0]?.monitors).data;
}

export async function setMonitors(
  { database }: DatabaseStore,
  actor: Actor,
  monitors: Monitors,
): Promise<Outcome<{ monitors: Monitors }>> {
  const forbidden = checkAllZonesAccess(actor);
  if (forbidden !== undefined) return failureResult(forbidden);
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    await client.query('LOCK TABLE installation IN EXCLUSIVE MODE');
    const before = { monitors: (await loadMonitors(client)) ?? null };
    const after = { monitors };
    if (before.monitors === monitors) return successResult({ result: after, audit: [] });
    await client.query(
      'INSERT INTO installation (monitors) VALUES ($1) ON CONFLICT (singleton) DO UPDATE SET monitors = $1',
      [monitors],
    );
    return successResult({
      result: after,
      audit: [{ action: 'installation.change', subject: 'installation:monitors', before, after }],
    });
  });
}
