import type { ChunkSavings } from '../../../control/system/chunks/chunk-statistics.ts';
import { formatBytes } from '../retention/format-size.ts';

export function describeSavings({ rowBytes, chunkBytes }: ChunkSavings): string {
  if (rowBytes === 0) return 'there are no readings from the last 24 hours to estimate savings from';
  if (chunkBytes > 0.95 * rowBytes) return 'enabling them would save little, because devices send few waveforms';
  return `the readings of the last 24 hours take about ${formatBytes(rowBytes)} as rows, and would take about ${formatBytes(chunkBytes)} with chunks`;
}
