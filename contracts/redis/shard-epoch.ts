/**
 * A shard's epoch, stored as `<created>:<reject at or before>` in Unix milliseconds. A log that replaces a lost one
 * rejects envelopes created before it, because the replay windows were lost too. An installation's first log has
 * nothing to replay, so its cut-off is 0.
 */
export interface ShardEpoch {
  readonly createdMs: number;
  readonly rejectAtOrBeforeMs: number;
}

/**
 * How far a device's clock may be ahead. Envelopes dated up to this far in the future could be replayed into a new log.
 */
export const MAX_CLOCK_AHEAD_MS = 30_000;

export function serialiseShardEpoch(epoch: ShardEpoch): string {
  return `${epoch.createdMs}:${epoch.rejectAtOrBeforeMs}`;
}

export function parseShardEpoch(text: string): ShardEpoch {
  const [createdMs = 0, rejectAtOrBeforeMs = 0] = text.split(':').map(Number);
  return { createdMs, rejectAtOrBeforeMs };
}
