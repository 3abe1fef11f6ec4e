import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import { sendFailure, type Sent } from '../../../platform/sending/sent.ts';
import type { ChannelSender } from '../channels/channel-type.ts';
import { toShortMessageText } from '../channels/message-text.ts';
import type { AlertLink } from '../messages/alert-content.ts';
import type { OutgoingMessage } from '../messages/message.ts';
import { isFullAlert } from '../messages/recipient-alert.ts';
import { questionKeyOf, type Question, type Questions } from './questions.ts';
import type { FindReplyReader } from './reply-reader.ts';

interface AskContext {
  readonly sender: ChannelSender;
  readonly questions: Questions;
  readonly readerOf: FindReplyReader;
  readonly onAsked: () => void;
}

/** Adds the reply button to the messages of channels with `replies`. Without Redis, a message leaves without it. */
export function withReplyButtons(context: AskContext): ChannelSender {
  const { sender, readerOf } = context;
  return {
    async send(channel, message) {
      const reader = readerOf(channel);
      if (reader === undefined) return await sender.send(channel, message);
      if (message.acknowledgeLink !== undefined) return await ask(context, channel, message, message.acknowledgeLink);
      const refusal = message.purpose === 'test' ? await reader.test?.(channel) : undefined;
      if (refusal !== undefined) return sendFailure(`${refusal}, or turn off replies`, 'recipient', { isFinal: true });
      const replaces = await findEndedAlarm(context, channel, message).catch(() => undefined);
      return await sender.send(channel, { ...message, replaces });
    },
  };
}

async function ask(
  { sender, questions, onAsked }: AskContext,
  channel: StoredChannel,
  message: OutgoingMessage,
  { route, target }: AlertLink,
): Promise<Sent> {
  const subjects = message.contents.flatMap(({ canAcknowledge, link }) => (canAcknowledge && link ? link.subject : []));
  const key = questionKeyOf(channel.id, route, subjects);
  const question = { key, channel: channel.id, route, subjects, target, askedMs: Date.now() };
  const opened = await questions.open(question).catch(() => undefined);
  if (opened === undefined) return await sender.send(channel, message);
  const { code, earlier } = opened;
  // Somebody may just have acknowledged the message before this one.
  const receipts = earlier?.receipts.slice(-1) ?? [];
  const reply = { token: questions.tokenOf(key, code, channel), onReceipt: (id: string) => void receipts.push(id) };
  const sent = await sender.send(channel, { ...message, reply });
  onAsked();
  if (!sent.ok && sent.mayHaveArrived !== true && !sent.addresses?.accepted.length) return sent;
  await questions
    .save({ ...question, message: { ...describeMessage(message), receipts, code } })
    .catch(() => undefined);
  return sent;
}

/** The id of the message whose button this all-clear removes. */
async function findEndedAlarm({ questions }: AskContext, channel: StoredChannel, message: OutgoingMessage) {
  const only = onlyContentOf(message);
  if (only?.link === undefined || only.isAllClear !== true) return undefined;
  return (await questions.find(questionKeyOf(channel.id, only.link.route, [only.link.subject])))?.message?.id;
}

const onlyContentOf = ({ contents }: OutgoingMessage) => (contents.length === 1 ? contents[0] : undefined);

function describeMessage(message: OutgoingMessage): Omit<NonNullable<Question['message']>, 'receipts' | 'code'> {
  const { id, language, timeZone, contents } = message;
  const only = onlyContentOf(message);
  const alert = only?.group?.kind === 'outage' ? undefined : only?.alert;
  return {
    // A summary's list and an earthquake's warning must stay readable.
    id: only !== undefined && only.disclaimer === undefined ? id : undefined,
    title: only?.title ?? toShortMessageText(message).title,
    device: alert && isFullAlert(alert) ? alert.device?.name : undefined,
    instruction: only?.instruction,
    status: contents.some((each) => each.alert.status === 'Actual') ? 'Actual' : (contents[0]?.alert.status ?? 'Test'),
    language,
    timeZone,
  };
}
