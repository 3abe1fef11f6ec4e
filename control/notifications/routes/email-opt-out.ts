import type { PoolClient } from 'pg';
import { successResult } from '../../../core/result.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import type { ChannelStores } from '../channels/stored-channel.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import { routeAuditSubject } from './stored-route.ts';
import { signLinkToken, verifyLinkToken } from '../link-token.ts';

const PURPOSE = 'route-mails';
/** Cannot occur in a route id. */
const SEPARATOR = '~';

export function createOptOutToken(keyRing: KeyRing, route: string, account: string): string {
  return signLinkToken(keyRing, PURPOSE, `${route}${SEPARATOR}${account}`);
}

/** Whether an unsubscribe token belongs to an account rather than a public subscriber. */
export const isOptOutToken = (token: string): boolean => token.includes(SEPARATOR);

/**
 * Unsubscribes an account from a route's emails, or resubscribes it. Needs only the token, because one-click
 * unsubscribe (RFC 8058) does not sign in.
 *
 * @param from the client's IP address
 */
export async function setRouteEmailsEnabled(
  { database, keyRing }: ChannelStores,
  token: string,
  isEnabled: boolean,
  from: string | null,
): Promise<Outcome<null>> {
  const id = verifyLinkToken(keyRing, PURPOSE, token) ?? '';
  const [route = '', account = ''] = id.split(SEPARATOR);
  const { rows } = await database.query<{ handle: string }>('SELECT handle FROM accounts WHERE id = $1', [account]);
  const handle = id === '' ? undefined : rows[0]?.handle;
  if (handle === undefined) return errorOutcome('not-found', 'this link has expired');
  const actor: Actor = { name: `operator:${handle}`, via: 'api', from, role: 'viewer', zones: null };
  return await changeWithAudit(database, actor, 'viewer', async (client) => {
    const isChanged = await (isEnabled ? optIn : optOut)(client, route, account);
    const was = { [`mails_to_${handle}`]: !isEnabled };
    const is = { [`mails_to_${handle}`]: isEnabled };
    const event = { action: 'route.change', subject: routeAuditSubject(route), before: was, after: is } as const;
    return successResult({ result: null, audit: isChanged ? [event] : [] });
  });
}

async function optOut(client: PoolClient, route: string, account: string): Promise<boolean> {
  const { rowCount } = await client.query(
    `INSERT INTO stopped_mails (route_id, account_id) SELECT id, $2 FROM routes WHERE id = $1 ON CONFLICT DO NOTHING`,
    [route, account],
  );
  return rowCount === 1;
}

async function optIn(client: PoolClient, route: string, account: string): Promise<boolean> {
  const { rowCount } = await client.query('DELETE FROM stopped_mails WHERE route_id = $1 AND account_id = $2', [
    route,
    account,
  ]);
  return rowCount === 1;
}
