import { setTimeout as delay } from 'node:timers/promises';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { waitUntil } from '../../../testbed/load/timing.ts';
import { readDatabaseBytes } from '../unit-cost/stored-bytes.ts';
import { waitForPipelineDrain, type WaveformLoadContext } from './sustained-load.ts';
import { SAMPLES_PER_MESSAGE } from './waveform-messages.ts';
import type { SampleStorageStatistics } from './waveforms-report.ts';

/** Ingest reads the switch once a second. */
const SWITCH_MS = { poll: 1200, deadline: 10_000 };

export async function switchChunks({ platform, stop }: WaveformLoadContext, enabled: boolean): Promise<void> {
  await platform.database.query('UPDATE chunk_storage SET enabled = $1', [enabled]);
  const isSwitched = async () => (await platform.redis.exists(redisKeys.chunksEnabled)) === Number(enabled);
  if (!(await waitUntil(isSwitched, { withinMs: SWITCH_MS.deadline, everyMs: 100, stop }))) {
    throw new Error('the worker does not pass the chunk setting on to ingest');
  }
  await delay(SWITCH_MS.poll, undefined, { signal: stop });
}

/**
 * @param acceptedBefore messages acknowledged before the tables were last emptied
 * @param otherReadings readings that the load did not send
 */
export async function measureStorage(
  parts: WaveformLoadContext,
  acceptedBefore: number,
  otherReadings = 0,
): Promise<SampleStorageStatistics> {
  await waitForPipelineDrain(parts);
  return {
    acknowledged: (parts.load.accepted - acceptedBefore) * SAMPLES_PER_MESSAGE + otherReadings,
    stored: await parts.platform.countStored(),
    bytes: (await readDatabaseBytes(parts.platform.database)).readings,
  };
}
