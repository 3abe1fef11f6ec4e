import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import { createAcknowledgeToken } from '../../../control/notifications/routes/acknowledge-by-link.ts';
import { createChannelToken } from '../../../control/notifications/routes/channel-link.ts';
import type { StoredRoute } from '../../../control/notifications/routes/stored-route.ts';
import { emailLinksApi } from '../../../contracts/api/endpoints/email-links.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { AlertMessageContent } from '../messages/alert-content.ts';
import { isFollowUpReason } from '../messages/describe-state.ts';
import { isFullAlert } from '../messages/recipient-alert.ts';

interface LinkRecipient {
  readonly route: StoredRoute | undefined;
  readonly channel: StoredChannel;
  /** Undefined for a fixed destination. */
  readonly accountId: string | undefined;
  readonly email: string | null;
}

/** Adds the link that shows and acknowledges the alert without a sign-in, if this recipient may have one. */
export function withAlertLink(
  content: AlertMessageContent,
  recipient: LinkRecipient,
  { keyRing, publicUrl }: { readonly keyRing: KeyRing; readonly publicUrl: string },
): AlertMessageContent {
  const token = createToken(content, recipient, keyRing);
  if (token === undefined) return content;
  const pageUrl = `${publicUrl}/alerts/${content.alert.id}#acknowledge=${token}`;
  return { ...content, link: { token, pageUrl, postUrl: `${publicUrl}${emailLinksApi.acknowledge.path}` } };
}

function createToken(
  { alert, disclaimer, reason }: AlertMessageContent,
  { route, channel, accountId, email }: LinkRecipient,
  keyRing: KeyRing,
): string | undefined {
  // A link is a credential, and a zone admin may control the server of an unreviewed channel.
  if (route?.route.acknowledge_by_link !== true || channel.needs_review) return undefined;
  if (!isFullAlert(alert) || alert.warned_only === true) return undefined;
  if (accountId !== undefined) return createAcknowledgeToken(keyRing, alert.id, route.id, accountId, email);
  // Residents may follow a topic that gets earthquake warnings. Only a request to acknowledge is clearly for staff.
  const isForPublic = disclaimer !== undefined && !isFollowUpReason(reason);
  return isForPublic ? undefined : createChannelToken(keyRing, alert.id, route.id, channel);
}
