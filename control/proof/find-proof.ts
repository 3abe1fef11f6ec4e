import { provedLinkSchema, type Proof, type ProvedLink } from '../../contracts/api/proof.ts';
import type { Actor } from '../actor.ts';
import type { DatabaseStore } from '../stores.ts';
import { IS_FAILING, isChannelSeenBy } from '../channels/channel-scope.ts';

/** The notifier looks each 10 s and takes as long at most: when it has not for this long, it is what is broken. */
const SILENT_AFTER_MS = 45_000;

/** Whether an alert would reach people now. */
export async function findProof({ database }: DatabaseStore): Promise<Proof> {
  const { rows } = await database.query<{
    link: ProvedLink;
    proved_at: Date | null;
    failure: string | null;
    silent_ms: number;
  }>(`SELECT link, proved_at, failure, extract(epoch FROM now() - looked_at)::float8 * 1000 AS silent_ms FROM proofs`);
  if (rows.length === 0) return { proved_at: null, broken: null };
  const times = rows.map(({ proved_at: at }) => at?.getTime() ?? 0);
  const oldest = Math.min(...times);
  const inOrder = provedLinkSchema.options.flatMap((link) => rows.filter((row) => row.link === link));
  const isSilent = inOrder.some(({ silent_ms: ms }) => ms > SILENT_AFTER_MS);
  const failing = inOrder.find(({ failure }) => failure !== null);
  return {
    proved_at: oldest === 0 ? null : new Date(oldest).toISOString(),
    broken: isSilent
      ? { link: 'notifier', failure: 'the notifier does not run: nobody is told of alerts' }
      : failing === undefined
        ? null
        : { link: failing.link, failure: failing.failure ?? '' },
  };
}

/** As `findProof`, without details of channels that the actor may not see. */
export async function findSeenProof(stores: DatabaseStore, { zones }: Actor): Promise<Proof> {
  const proof = await findProof(stores);
  if (zones === null || proof.broken?.link !== 'channels') return proof;
  const { rows } = await stores.database.query<{ failure: string }>(
    `SELECT concat(name, ': ', failure) AS failure FROM channels c
     WHERE ${IS_FAILING} AND ${isChannelSeenBy('$1')} ORDER BY failing_since LIMIT 1`,
    [zones],
  );
  return {
    ...proof,
    broken: { link: 'channels', failure: rows[0]?.failure ?? 'a channel of another zone is failing' },
  };
}
