import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import { createAcknowledgeToken } from '../../../control/notifications/routes/acknowledge-by-link.ts';
import { createChannelToken } from '../../../control/notifications/routes/channel-link.ts';
import { formatLinkTarget, type LinkTarget } from '../../../control/notifications/routes/link-target.ts';
import type { StoredRoute } from '../../../control/notifications/routes/stored-route.ts';
import { emailLinksApi } from '../../../contracts/api/endpoints/email-links.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { AlertLink, AlertMessageContent, LinkSubject } from '../messages/alert-content.ts';
import { isFollowUpReason } from '../messages/describe-state.ts';
import type { OutgoingMessage } from '../messages/message.ts';
import { isFullAlert } from '../messages/recipient-alert.ts';
import { sortAlertsByPriority } from '../messages/summary-title.ts';
import type { SendJob } from '../send-job.ts';

interface LinkRecipient {
  readonly route: StoredRoute | undefined;
  readonly channel: StoredChannel;
  /** Undefined for a fixed destination. */
  readonly accountId: string | undefined;
  readonly email: string | null;
}

/** Adds the links that show and acknowledge alerts without a sign-in, where this recipient may have them. */
export function withLinks(
  messageId: string,
  alerts: readonly AlertMessageContent[],
  tracked: SendJob['alerts'],
  recipient: LinkRecipient,
  { keyRing, publicUrl }: { readonly keyRing: KeyRing; readonly publicUrl: string },
): Pick<OutgoingMessage, 'contents' | 'acknowledgeLink'> {
  const linkTo = (content: AlertMessageContent, target: LinkTarget): AlertLink | undefined => {
    const token = createToken(content, formatLinkTarget(target), recipient, keyRing);
    if (token === undefined || recipient.route === undefined) return undefined;
    const pageUrl = `${publicUrl}/alerts/${content.alert.id}#acknowledge=${token}`;
    const postUrl = `${publicUrl}${emailLinksApi.acknowledge.path}`;
    const subject = subjectOf(content, tracked);
    return { token, pageUrl, postUrl, subject, route: recipient.route.id, target: formatLinkTarget(target) };
  };
  const contents = alerts.map((content) => {
    const { group, alert } = content;
    return { ...content, link: linkTo(content, group?.kind === 'outage' ? group : { kind: 'alert', id: alert.id }) };
  });
  const open = contents.filter(({ canAcknowledge }) => canAcknowledge);
  const [first] = sortAlertsByPriority(open);
  // A summary's link must not acknowledge what the recipient gets no link for.
  if (first === undefined || open.some(({ link }) => link === undefined)) return { contents };
  return {
    contents,
    acknowledgeLink: alerts.length > 1 ? linkTo(first, { kind: 'summary', id: messageId }) : first.link,
  };
}

function subjectOf({ group, alert }: AlertMessageContent, tracked: SendJob['alerts']): LinkSubject {
  const { incident = alert.id, subject = null } = tracked[alert.id] ?? {};
  return { id: group?.id ?? incident, about: group?.kind === 'outage' ? null : subject };
}

function createToken(
  { alert, disclaimer, reason }: AlertMessageContent,
  target: string,
  { route, channel, accountId, email }: LinkRecipient,
  keyRing: KeyRing,
): string | undefined {
  // A link is a credential, and a zone admin may control the server of an unreviewed channel.
  if (route?.route.acknowledge_by_link !== true || channel.needs_review) return undefined;
  if (!isFullAlert(alert) || alert.warned_only === true) return undefined;
  if (accountId !== undefined) return createAcknowledgeToken(keyRing, target, route.id, accountId, email);
  // Residents may follow a topic that gets earthquake warnings. Only a request to acknowledge is clearly for staff.
  const isForPublic = disclaimer !== undefined && !isFollowUpReason(reason);
  return isForPublic ? undefined : createChannelToken(keyRing, target, route.id, channel);
}
