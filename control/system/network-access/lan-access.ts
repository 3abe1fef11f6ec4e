import type { PoolClient } from 'pg';
import { failureResult, successResult } from '../../../core/result.ts';
import { saveSetting } from '../../../platform/config/settings-file.ts';
import type { Supervisor } from '../../../platform/lifecycle/supervisor.ts';
import { checkAllZonesAccess, type Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';

const NOT_SUPERVISED =
  'only "telltale start" can change LAN access: set TELLTALE_API_PUBLIC_URL (Docker Compose: CONSOLE_URL and PUBLISH_ADDRESS) instead';

/**
 * Saves the name under which the installation serves the LAN, or null to stop that. Returns whether it has changed, in
 * which case it takes effect with a restart.
 */
export async function setLanHost(
  { database }: DatabaseStore,
  actor: Actor,
  host: string | null,
  supervisor: Supervisor | undefined,
): Promise<Outcome<boolean>> {
  const forbidden = checkAllZonesAccess(actor);
  if (forbidden !== undefined) return failureResult(forbidden);
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    if (supervisor === undefined) return errorOutcome('decided-by-setting', NOT_SUPERVISED);
    const { dataFolder, lanHost = null, lanOverride } = supervisor;
    if (lanOverride !== undefined)
      return errorOutcome('decided-by-setting', `${lanOverride} decides on LAN access: change or remove that setting`);
    if (host !== null && !(await hasTwoFactors(client, actor)))
      return errorOutcome('forbidden', 'this needs an account with a password and two-factor authentication');
    if (host === lanHost) return successResult({ result: false, audit: [] });
    await saveSetting(dataFolder, 'TELLTALE_DEV_LAN_HOST', host ?? undefined);
    const action = host === null ? 'lan-access.disable' : 'lan-access.enable';
    return successResult({
      result: true,
      audit: [{ action, subject: `lan-access:${host ?? lanHost}`, before: { host: lanHost }, after: { host } }],
    });
  });
}

async function hasTwoFactors(client: PoolClient, { name }: Actor): Promise<boolean> {
  const { rowCount } = await client.query(
    `SELECT FROM accounts WHERE 'operator:' || handle = $1 AND password_hash IS NOT NULL AND totp_sealed IS NOT NULL`,
    [name],
  );
  return rowCount === 1;
}
