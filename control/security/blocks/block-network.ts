import { randomUUID } from 'node:crypto';
import type { PoolClient } from 'pg';
import { newIpBlockSchema } from '../../../contracts/operations/blocks.ts';
import type { SecurityEvent } from '../../../contracts/redis/security-event.ts';
import type { SourceBlockChange } from '../../../contracts/redis/source-block.ts';
import { successResult } from '../../../core/result.ts';
import { insertSecurityEvents } from '../../../platform/postgres/security-event-store.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { SourceBlockStore } from '../../../platform/redis/source-blocks.ts';
import { checkRole, type Actor } from '../../actor.ts';
import { changeRegistry, type RegistryWriteResult } from '../../change-registry.ts';
import { parseInput, errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { listBlockedNetworks } from './list-blocks.ts';
import { networkContains, isWideNetwork, parseNetwork, type IpNetwork } from './ip-network.ts';

/** Builds the security event for an operator's block or unblock, so that it appears next to the automatic ones. */
export function operatorBlockEvent(
  kind: 'operator-blocked' | 'operator-unblocked',
  address: string,
  device: string | null = null,
  detail: Readonly<Record<string, number>> = {},
): SecurityEvent {
  return { id: randomUUID(), at_ms: Date.now(), kind, device, address, code: null, actor: 'operator', detail };
}

interface BlockedNetwork {
  readonly network: string;
  readonly reason: string | null;
  /** Null for an indefinite block. */
  readonly expires_at: string | null;
}

interface UnblockedNetwork {
  readonly network: string;
  /** Number of automatic blocks within the network that were lifted. */
  readonly ended: number;
}

interface ParsedBlock {
  readonly network: IpNetwork;
  readonly reason: string | null;
  /** Duration in seconds; null blocks indefinitely. */
  readonly forS: number | null;
}

/** @param input see contracts/operations/blocks.ts */
export function parseIpBlockInput(input: unknown): Outcome<ParsedBlock> {
  const parsed = parseInput(newIpBlockSchema, input);
  if (!parsed.ok) return parsed;
  const { network: text, reason, for_s: forS, even_wide: evenWide } = parsed.value;
  const network = parseBlockedNetwork(text);
  if (!network.ok) return network;
  if (evenWide || !isWideNetwork(network.value)) return successResult({ network: network.value, reason, forS });
  return errorOutcome('network-too-wide', `${network.value.text} is very wide and may lock out your own devices`);
}

export function parseBlockedNetwork(text: string): Outcome<IpNetwork> {
  const network = parseNetwork(text);
  if (network.ok) return network;
  return errorOutcome('schema-invalid', network.error, [{ pointer: '/network', detail: network.error }]);
}

const subjectOf = (network: string): string => `network:${network}`;

/** Makes ingest reject all device traffic from a network. Replaces an earlier block of the same network. */
export async function blockNetwork(
  stores: DatabaseStore,
  actor: Actor,
  { network, reason, forS }: ParsedBlock,
): Promise<Outcome<RegistryWriteResult<BlockedNetwork>>> {
  const { text: name } = network;
  return await changeRegistry(stores, actor, { needs: 'admin' }, async (client, registryVersion) => {
    const { rows } = await client.query<{ expires_at: Date | null }>(
      `INSERT INTO ip_blocks (network, reason, expires_at, registry_version)
       VALUES ($1, $2, now() + $3 * interval '1 second', $4)
       ON CONFLICT (network) DO UPDATE SET reason = excluded.reason, created_at = now(),
         expires_at = excluded.expires_at, ended_at = NULL, registry_version = excluded.registry_version
       RETURNING expires_at`,
      [name, reason, forS, registryVersion],
    );
    const detail = forS === null ? {} : { seconds: forS };
    await insertSecurityEvents(client, [operatorBlockEvent('operator-blocked', name, null, detail)]);
    const after = { reason, expires_at: rows[0]?.expires_at?.toISOString() ?? null };
    return successResult({
      result: { network: name, ...after },
      audit: [{ action: 'network.block', subject: subjectOf(name), before: null, after }],
    });
  });
}

/**
 * Lifts the block of a network and ingest's automatic blocks within it.
 * @param stores without Redis, the automatic blocks remain
 */
export async function unblockNetwork(
  stores: DatabaseStore & { readonly redis?: Redis | undefined },
  actor: Actor,
  network: IpNetwork,
): Promise<Outcome<RegistryWriteResult<UnblockedNetwork>>> {
  const forbidden = checkRole('admin', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const { text: name } = network;
  const ended = stores.redis === undefined ? [] : await endSourcesIn(stores.redis, network);
  return await changeRegistry(stores, actor, { needs: 'admin' }, async (client, registryVersion) => {
    const { rowCount } = await client.query(
      'UPDATE ip_blocks SET ended_at = now(), registry_version = $2 WHERE network = $1 AND ended_at IS NULL',
      [name, registryVersion],
    );
    if (rowCount === 0 && ended.length === 0)
      return errorOutcome('not-found', await explainNotBlocked(client, network));
    const events = ended.map(({ address, claimant }) =>
      operatorBlockEvent('operator-unblocked', address, deviceOf(claimant)),
    );
    await insertSecurityEvents(client, [
      ...(rowCount === 0 ? [] : [operatorBlockEvent('operator-unblocked', name)]),
      ...events,
    ]);
    const before = { sources: ended.map(({ address }) => address) };
    return successResult({
      result: { network: name, ended: ended.length },
      audit: [{ action: 'network.unblock', subject: subjectOf(name), before, after: null }],
    });
  });
}

async function endSourcesIn(redis: Redis, network: IpNetwork): Promise<readonly SourceBlockChange[]> {
  const blocks = (await new SourceBlockStore(redis).load()).filter(({ address }) => networkContains(network, address));
  await new SourceBlockStore(redis).end(blocks.map(({ address, claimant }) => ({ address, claimant })));
  return blocks.filter(({ until_ms: untilMs }) => untilMs > Date.now());
}

/** A claimant that starts with `@` is an API key id, not a device. */
function deviceOf(claimant: string | null): string | null {
  return claimant === null || claimant.startsWith('@') ? null : claimant;
}

async function explainNotBlocked(client: PoolClient, { text }: IpNetwork): Promise<string> {
  const [ip = ''] = text.split('/');
  const enclosing = (await listBlockedNetworks(client)).find((block) => {
    const network = parseNetwork(block.network);
    return network.ok && networkContains(network.value, ip);
  });
  const hint = enclosing === undefined ? '' : `; it lies in ${enclosing.network}, which is blocked as a whole`;
  return `${text} is not blocked${hint}`;
}
