import type { PoolClient } from 'pg';
import { fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import { checkUpgradeFinished } from '../../upgrade-unfinished.ts';
import type { ChannelStores, StoredChannel } from './stored-channel.ts';

const NOT_FOR_ZONES = 'concerns all zones, so it is not for a zone’s channel: turn it off, or use a shared channel';

/** The first setting that is on and that a notifier of release 0.7.0 would ignore. */
export const findNewSetting = (fields: object): string | undefined =>
  ['dead_man_switch', 'replies', 'call'].find((name) => Reflect.get(fields, name) === true);

/** Rejects a switch, replies or calls where they cannot work. @param channel has no id if it is new */
export async function rejectNewSettings(
  client: PoolClient,
  redis: ChannelStores['redis'],
  { id, configuration, zones }: Pick<StoredChannel, 'configuration' | 'zones'> & { readonly id?: string },
): Promise<Outcome<never> | undefined> {
  const field = findNewSetting(configuration);
  if (field === undefined) return undefined;
  if (configuration.kind === 'webhook' && configuration.preset !== 'ntfy')
    return fieldErrorOutcome(field, 'works only with the preset ntfy: turn it off, or choose that preset');
  if (field === 'dead_man_switch' && zones !== null) return fieldErrorOutcome(field, NOT_FOR_ZONES);
  const error = await checkUpgradeFinished(redis, '0.8.0', `a channel with ${field}`);
  if (error !== undefined) return { ok: false, error };
  if (field !== 'call') return undefined;
  const { rows } = await client.query<{ id: string }>(`SELECT id FROM routes WHERE definition->'channels' ? $1`, [id]);
  if (rows[0] === undefined) return undefined;
  const cause = `is only for escalation steps, but the route ${rows[0].id} notifies this channel first`;
  return fieldErrorOutcome(field, `${cause}: move it to a step there, or add another channel for calls`);
}
