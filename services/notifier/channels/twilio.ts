import { setTimeout as delay } from 'node:timers/promises';
import { twilioChannel } from '../../../contracts/operations/channel-types/twilio.ts';
import { basicAuthHeader } from '../../../platform/sending/basic-auth.ts';
import { sendFailure, type Sent } from '../../../platform/sending/sent.ts';
import { describeHttpError, classifyHttpReply, type HttpReply } from '../../../platform/sending/web/http-reply.ts';
import type { OutgoingMessage } from '../messages/message.ts';
import { joinUrl, FORM_HEADERS, sendToEachRecipient } from './requests.ts';
import { renderSms, shortWarningOf } from './sms-text.ts';
import { renderTwiml } from './twilio-speech.ts';
import { TwilioStatusTracker } from './twilio-status.ts';
import { HUMAN_CHANNEL_TRAITS, type ChannelRate, type ChannelTypeDefinition } from './type-definition.ts';

/** By default Twilio would still send a queued warning ten hours later. */
const VALIDITY_S = 600;
/** Twilio needs a few seconds to send even from an empty queue. */
const MIN_VALIDITY_S = 6;
/** How long a test waits for the carriers' receipts. Short, because alerts may be queued behind it. */
const TEST_WAIT_S = 4;
/** Invalid number, region not enabled, unverified on a trial account, opted out, unreachable, not a mobile number. */
const RECIPIENT_ERRORS = new Set<unknown>([21_211, 21_408, 21_608, 21_610, 21_612, 21_614]);
/** For calls: invalid number, not reachable, region not enabled, blocked, invalid again, unverified on a trial account. */
const CALLEE_ERRORS = new Set<unknown>([13_224, 21_214, 21_215, 21_216, 21_217, 21_219]);

/** The usual length of an SMS that is not a short warning. */
const LONG_SEGMENTS = 3;

/**
 * A long number sends one segment a second, and each recipient costs one SMS. The limit counts segments per recipient.
 * Its burst of at least 10 leaves a reserve for warnings, and is sent well within the validity.
 */
function rateOf(recipients: number): ChannelRate {
  const count = Math.max(10, Math.floor(60 / recipients));
  return { count, seconds: count * recipients, isBucket: true, requestsUnlessWarning: LONG_SEGMENTS };
}

/** A warning is dropped once it is out of date. */
function validityS(message: OutgoingMessage): number {
  const leftS = Math.ceil(((shortWarningOf(message)?.endsMs ?? 0) - Date.now()) / 1000);
  return leftS > 0 ? Math.min(VALIDITY_S, Math.max(MIN_VALIDITY_S, leftS)) : VALIDITY_S;
}

const smsFields = (from: string, message: OutgoingMessage) => ({
  [/^MG[0-9a-f]{32}$/i.test(from) ? 'MessagingServiceSid' : 'From']: from,
  Body: renderSms(message),
  ValidityPeriod: String(validityS(message)),
});

export const twilioChannelType: ChannelTypeDefinition<'twilio'> = {
  traits: ({ to, call }) => ({
    ...HUMAN_CHANNEL_TRAITS,
    concurrency: 2,
    ...(call === true ? { isCall: true } : { rate: rateOf(to.length) }),
  }),
  open({ poster, limitCall }) {
    /** By channel id: its last message that Twilio queued. */
    const lastSent = new Map<string, { readonly version: number; readonly statuses: TwilioStatusTracker }>();
    return {
      async send({ id, version, configuration }, message) {
        const { account_sid: sid, token, from, to, call = false, api_url: apiUrl } = configuration;
        const isTest = message.purpose === 'test';
        // An operator can resend an escalation whose alert has ended.
        if (call && !isTest && message.purpose !== 'escalation')
          return sendFailure('a call is only for the escalation of an active alert', 'recipient', { isFinal: true });
        const fields = call ? { From: from, Twiml: renderTwiml(message) } : smsFields(from, message);
        const base = joinUrl(
          apiUrl ?? twilioChannel.apiUrl,
          `/2010-04-01/Accounts/${sid}/${call ? 'Calls' : 'Messages'}`,
        );
        const request = {
          url: `${base}.json`,
          headers: { ...FORM_HEADERS, authorization: basicAuthHeader(sid, token) },
          secrets: [token, ...to.map((number) => number.slice(1))],
        };
        const statuses = new TwilioStatusTracker(to, call);
        const post = (To: string) =>
          poster.post({ ...request, body: new URLSearchParams({ To, ...fields }).toString() }, (reply) => {
            const { sid: created } = reply.json;
            if (typeof created === 'string' && /^\w+$/.test(created))
              statuses.follow(To, () => poster.get({ ...request, url: `${base}/${created}.json` }));
            return classifyResponse(reply, to.length);
          });
        const sent = await sendToEachRecipient(message, to, (To) => (call ? limitCall(To, () => post(To)) : post(To)));
        const result = sent.ok && isTest ? await awaitStatuses(statuses) : sent;
        if (statuses.isPending) lastSent.set(id, { version, statuses });
        else if (result.ok) lastSent.delete(id);
        // A test must not ring minutes after its failure was shown.
        return call && isTest && !result.ok ? { ...result, isFinal: true } : result;
      },
      async check({ id, version }) {
        const last = lastSent.get(id);
        if (last?.version !== version || !last.statuses.isPending) return undefined;
        const result = await last.statuses.refresh();
        return !result.ok && result.concerns === 'channel' && lastSent.get(id) === last ? result : undefined;
      },
    };
  },
};

async function awaitStatuses(statuses: TwilioStatusTracker): Promise<Sent> {
  for (let waitedS = 0; ; waitedS += 1) {
    const result = await statuses.refresh();
    if (!result.ok || !statuses.isPending || waitedS === TEST_WAIT_S) return result;
    await delay(1000);
  }
}

/** If the channel's only recipient fails, the whole channel is failing. */
const classifyResponse = (reply: HttpReply, recipients: number): Sent =>
  RECIPIENT_ERRORS.has(reply.json['code']) || CALLEE_ERRORS.has(reply.json['code'])
    ? sendFailure(describeHttpError(reply), recipients === 1 ? 'channel' : 'recipient', { isFinal: true })
    : classifyHttpReply(reply);
