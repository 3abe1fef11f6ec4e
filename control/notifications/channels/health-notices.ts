/** Which channels carry health notices. The notifier sends by this, and the API reports it. */
import { canCarryHealthNotices } from '../../../contracts/operations/channels.ts';
import { isProgramPreset } from '../../../contracts/operations/siren-channels.ts';
import { fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import type { StoredRoute } from '../routes/stored-route.ts';
import type { ChannelConfiguration } from './configuration.ts';
import type { StoredChannel } from './stored-channel.ts';

type ScopedChannel = Pick<StoredChannel, 'configuration' | 'zones'>;

/** Whether the channel has no destination of its own, so that a notice goes to each admin's address. */
export const isPersonalChannel = (configuration: ChannelConfiguration): boolean =>
  configuration.kind === 'push' || (configuration.kind === 'email' && configuration.to.length === 0);

/** A program that expects only alerts might misread a notice. */
const isReadByProgram = (configuration: ChannelConfiguration): boolean =>
  configuration.kind === 'pagerduty' || (configuration.kind === 'webhook' && isProgramPreset(configuration.preset));

const isForGlobalAdmins = ({ route, reach, disabled }: StoredRoute): boolean =>
  !disabled && reach === null && route.to.roles.join() === 'admin';

/** Why the channel cannot carry notices; undefined if it can. */
function findObstacle({ configuration, zones }: ScopedChannel): string | undefined {
  if (!canCarryHealthNotices(configuration))
    return 'is not for sirens, calls, MQTT or phone apps, where a notice would sound an alarm or be public: use another channel';
  if (zones !== null)
    return 'is not for a zone’s channel, because notices describe all zones: turn it off, or use a shared channel';
  return undefined;
}

/** Whether the channel carries notices while it is enabled. Without `health_notices`, those that reach admins do. */
export function carriesHealthNotices(channel: StoredChannel, routes: readonly StoredRoute[]): boolean {
  const { id, configuration, needs_review: needsReview } = channel;
  if (findObstacle(channel) !== undefined || configuration.health_notices === false) return false;
  // A zone admin may control the server of an unreviewed channel, and must not learn the admins' addresses.
  if (isPersonalChannel(configuration)) return !needsReview;
  if (configuration.health_notices === true) return true;
  const isRoutedToAdmins = routes.some((each) => isForGlobalAdmins(each) && each.route.channels.includes(id));
  return isRoutedToAdmins && !isReadByProgram(configuration);
}

/** Rejects a channel that asks for notices and cannot carry them. */
export function rejectHealthNotices(channel: ScopedChannel): Outcome<never> | undefined {
  const obstacle = channel.configuration.health_notices === true ? findObstacle(channel) : undefined;
  return obstacle === undefined ? undefined : fieldErrorOutcome('health_notices', obstacle);
}
