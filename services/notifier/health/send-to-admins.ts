import { randomUUID } from 'node:crypto';
import { emailSealContext } from '../../../control/identity/accounts/stored-account.ts';
import { carriesHealthNotices, isPersonalChannel } from '../../../control/notifications/channels/health-notices.ts';
import { decryptPushSubscription } from '../../../control/notifications/channels/push-subscriptions.ts';
import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { ChannelSender } from '../channels/channel-type.ts';
import { channelTraitsOf } from '../channels/channel-type.ts';
import type { HealthEvent, HealthMessage } from '../channels/health-events.ts';
import type { RoutingDirectory } from '../directory/directory.ts';
import type { DirectoryAccount } from '../directory/parts.ts';
import type { NotifierRegistryCache } from '../directory/registry-cache.ts';
import type { SystemNotice } from '../messages/notice.ts';
import type { Language } from '../messages/texts.ts';

export interface AdminSenderContext {
  readonly directory: RoutingDirectory;
  readonly registry: Pick<NotifierRegistryCache, 'settings'>;
  readonly sender: ChannelSender;
  readonly keyRing: KeyRing;
  readonly publicUrl: string;
}

interface AdminNotice {
  readonly health: HealthEvent;
  /** Returns undefined if there is nothing to send through that channel. */
  readonly build: (language: Language, isMachine: boolean, channel: string) => SystemNotice | undefined;
}

export interface NoticeRecipient {
  /** `account:<id>` or `channel:<id>`. */
  readonly key: string;
  readonly isMachine: boolean;
  /** In order of preference. Never empty. */
  readonly chain: readonly StoredChannel[];
  readonly account?: DirectoryAccount;
}

const hasAddress = ({ email_sealed: email, push }: DirectoryAccount, { configuration }: StoredChannel): boolean =>
  configuration.kind === 'email' ? email !== null : push.length > 0;

/** Each global admin who has an address on a channel that carries notices, and each such channel with its own destination. */
export function findNoticeRecipients({ accounts, channels, routes }: RoutingDirectory): readonly NoticeRecipient[] {
  const allRoutes = [...routes.values()];
  const carriers = [...channels.values()]
    .filter((channel) => !channel.disabled && carriesHealthNotices(channel, allRoutes))
    .sort((a, b) => Number(a.failing_since !== null) - Number(b.failing_since !== null));
  const personal = carriers.filter(({ configuration }) => isPersonalChannel(configuration));
  return [
    ...[...accounts.values()]
      .filter(({ role, zones }) => role === 'admin' && zones === null)
      .map((account) => ({
        key: `account:${account.id}`,
        isMachine: false,
        account,
        chain: personal.filter((channel) => hasAddress(account, channel)),
      }))
      .filter(({ chain }) => chain.length > 0),
    ...carriers
      .filter((channel) => !personal.includes(channel))
      .map((channel) => ({
        key: `channel:${channel.id}`,
        isMachine: channelTraitsOf(channel.configuration).isMachine,
        chain: [channel],
      })),
  ];
}

/**
 * Uses the in-memory directory and bypasses the queue, Redis and PostgreSQL, since any of them may be down.
 *
 * @returns whether at least one send succeeded
 */
export async function sendToAdmins(
  context: AdminSenderContext,
  notice: AdminNotice,
  recipients = findNoticeRecipients(context.directory),
): Promise<boolean> {
  const sendFirst = async ({ chain, account }: NoticeRecipient): Promise<boolean> => {
    for (const channel of chain) if (await send(context, notice, channel, account).catch(() => false)) return true;
    return false;
  };
  return (await Promise.all(recipients.map(sendFirst))).includes(true);
}

async function send(
  { sender, registry, keyRing }: AdminSenderContext,
  { health, build }: AdminNotice,
  channel: StoredChannel,
  account: DirectoryAccount | undefined,
): Promise<boolean> {
  const language = account?.language ?? registry.settings.language;
  const notice = build(language, channelTraitsOf(channel.configuration).isMachine, channel.id);
  if (notice === undefined) return false;
  const message: HealthMessage = {
    id: randomUUID(),
    purpose: 'test',
    dueMs: Date.now(),
    language,
    timeZone: registry.settings.time_zone,
    routeName: null,
    contents: [],
    email: account?.email_sealed ? keyRing.open(account.email_sealed, emailSealContext(account.id)) : null,
    pushTargets: (account?.push ?? []).map((row) => decryptPushSubscription(row, keyRing)),
    notice,
    health,
  };
  return (await sender.send(channel, message)).ok;
}
