import { randomUUID } from 'node:crypto';
import { emailSealContext } from '../../../control/identity/accounts/stored-account.ts';
import { decryptPushTarget } from '../../../control/notifications/channels/push-subscriptions.ts';
import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import type { Finding } from '../../../core/health/finding.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { channelTraitsOf, type ChannelSender } from '../channels/channel-type.ts';
import type { NotifierDirectory } from '../directory/directory.ts';
import type { AccountEntry } from '../directory/parts.ts';
import { writeHealthNotice } from './notice-text.ts';

export interface AdminSenderContext {
  readonly directory: NotifierDirectory;
  readonly sender: ChannelSender;
  readonly keyRing: KeyRing;
  readonly publicUrl: string;
}

/**
 * Sends a health notice to each global admin and to the chats of admin routes. Uses the in-memory directory and
 * bypasses the queue, Redis and PostgreSQL, since any of them may be down. Machine channels are excluded: a notice must
 * not trigger a siren.
 *
 * @param problems empty for a recovery
 * @returns whether at least one send succeeded
 */
export async function sendToAdmins(context: AdminSenderContext, problems: readonly Finding[]): Promise<boolean> {
  const { accounts, channels, routes } = context.directory;
  const shared = [...channels.values()]
    .filter(
      ({ disabled, zones, configuration }) => !disabled && zones === null && !channelTraitsOf(configuration).isMachine,
    )
    .sort((a, b) => Number(a.failing_since !== null) - Number(b.failing_since !== null));
  const personal = shared.filter(
    ({ configuration, needs_review }) => !channelTraitsOf(configuration).hasRecipients && !needs_review,
  );
  const forAdmins = new Set(
    [...routes.values()]
      .filter(({ route: { to }, reach, disabled }) => !disabled && reach === null && to.roles.join() === 'admin')
      .flatMap(({ route }) => route.channels),
  );
  const sendFirst = async (chain: readonly StoredChannel[], account?: AccountEntry): Promise<boolean> => {
    for (const channel of chain) if (await send(context, problems, channel, account).catch(() => false)) return true;
    return false;
  };
  const sent = await Promise.all([
    ...[...accounts.values()]
      .filter(({ role, zones }) => role === 'admin' && zones === null)
      .map((admin) => sendFirst(personal, admin)),
    ...shared
      .filter(({ id, configuration }) => forAdmins.has(id) && channelTraitsOf(configuration).hasRecipients)
      .map((chat) => sendFirst([chat])),
  ]);
  return sent.includes(true);
}

async function send(
  { sender, keyRing, publicUrl }: AdminSenderContext,
  problems: readonly Finding[],
  channel: StoredChannel,
  account: AccountEntry | undefined,
): Promise<boolean> {
  const language = account?.language ?? 'en';
  const sent = await sender.send(channel, {
    ...{
      id: randomUUID(),
      purpose: 'test',
      dueMs: Date.now(),
      language,
      timeZone: 'UTC',
      routeName: null,
      contents: [],
    },
    email: account?.email_sealed ? keyRing.open(account.email_sealed, emailSealContext(account.id)) : null,
    pushTargets: (account?.push ?? []).map((row) => decryptPushTarget(row, keyRing)),
    notice: writeHealthNotice(problems, language, publicUrl),
  });
  return sent.ok;
}
