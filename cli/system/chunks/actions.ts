import { setTimeout as delay } from 'node:timers/promises';
import type { Pool } from 'pg';
import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { loadArchiveUsage } from '../../../control/system/archive/restore-period.ts';
import {
  loadChunksEnabled,
  loadMinuteDroppingEnabled,
  loadPackingEnabled,
  setChunksEnabled,
} from '../../../control/system/chunks/chunk-setting.ts';
import {
  BYTES_PER_READING_ROW,
  estimateChunkSavings,
  loadChunkUsage,
  loadPackedUsage,
} from '../../../control/system/chunks/chunk-statistics.ts';
import { expandMinutes, expandPackedDays, expandStoredChunks } from '../../../control/system/chunks/expand-chunks.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { createBacklogReader } from '../../../platform/redis/stream-backlog.ts';
import { localOperator } from '../../operator.ts';
import { confirmOrThrow } from '../../options/confirm.ts';
import { openProgressBar } from '../../output/progress.ts';
import { printConfirmation, printResult, type OutputOptions } from '../../output/print.ts';
import { withCommandStores, withDatabaseAndRequiredRedis } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { formatBytes } from '../retention/format-size.ts';
import { formatChunkSavings } from './describe-savings.ts';

const POLL_MS = 100;
/** Ingest polls the switch once a second, and may still be verifying a message. */
const INGEST_DELAY_MS = 2000;
const DRAIN_TIMEOUT_MS = 60_000;

export interface ChunkOptions extends OutputOptions {
  /** The command is about packed days. */
  readonly days: boolean;
  /** The command is about their minute rollups. */
  readonly minutes: boolean;
}

export async function showChunkStatus(options: OutputOptions): Promise<void> {
  await withCommandStores(async (stores) => {
    const enabled = await loadChunksEnabled(stores);
    const { bytes, readings } = await loadChunkUsage(stores);
    const savings = enabled ? undefined : await estimateChunkSavings(stores);
    const estimate = savings && { as_rows: savings.rowBytes, with_chunks: savings.chunkBytes };
    const drops = await loadMinuteDroppingEnabled(stores);
    const days = {
      enabled: await loadPackingEnabled(stores),
      ...(await loadPackedUsage(stores)),
      drops_minutes: drops,
    };
    printResult(options, { enabled, bytes, estimated_readings: readings, last_day_bytes: estimate ?? null, days }, [
      `chunks are ${enabled ? 'enabled' : 'disabled'}`,
      readings === 0 ? 'no chunks are stored' : `they hold about ${readings} readings in ${formatBytes(bytes)}`,
      ...(savings === undefined ? [] : [formatChunkSavings(savings)]),
      `packing of closed days is ${days.enabled ? 'enabled' : 'disabled'}`,
      ...(days.readings === 0 ? [] : [`packed days hold ${days.readings} readings in ${formatBytes(days.bytes)}`]),
      `dropping of their minute rollups is ${drops ? 'enabled' : 'disabled'}`,
    ]);
  });
}

export async function enableChunks(options: ChunkOptions): Promise<void> {
  await withCommandStores(async ({ database }) => {
    const { changed } = unwrapOutcome(await setChunksEnabled({ database }, localOperator(), true));
    if (options.days || options.minutes) return await switchPacking(options, database, true);
    const done = changed ? 'chunks are enabled: new waveforms are stored as chunks' : 'chunks are already enabled';
    const hint = (await loadPackingEnabled({ database })) ? '' : '. Packing is still off: add --days or --minutes';
    printConfirmation(options, { enabled: true, changed }, done + hint);
  });
}

export async function disableChunks(options: ChunkOptions): Promise<void> {
  await withDatabaseAndRequiredRedis(async ({ database, redis }) => {
    if (options.days || options.minutes) return await switchPacking(options, database, false);
    unwrapOutcome(await setChunksEnabled({ database }, localOperator(), false, 'pack_days'));
    const { changed } = unwrapOutcome(await setChunksEnabled({ database }, localOperator(), false));
    await waitUntilDrained(redis);
    const done =
      'chunks are disabled, and so is packing. What is stored stays readable; "telltale chunks expand" converts it to rows';
    printConfirmation(options, { enabled: false, changed }, done);
  });
}

async function switchPacking(options: ChunkOptions, database: Pool, enabled: boolean): Promise<void> {
  const set = async (column: 'pack_days' | 'drop_minutes') =>
    unwrapOutcome(await setChunksEnabled({ database }, localOperator(), enabled, column)).changed;
  let changed = (enabled || options.days) && (await set('pack_days'));
  if (options.minutes) changed = (await set('drop_minutes')) || changed;
  const [what, undo] = options.minutes
    ? ['dropping of minute rollups', '"telltale chunks expand --minutes" restores them']
    : ['packing', 'Packed days stay readable; "telltale chunks expand --days" converts them to rows'];
  const done = enabled ? `${what} is enabled. It starts within two minutes` : `${what} is disabled. ${undo}`;
  printConfirmation(options, { enabled, changed }, done);
}

export async function expandChunksToRows(options: ChunkOptions & { readonly yes: boolean }): Promise<void> {
  await withDatabaseAndRequiredRedis(async ({ database, redis }) => {
    if (options.minutes && !options.days) {
      if (await loadMinuteDroppingEnabled({ database }))
        throw new CommandFailure('minute rollups are still dropped: run "telltale chunks disable --minutes" first');
      await expandMinutes({ database });
      return printConfirmation(options, { readings: 0 }, 'minute rollups are restored');
    }
    const isEnabled = options.days ? loadPackingEnabled : loadChunksEnabled;
    if (await isEnabled({ database })) {
      const command = `telltale chunks disable${options.days ? ' --days' : ''}`;
      throw new CommandFailure(`${options.days ? 'packing is' : 'chunks are'} still enabled: run "${command}" first`);
    }
    if (!options.days && (await loadArchiveUsage({ database })).days > 0)
      throw new CommandFailure('some chunks are archived: run "telltale archive restore" first');
    if (!options.days) await waitUntilDrained(redis);
    const packed = await loadPackedUsage({ database });
    const chunks = options.days ? { bytes: 0, readings: 0 } : await loadChunkUsage({ database });
    const usage = { bytes: packed.bytes + chunks.bytes, readings: packed.readings + chunks.readings };
    if (usage.readings > 0 && !options.yes) {
      const size = formatBytes(usage.readings * BYTES_PER_READING_ROW);
      await confirmOrThrow(
        `convert ${formatBytes(usage.bytes)} of ${options.days ? 'packed days' : 'chunks'} to about ${size} of rows?`,
        'nothing is converted',
      );
    }
    let readings = 0;
    {
      using progress = openProgressBar('readings', usage.readings);
      for (const expand of options.days ? [expandPackedDays] : [expandPackedDays, expandStoredChunks]) {
        for await (const expanded of expand({ database })) {
          readings += expanded;
          await progress.advance(Math.min(readings, usage.readings));
        }
      }
    }
    if (await isEnabled({ database })) {
      throw new CommandFailure(
        'chunks were enabled during the conversion, so new ones remain: disable them and run this command again',
      );
    }
    printConfirmation(options, { readings }, `readings converted to rows: ${readings}`);
  });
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
    const backlogs = await readBacklog(
      shards.map((shard) => ({ key: redisKeys.readings(shard), group: consumerGroups.persist })),
    );
    if (rowsOnlyForMs > 0 && backlogs.every((backlog) => (backlog?.ageS ?? 0) * 1000 < rowsOnlyForMs)) return;
    await delay(POLL_MS);
  }
  throw new CommandFailure(
    'chunks are disabled, but the log may still hold some. Check that the workers are running and reach the database ("telltale doctor"), then run this command again',
  );
}
