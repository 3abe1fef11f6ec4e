import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';

/** Whether waveforms are to be stored as chunks. Workers pass the setting on to ingest through Redis. */
export async function loadChunksEnabled({ database }: DatabaseStore): Promise<boolean> {
  const { rows } = await database.query<{ enabled: boolean }>('SELECT enabled FROM chunk_storage');
  return rows[0]?.enabled === true;
}

export async function setChunksEnabled(
  { database }: DatabaseStore,
  actor: Actor,
  enabled: boolean,
): Promise<Outcome<{ readonly changed: boolean }>> {
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    const { rowCount } = await client.query('UPDATE chunk_storage SET enabled = $1 WHERE enabled <> $1', [enabled]);
    const changed = rowCount !== 0;
    const change = { subject: 'storage:chunks', before: { enabled: !enabled }, after: { enabled } };
    return successResult({ result: { changed }, audit: changed ? [{ action: 'storage.change', ...change }] : [] });
  });
}
