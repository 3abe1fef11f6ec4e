import type { Pool } from 'pg';
import type { SeismicChannel } from '../../core/seismic-formats/channel.ts';
import { streamMessages } from '../../platform/postgres/readings/stream-messages.ts';
import { runThrottled } from '../alerting/backtest/database-budget.ts';
import { budgetOf } from '../fleet/records/select-series.ts';
import type { ChannelFilter } from './inventory.ts';
import { windowsOfEpoch } from './waveform-windows.ts';
import { loadSeriesAs } from '../fleet/readings/series-views.ts';

/** Keeps the channel epochs that have stored samples in the filter's periods. Takes a statement for each period. */
export async function keepRecordedChannels(
  database: Pool,
  channels: readonly SeismicChannel[],
  filter: ChannelFilter,
): Promise<SeismicChannel[]> {
  const recorded: SeismicChannel[] = [];
  for (const channel of channels) if (await hasSamples(database, channel, filter)) recorded.push(channel);
  return recorded;
}

async function hasSamples(database: Pool, channel: SeismicChannel, filter: ChannelFilter): Promise<boolean> {
  const parts = windowsOfEpoch(channel, filter).map((window) => ({ ...channel, ...window }));
  for (const part of await loadSeriesAs(database, parts, 'stored')) {
    const pages = streamMessages(database, part, 1);
    for (;;) {
      const page = await runThrottled(budgetOf(database), () => pages.next());
      if (page.done === true) break;
      if (page.value.length > 0) return true;
    }
  }
  return false;
}
