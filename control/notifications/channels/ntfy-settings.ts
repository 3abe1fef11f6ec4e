import { errorOutcome, fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import { checkUpgradeFinished } from '../../upgrade-unfinished.ts';
import type { ChannelStores, StoredChannel } from './stored-channel.ts';

const NOT_FOR_ZONES = 'concerns all zones, so it is not for a zone’s channel: turn it off, or use a shared channel';

/** Rejects a webhook whose settings for ntfy cannot work. */
export async function rejectNtfySettings(
  redis: ChannelStores['redis'],
  { configuration, zones }: Pick<StoredChannel, 'configuration' | 'zones'>,
): Promise<Outcome<never> | undefined> {
  if (configuration.kind !== 'webhook') return undefined;
  const field = (['dead_man_switch', 'replies'] as const).find((name) => configuration[name] === true);
  if (field !== undefined && configuration.preset !== 'ntfy')
    return fieldErrorOutcome(field, 'works only with the preset ntfy: turn it off, or choose that preset');
  if (field !== 'dead_man_switch') return undefined;
  if (zones !== null) return fieldErrorOutcome(field, NOT_FOR_ZONES);
  const unfinished = await checkUpgradeFinished(redis, '0.8.0', field);
  return unfinished && errorOutcome(unfinished.code, unfinished.detail);
}
