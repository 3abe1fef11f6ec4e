import { setTimeout as delay } from 'node:timers/promises';
import type { Pool } from 'pg';
import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { loadChunksEnabled, setChunksEnabled } from '../../../control/system/chunks/chunk-setting.ts';
import {
  BYTES_PER_READING_ROW,
  estimateChunkSavings,
  loadChunkUsage,
} from '../../../control/system/chunks/chunk-statistics.ts';
import { expandStoredChunks } from '../../../control/system/chunks/expand-chunks.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { createBacklogReader } from '../../../platform/redis/stream-backlog.ts';
import { localOperator } from '../../operator.ts';
import { confirmOrThrow } from '../../options/confirm.ts';
import { openProgressBar } from '../../output/progress.ts';
import { printConfirmation, printResult, type OutputOptions } from '../../output/print.ts';
import { requireRedisUrl } from '../../stores/find-stores.ts';
import { withRedis, withCommandStores } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { formatBytes } from '../retention/format-size.ts';
import { formatChunkSavings } from './describe-savings.ts';

const POLL_MS = 100;
/** Ingest polls the switch once a second, and may still be verifying a message. */
const INGEST_DELAY_MS = 2000;
const DRAIN_TIMEOUT_MS = 60_000;

export async function showChunkStatus(options: OutputOptions): Promise<void> {
  await withCommandStores(async (stores) => {
    const enabled = await loadChunksEnabled(stores);
    const { bytes, readings } = await loadChunkUsage(stores);
    const savings = enabled ? undefined : await estimateChunkSavings(stores);
    const estimate = savings && { as_rows: savings.rowBytes, with_chunks: savings.chunkBytes };
    printResult(options, { enabled, bytes, estimated_readings: readings, last_day_bytes: estimate ?? null }, [
      `chunks are ${enabled ? 'enabled' : 'disabled'}`,
      readings === 0 ? 'no chunks are stored' : `they hold about ${readings} readings in ${formatBytes(bytes)}`,
      ...(savings === undefined ? [] : [formatChunkSavings(savings)]),
    ]);
  });
}

export async function enableChunks(options: OutputOptions): Promise<void> {
  await withCommandStores(async ({ database }) => {
    const { changed } = unwrapOutcome(await setChunksEnabled({ database }, localOperator(), true));
    const done = changed ? 'chunks are enabled: new waveforms are stored as chunks' : 'chunks are already enabled';
    printConfirmation(options, { enabled: true, changed }, done);
  });
}

export async function disableChunks(options: OutputOptions): Promise<void> {
  await withDatabaseAndRedis(async (database, redis) => {
    const { changed } = unwrapOutcome(await setChunksEnabled({ database }, localOperator(), false));
    await waitUntilDrained(redis);
    const done = 'chunks are disabled. Stored chunks stay readable; "telltale chunks expand" converts them to rows';
    printConfirmation(options, { enabled: false, changed }, done);
  });
}

export async function expandChunksToRows(options: OutputOptions & { readonly yes: boolean }): Promise<void> {
  await withDatabaseAndRedis(async (database, redis) => {
    if (await loadChunksEnabled({ database })) {
      throw new CommandFailure('chunks are still being written: run "telltale chunks disable" first');
    }
    await waitUntilDrained(redis);
    const usage = await loadChunkUsage({ database });
    if (usage.readings > 0 && !options.yes) {
      const size = formatBytes(usage.readings * BYTES_PER_READING_ROW);
      await confirmOrThrow(
        `convert ${formatBytes(usage.bytes)} of chunks to about ${size} of rows?`,
        'nothing is converted',
      );
    }
    let readings = 0;
    {
      using progress = openProgressBar('readings', usage.readings);
      for await (const expanded of expandStoredChunks({ database })) {
        readings += expanded;
        await progress.advance(Math.min(readings, usage.readings));
      }
    }
    if (await loadChunksEnabled({ database })) {
      throw new CommandFailure(
        'chunks were enabled during the conversion, so new ones remain: disable them and run this command again',
      );
    }
    printConfirmation(options, { readings }, `readings converted to rows: ${readings}`);
  });
}

async function withDatabaseAndRedis(use: (database: Pool, redis: Redis) => Promise<void>): Promise<void> {
  await withCommandStores(
    async ({ database }) => await withRedis(await requireRedisUrl(), (redis) => use(database, redis)),
  );
}

/** Waits until ingest has stopped writing chunks, and the workers have stored everything that it wrote before. */
async function waitUntilDrained(redis: Redis): Promise<void> {
  const deadlineMs = performance.now() + DRAIN_TIMEOUT_MS;
  const readBacklog = createBacklogReader(redis);
  const shards = Array.from({ length: Number(await redis.get(redisKeys.shardCount)) }, (_, shard) => shard);
  let lastOnMs = performance.now();
  while (performance.now() < deadlineMs) {
    if ((await redis.exists(redisKeys.chunksEnabled)) === 1) lastOnMs = performance.now();
    const rowsOnlyForMs = performance.now() - lastOnMs - INGEST_DELAY_MS;
    const backlogs = await Promise.all(
      shards.map((shard) => readBacklog(redisKeys.readings(shard), consumerGroups.persist)),
    );
    if (rowsOnlyForMs > 0 && backlogs.every((backlog) => (backlog?.ageS ?? 0) * 1000 < rowsOnlyForMs)) return;
    await delay(POLL_MS);
  }
  throw new CommandFailure(
    'chunks are disabled, but the log may still hold some. Check that the workers are running and reach the database ("telltale doctor"), then run this command again',
  );
}
