import { createHash } from 'node:crypto';
import { pushoverChannel } from '../../../contracts/operations/channel-types/pushover.ts';
import type { ChannelConfigurationOf } from '../../../control/notifications/channels/configuration.ts';
import { sendFailure, type Sent } from '../../../platform/sending/sent.ts';
import { describeHttpError, isHttpSuccess, type HttpReply } from '../../../platform/sending/web/http-reply.ts';
import { tagOf, type AlertMessageContent } from '../messages/alert-content.ts';
import type { OutgoingMessage } from '../messages/message.ts';
import { sortAlertsByPriority } from '../messages/summary-title.ts';
import { escapeAndTruncate, toShortMessageText, withTick } from './message-text.ts';
import { joinUrl, FORM_HEADERS, sendInSteps } from './requests.ts';
import { HUMAN_CHANNEL_TRAITS, type ChannelTypeDefinition } from './type-definition.ts';

const PRIORITIES = { emergency: 2, high: 1, normal: 0, quiet: -1 } as const;
const MAX_URL_LENGTH = 512;
const RECEIPT = /^[A-Za-z0-9]{1,64}$/;
/** Pushover requires this delay before retrying after a 5xx. */
const SERVER_ERROR_WAIT_S = 5;

export const pushoverChannelType: ChannelTypeDefinition<'pushover'> = {
  // Needs the end of an alert to cancel emergency retries. Pushover allows two connections.
  traits: () => ({ ...HUMAN_CHANNEL_TRAITS, needsEnd: true, concurrency: 2 }),
  open: ({ poster }) => ({
    async send({ configuration }, message) {
      const { token, user_key: user, api_url: apiUrl } = configuration;
      const post = (path: string, fields: Readonly<Record<string, string>>) => () =>
        poster.post(
          {
            url: joinUrl(apiUrl ?? pushoverChannel.apiUrl, path),
            headers: FORM_HEADERS,
            body: new URLSearchParams({ token, ...fields }).toString(),
            secrets: [token, user],
          },
          (reply) => {
            const { receipt } = reply.json;
            if (typeof receipt === 'string' && RECEIPT.test(receipt)) message.reply?.onReceipt(receipt);
            return classifyResponse(reply);
          },
        );
      const cancel = (tag: string) => post(`/1/receipts/cancel_by_tag/${tag}.json`, {});
      const steps = new Map<string, () => Promise<Sent>>();
      for (const content of message.contents) {
        const { alert, reason } = content;
        // Only actual alerts are sent as emergencies. A summary may contain the end of one that was sent individually.
        if (alert.state === 'active' || alert.status !== 'Actual') continue;
        if (message.purpose === 'summary' && reason === 'missed') continue;
        steps.set(`cancel ${tagOf(content)}`, cancel(tagOf(content)));
      }
      for (const receipt of message.receipts ?? []) steps.set(receipt, post(`/1/receipts/${receipt}/cancel.json`, {}));
      // An emergency rings until it is cancelled by its tag. A follow-up about several alerts has that of the gravest.
      const mayRing = message.purpose !== 'summary' || message.reply !== undefined;
      const [ringing] = mayRing ? sortAlertsByPriority(message.contents) : [];
      const fields = writeFields(configuration, message, ringing && tagOf(ringing));
      steps.set('message', async () => {
        // Each emergency rings by itself. The result is ignored, because two ringing are better than none.
        if ('tags' in fields && ringing !== undefined && !isFirstAttempt(ringing, message))
          await cancel(recipientTag(tagOf(ringing), user))();
        return await post('/1/messages.json', { user, ...fields })();
      });
      return await sendInSteps(message, steps);
    },
  }),
};

/** The first attempt of an alert's first message has nothing to cancel. */
const isFirstAttempt = ({ reason }: AlertMessageContent, { addresses }: OutgoingMessage): boolean =>
  reason === 'raised' && addresses === undefined;

/** Tags belong to the application, so cancelling by the alert's id would also silence its other recipients. */
const recipientTag = (alert: string, user: string): string =>
  createHash('sha256').update(`${alert}|${user}`).digest('hex').slice(0, 16);

function writeFields(
  configuration: ChannelConfigurationOf<'pushover'>,
  message: OutgoingMessage,
  tag: string | undefined,
): Record<string, string> {
  const { title, text, url, urgency } = withTick(toShortMessageText(message));
  const loudest = tag === undefined ? 'high' : 'emergency';
  // Only an emergency has an Acknowledge button.
  const isLoudest = urgency === 'emergency' || (urgency === 'high' && message.reply !== undefined);
  const priority = PRIORITIES[isLoudest ? loudest : urgency];
  return {
    title: escapeAndTruncate(title, 250),
    message: escapeAndTruncate(text, 980),
    priority: String(priority),
    ...(url !== undefined && url.length <= MAX_URL_LENGTH && { url }),
    ...(priority === PRIORITIES.emergency &&
      tag !== undefined && {
        retry: String(configuration.retry_s),
        expire: String(configuration.expire_s),
        tags: `${tag},${recipientTag(tag, configuration.user_key)}`,
      }),
  };
}

function classifyResponse(reply: HttpReply): Sent {
  if (isHttpSuccess(reply) && reply.json['status'] === 1) return { ok: true };
  // Pushover blocks clients that repeat a request after a 4xx.
  const isRejected = reply.status >= 400 && reply.status < 500;
  return sendFailure(
    describeHttpError(reply),
    'channel',
    isRejected ? { isFinal: true } : { retryAfterS: SERVER_ERROR_WAIT_S },
  );
}
