import type { Pool } from 'pg';
import { loadChunksEnabled } from '../../../control/system/chunks/chunk-setting.ts';
import { estimateChunkSavings } from '../../../control/system/chunks/chunk-statistics.ts';
import { describeSavings } from '../chunks/describe-savings.ts';
import { ok, warning, type Finding } from './finding.ts';

/** Smaller savings a day are reported, but need no action. */
const WARNING_SAVED_BYTES = 100_000_000;

export async function checkChunks(database: Pool): Promise<Finding> {
  if (await loadChunksEnabled({ database })) return ok('chunks', 'chunks are enabled');
  const savings = await estimateChunkSavings({ database });
  const found = `chunks are disabled; ${describeSavings(savings)}`;
  if (savings.rowBytes - savings.chunkBytes < WARNING_SAVED_BYTES) return ok('chunks', found);
  return warning('chunks', found, 'run "telltale chunks enable" once every service is upgraded (docs/storage.md)');
}
