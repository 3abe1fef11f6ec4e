import { pushoverPolicy } from '../../../contracts/operations/channel-types/pushover.ts';
import type { ConfigurationOf } from '../../../control/notifications/channels/configuration.ts';
import { failed, type Sent } from '../../../platform/sending/sent.ts';
import { describeReply, isSuccess, type HttpReply } from '../../../platform/sending/web/http-reply.ts';
import type { Message } from '../messages/message.ts';
import { fit, lines, textOf } from './message-text.ts';
import { endpoint, FORM_HEADERS, sendInSteps } from './requests.ts';
import { FOR_PEOPLE, type TypeDefinition } from './type-definition.ts';

const PRIORITIES = { emergency: 2, high: 1, normal: 0, quiet: -1 } as const;
const MAX_URL_LENGTH = 512;
/** Pushover's rule after a 5xx. */
const SERVER_ERROR_WAIT_S = 5;

export const pushover: TypeDefinition<'pushover'> = {
  // It needs the end of an alert to cancel emergency retries. Pushover allows two connections.
  traits: () => ({ ...FOR_PEOPLE, needsEnd: true, concurrency: 2 }),
  open: ({ poster }) => ({
    async send({ configuration }, message) {
      const { token, user_key: user, api_url: apiUrl } = configuration;
      const post = (path: string, fields: Readonly<Record<string, string>>) => () =>
        poster.post(
          {
            url: endpoint(apiUrl ?? pushoverPolicy.apiUrl, path),
            headers: FORM_HEADERS,
            body: new URLSearchParams({ token, ...fields }).toString(),
            secrets: [token, user],
          },
          judge,
        );
      const steps = new Map<string, () => Promise<Sent>>();
      for (const { alert, reason } of message.news) {
        // Only real alerts are emergencies. A summary can carry the end of one that was sent on its own.
        if (alert.state === 'active' || alert.status !== 'Actual') continue;
        if (message.purpose === 'summary' && reason === 'missed') continue;
        steps.set(`cancel ${alert.id}`, post(`/1/receipts/cancel_by_tag/${alert.id}.json`, {}));
      }
      steps.set('message', post('/1/messages.json', { user, ...writeFields(configuration, message) }));
      return await sendInSteps(message, steps);
    },
  }),
};

function writeFields(configuration: ConfigurationOf<'pushover'>, message: Message): Record<string, string> {
  const { title, text, stamp, url, urgency } = textOf(message);
  // An emergency rings until it is cancelled by its alert's tag.
  const tag = message.purpose === 'summary' ? undefined : message.news[0]?.alert.id;
  const priority = PRIORITIES[urgency === 'emergency' && tag === undefined ? 'high' : urgency];
  return {
    title: fit(title, 250),
    message: lines(fit(text, 980), stamp),
    priority: String(priority),
    ...(url !== undefined && url.length <= MAX_URL_LENGTH && { url }),
    ...(priority === PRIORITIES.emergency &&
      tag !== undefined && { retry: String(configuration.retry_s), expire: String(configuration.expire_s), tags: tag }),
  };
}

function judge(reply: HttpReply): Sent {
  if (isSuccess(reply) && reply.json['status'] === 1) return { ok: true };
  // Pushover blocks clients that repeat a request after a 4xx.
  const isRejected = reply.status >= 400 && reply.status < 500;
  return failed(describeReply(reply), 'channel', isRejected ? { isFinal: true } : { retryAfterS: SERVER_ERROR_WAIT_S });
}
