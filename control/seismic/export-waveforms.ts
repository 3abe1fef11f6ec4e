import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Pool } from 'pg';
import { successResult } from '../../core/result.ts';
import { ChannelEncoder } from '../../core/seismic-formats/miniseed/channel-encoder.ts';
import { streamMessages } from '../../platform/postgres/readings/stream-messages.ts';
import type { Actor } from '../actor.ts';
import { runThrottled } from '../alerting/backtest/database-budget.ts';
import { changeWithAudit } from '../change-with-audit.ts';
import { budgetOf } from '../fleet/records/select-series.ts';
import type { Outcome } from '../outcome.ts';
import { listChannels, type ChannelFilter, type InventoryStores } from './inventory.ts';
import { checkPeriods, mergeWindows, selectWindows, type ChannelWindows } from './waveform-windows.ts';
import { loadSeriesAs } from '../fleet/readings/series-views.ts';

/** Messages this close to a window are read too: they show how its first and last samples are spaced. */
const CONTEXT_US = 10_000_000;

export interface WaveformExportOptions {
  readonly signal?: AbortSignal | undefined;
  /** Whether to refuse a request beyond the limits of the web service with `payload-too-large`. */
  readonly isLimited?: boolean;
}

/**
 * Audits the export and returns the parts of a miniSEED file, ordered by channel and time, or null if the selection
 * has no samples. Periods include their end. Apart from the first, a part is read only when the caller asks for it.
 */
export async function exportWaveforms(
  stores: InventoryStores,
  actor: Actor,
  filter: ChannelFilter,
  { signal, isLimited = false }: WaveformExportOptions = {},
): Promise<Outcome<AsyncIterable<Uint8Array> | null>> {
  const periods = isLimited ? checkPeriods(filter) : successResult(null);
  if (!periods.ok) return periods;
  const selected = await selectWindows(await listChannels(stores, actor, filter), filter, isLimited);
  if (!selected.ok) return selected;
  const parts = generateRecords(stores.database, selected.value, signal);
  const first = await parts.next();
  if (first.done === true) return successResult(null);
  const after = describeExport(selected.value);
  const event = { action: 'reading.export', subject: 'reading:*', before: null, after } as const;
  return await changeWithAudit(stores.database, actor, 'viewer', () =>
    Promise.resolve(successResult({ result: prepend(first.value, parts), audit: [event] })),
  );
}

/** Whether `exportWaveforms` would return any samples. Not audited, because it reveals none. */
export async function hasWaveforms(stores: InventoryStores, actor: Actor, filter: ChannelFilter): Promise<boolean> {
  const selected = await selectWindows(await listChannels(stores, actor, filter), filter, false);
  return selected.ok && (await generateRecords(stores.database, selected.value, undefined).next()).done !== true;
}

async function* generateRecords(
  database: Pool,
  selected: readonly ChannelWindows[],
  signal: AbortSignal | undefined,
): AsyncGenerator<Uint8Array, void> {
  const budget = budgetOf(database);
  for (const { channel, windows } of selected) {
    const encoder = new ChannelEncoder({ ...channel, nominalRateHz: channel.rateHz, windows });
    const widened = windows.map(({ fromUs, toUs }) => ({ fromUs: fromUs - CONTEXT_US, toUs: toUs + CONTEXT_US }));
    const parts = mergeWindows(widened).map((range) => ({ ...channel, ...range }));
    for (const part of await loadSeriesAs(database, parts, 'stored')) {
      const pages = streamMessages(database, part);
      for (;;) {
        signal?.throwIfAborted();
        const page = await runThrottled(budget, () => pages.next());
        if (page.done === true) break;
        yield* inTurns(encoder.push(page.value));
      }
    }
    yield* inTurns(encoder.end());
  }
}

/** Lets other requests run between the parts, even if the client keeps up. */
async function* inTurns(parts: Iterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for (const part of parts) {
    yield part;
    await nextTurn();
  }
}

async function* prepend(first: Uint8Array, rest: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  yield first;
  yield* rest;
}

function describeExport(selected: readonly ChannelWindows[]) {
  const all = mergeWindows(selected.flatMap(({ windows }) => windows));
  const formatTime = (timeUs = NaN) => (Number.isFinite(timeUs) ? new Date(timeUs / 1000).toISOString() : null);
  return {
    devices: [...new Set(selected.map(({ channel }) => channel.device))],
    metrics: [...new Set(selected.map(({ channel }) => channel.metric))],
    from: formatTime(all[0]?.fromUs),
    to: formatTime(all.at(-1)?.toUs),
    format: 'miniseed',
  };
}
