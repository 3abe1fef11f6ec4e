import type { ChunkSavings } from '../../../control/system/chunks/chunk-statistics.ts';
import { formatBytes } from '../retention/format-size.ts';

export function formatChunkSavings({ rowBytes, chunkBytes }: ChunkSavings): string {
  if (rowBytes === 0) return 'there are no readings from the last 24 hours to estimate savings from';
  if (chunkBytes > 0.95 * rowBytes) return 'enabling them would save little, because devices send few waveforms';
  return `the readings of the last 24 hours need about ${formatBytes(rowBytes)} as rows, or about ${formatBytes(chunkBytes)} with chunks`;
}
