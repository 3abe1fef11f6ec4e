import { fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import type { StoredChannel } from './stored-channel.ts';

/** Rejects the settings that only ntfy has on any other webhook. */
export function rejectNtfySettings(
  channel: Pick<StoredChannel, 'configuration' | 'zones'>,
): Outcome<never> | undefined {
  const { configuration, zones } = channel;
  if (configuration.kind !== 'webhook') return undefined;
  const field = (['dead_man_switch', 'replies'] as const).find((name) => configuration[name] === true);
  if (field !== undefined && configuration.preset !== 'ntfy')
    return fieldErrorOutcome(field, 'works only with the preset ntfy: turn it off, or choose that preset');
  if (configuration.dead_man_switch !== true || zones === null) return undefined;
  const detail =
    'is not for a zone’s channel, because it concerns the whole installation: turn it off, or use a shared channel';
  return fieldErrorOutcome('dead_man_switch', detail);
}
