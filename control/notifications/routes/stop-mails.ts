import type { PoolClient } from 'pg';
import { accept } from '../../../core/result.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import type { ChannelStores } from '../channels/stored-channel.ts';
import { refuse, type Outcome } from '../../outcome.ts';
import { subjectOfRoute } from './stored-route.ts';

const PURPOSE = 'route-mails';
/** In no id of a route. */
const BETWEEN = '~';

/** Proves that somebody has a mail of this route; kept nowhere. */
export function mailTokenOf(keyRing: KeyRing, route: string, account: string): string {
  const id = `${route}${BETWEEN}${account}`;
  return `${id}.${keyRing.hash(PURPOSE, id).toString('base64url')}`;
}

/** Whether a link to end mails is that of an account. */
export const isMailToken = (token: string): boolean => token.includes(BETWEEN);

/**
 * Whoever has the mail may end such mails, or begin them again: mail programs do the first without anybody signing in.
 *
 * @param from address of whoever asks
 */
export async function switchMails(
  { database, keyRing }: ChannelStores,
  token: string,
  isWanted: boolean,
  from: string | null,
): Promise<Outcome<null>> {
  const [id = '', proof = ''] = token.split('.');
  const [route = '', account = ''] = id.split(BETWEEN);
  const isProved = keyRing.isHash(Buffer.from(proof, 'base64url'), PURPOSE, id);
  const { rows } = await database.query<{ handle: string }>('SELECT handle FROM accounts WHERE id = $1', [account]);
  const handle = isProved ? rows[0]?.handle : undefined;
  if (handle === undefined) return refuse('not-found', 'this link has expired');
  const actor: Actor = { name: `operator:${handle}`, via: 'api', from, role: 'viewer', zones: null };
  return await changeWithAudit(database, actor, 'viewer', async (client) => {
    const isChanged = await (isWanted ? begin : stop)(client, route, account);
    const was = { [`mails_to_${handle}`]: !isWanted };
    const is = { [`mails_to_${handle}`]: isWanted };
    const fact = { action: 'route.change', subject: subjectOfRoute(route), before: was, after: is } as const;
    return accept({ result: null, facts: isChanged ? [fact] : [] });
  });
}

async function stop(client: PoolClient, route: string, account: string): Promise<boolean> {
  const { rowCount } = await client.query(
    `INSERT INTO stopped_mails (route_id, account_id) SELECT id, $2 FROM routes WHERE id = $1 ON CONFLICT DO NOTHING`,
    [route, account],
  );
  return rowCount === 1;
}

async function begin(client: PoolClient, route: string, account: string): Promise<boolean> {
  const { rowCount } = await client.query('DELETE FROM stopped_mails WHERE route_id = $1 AND account_id = $2', [
    route,
    account,
  ]);
  return rowCount === 1;
}
