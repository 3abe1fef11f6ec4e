import { randomUUID } from 'node:crypto';
import type { NewClientBlock, ClientBlock } from '../../../contracts/api/security.ts';
import { accept } from '../../../core/result.ts';
import { insertSecurityEvents } from '../../../platform/postgres/security-event-store.ts';
import { checkRole, type Actor } from '../../actor.ts';
import { parseBlockedNetwork } from '../blocks/block-network.ts';
import { contains, isWide, type Network } from '../blocks/network.ts';
import { operatorEvent } from '../blocks/operator-events.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { rejectWith, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';

type Whom = { readonly network: Network } | { readonly country: string };

/** Refuses an address, a network or a country in the API and the console. Devices are heard as always. */
export async function blockVisitor(
  { database }: DatabaseStore,
  actor: Actor,
  { whom, reason, for_s: forS }: NewClientBlock,
): Promise<Outcome<ClientBlock>> {
  const forbidden = checkRole('admin', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const parsed = parseWhom(whom, actor);
  if (!parsed.ok) return parsed;
  const address = 'network' in parsed.value ? parsed.value.network.text.replace(/\/(32|128)$/, '') : null;
  const country = 'country' in parsed.value ? parsed.value.country : null;
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    await client.query(
      'UPDATE api_blocks SET ended_at = now() WHERE ended_at IS NULL AND (address = $1 OR country = $2)',
      [address, country],
    );
    const { rows } = await client.query<{ id: string; created: Date; expires: Date | null }>(
      `INSERT INTO api_blocks (id, address, country, reason, made_by, expires_at) VALUES ($1, $2, $3, $4, $5, now() + $6 * interval '1 second')
       RETURNING id, created_at AS created, expires_at AS expires`,
      [randomUUID(), address, country, reason, actor.name, forS],
    );
    const [row] = rows;
    if (row === undefined) throw new Error('an INSERT that returns answers its row');
    const { id, created, expires } = row;
    const detail = forS === null ? {} : { seconds: forS };
    if (address !== null)
      await insertSecurityEvents(client, [operatorEvent('operator-blocked', address, null, detail)]);
    const after = { reason, expires_at: expires?.toISOString() ?? null };
    return accept({
      result: { id, address, country, who: null, made_by: actor.name, created_at: created.toISOString(), ...after },
      facts: [{ action: 'visitor.block', subject: `visitor:${address ?? country ?? ''}`, before: null, after }],
    });
  });
}

/** Lets somebody in again who was refused. */
export async function unblockVisitor({ database }: DatabaseStore, actor: Actor, id: string): Promise<Outcome<null>> {
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    const { rows } = await client.query<{ address: string | null; country: string | null; reason: string | null }>(
      `UPDATE api_blocks SET ended_at = now() WHERE id = $1 AND ended_at IS NULL AND (expires_at IS NULL OR expires_at > now())
       RETURNING address::text AS address, country, reason`,
      [id],
    );
    const [ended] = rows;
    if (ended === undefined) return rejectWith('not-found', `there is no block ${id}`);
    const { address, country, reason } = ended;
    if (address !== null) await insertSecurityEvents(client, [operatorEvent('operator-unblocked', address)]);
    const subject = `visitor:${address ?? country ?? ''}`;
    return accept({ result: null, facts: [{ action: 'visitor.unblock', subject, before: { reason }, after: null }] });
  });
}

/** Ends what the platform has blocked by itself at an address, once somebody there has proved who it is. */
export async function pardonVisitor(
  { database }: DatabaseStore,
  actor: Actor,
  address: string,
): Promise<Outcome<number>> {
  return await changeWithAudit(database, actor, 'viewer', async (client) => {
    const { rows } = await client.query<{ reason: string | null }>(
      `UPDATE api_blocks SET ended_at = now() WHERE address = $1 AND made_by = 'system' AND ended_at IS NULL AND expires_at > now()
       RETURNING reason`,
      [address],
    );
    const subject = `visitor:${address}`;
    const facts = rows.map(
      ({ reason }) => ({ action: 'visitor.unblock', subject, before: { reason }, after: null }) as const,
    );
    return accept({ result: rows.length, facts });
  });
}

function parseWhom(whom: string, { from }: Actor): Outcome<Whom> {
  const wrong = (detail: string) => rejectWith('schema-invalid', detail, [{ pointer: '/whom', detail }]);
  if (/^[A-Za-z]{2}$/.test(whom)) return accept({ country: whom.toUpperCase() });
  const network = parseBlockedNetwork(whom);
  if (!network.ok) return wrong(network.error.detail);
  if (isWide(network.value))
    return rejectWith('network-too-wide', `${whom} is very wide and may shut out your own people`);
  if (from !== null && contains(network.value, from)) return wrong(`${whom} is where you are yourself`);
  return accept({ network: network.value });
}
