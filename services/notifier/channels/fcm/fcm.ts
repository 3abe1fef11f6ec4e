import { isOngoing, TOLD_LEVEL, type PlaceWarning } from '../../../../core/place-warning/decide.ts';
import { earthquakeOfTransition } from '../../../../core/place-warning/earthquake.ts';
import { isForResidents } from '../../../../core/residents/audience.ts';
import { RESIDENT_LANGUAGES, type ResidentLanguage } from '../../../../core/residents/wording.ts';
import { sendFailure, type Sent } from '../../../../platform/sending/sent.ts';
import type { AppEarthquake, AppMessage } from '../../messages/earthquake/details.ts';
import type { OutgoingMessage } from '../../messages/message.ts';
import {
  MACHINE_CHANNEL_TRAITS,
  type ChannelOf,
  type ChannelTypeDefinition,
  type SenderContext,
} from '../type-definition.ts';
import type { AlertAllowance } from './alert-allowance.ts';
import { alertTestMessage } from './alert-message.ts';
import { FcmAlertSender } from './alert-sender.ts';
import { FcmApi } from './fcm-api.ts';
import { earthquakeMessage, isCancellation, testMessage } from './fcm-message.ts';
import { sendRequests } from './send-requests.ts';
import { arrivalField, toTopicField, VERSION_FIELD, type TopicFields, type TopicLedger } from './topic-ledger.ts';
import { isHeld, remainingRequests, requestsField } from './topic-limits.ts';
import { batchTopics, EarthquakeTopics, type TopicBatch } from './topic-plan.ts';

/** After an alert has ended, cells that were still shaking are closed in rounds this far apart. */
const CLOSING_ROUND_MS = 20_000;

export interface FcmContext extends SenderContext {
  readonly topicLedger: TopicLedger;
  readonly alertAllowance: AlertAllowance;
}

export const fcmChannelType: ChannelTypeDefinition<'fcm', FcmContext> = {
  // A machine gets every significant version, and any of them can reach more topics.
  traits: () => MACHINE_CHANNEL_TRAITS,
  open({ poster, topicLedger, alertAllowance }) {
    const apis = new Map<string, { readonly settings: string; readonly api: FcmApi }>();
    const apiOf = ({ id, configuration: { service_account: account, api_url: url } }: ChannelOf<'fcm'>): FcmApi => {
      const [known, settings] = [apis.get(id), JSON.stringify([account, url])];
      const api = known?.settings === settings ? known.api : new FcmApi(account, url, poster);
      apis.set(id, { settings, api });
      return api;
    };
    const rounds = new Set<NodeJS.Timeout>();
    const alerts = new FcmAlertSender(alertAllowance);

    async function publish(
      channel: ChannelOf<'fcm'>,
      message: OutgoingMessage,
      earthquake: AppEarthquake,
      isRound = false,
    ): Promise<Sent> {
      const { id, configuration: settings } = channel;
      const { view } = earthquake;
      const stored = await topicLedger.read(id, view.alert_id);
      if (stored === undefined && hasEnded(view))
        return sendFailure('Redis does not answer, so the warned topics are unknown', 'recipient');
      const ledger = stored ?? new Map<string, number>();
      // Detection can raise a lost alert again, whose last known version must then close nothing.
      if (isRound && ledger.get(VERSION_FIELD) !== view.version) return { ok: true };
      const { requests, waiting, owesClosings } = plan(earthquake, ledger, channel);
      const { result, fanouts, holds } = await sendRequests(
        message.id,
        { requests, waiting },
        ({ language, batch }) =>
          apiOf(channel).send(() =>
            earthquakeMessage(settings, earthquake, { language, timeZone: message.timeZone }, batch),
          ),
        async ({ batch }, sent) => {
          const fields = fieldsAfter(batch, sent, ledger);
          if (fields.size > 0) await topicLedger.write(id, view.alert_id, fields);
        },
      );
      const fields = new Map(holds);
      if (fanouts > 0) fields.set(requestsField(view.version, Date.now()), fanouts);
      if (settings.graded_loudness) fields.set(VERSION_FIELD, view.version);
      if (fields.size > 0) await topicLedger.write(id, view.alert_id, fields);
      // A failed delivery is retried, and then starts the rounds.
      if (isRound ? owesClosings || waiting + holds.size > 0 : owesClosings && result.ok) {
        const round = setTimeout(() => {
          rounds.delete(round);
          void publish(channel, message, earthquake, true);
        }, CLOSING_ROUND_MS);
        rounds.add(round);
      }
      return result;
    }

    return {
      // Also keeps a token ready for the first warning.
      check: async (channel) => await apiOf(channel).check(),
      async send(channel, message: AppMessage) {
        if (message.purpose === 'test' || message.notice !== undefined)
          return await sendTest(apiOf(channel), channel, message);
        const { configuration: settings } = channel;
        const { alert_topic: topic } = settings;
        const { earthquake, language } = message;
        const [content] = message.contents;
        if (earthquake === undefined && content !== undefined && typeof topic === 'string') {
          // A push for an acknowledgement or a lower severity would bring back a dismissed notification.
          if (content.reason === 'updated' && content.alert.state === 'active') return { ok: true };
          return await alerts.send(apiOf(channel), channel.id, { settings, topic, content, language });
        }
        // A failure lets the route fall back to its next channel.
        if (earthquake === undefined || !isForApps(earthquake.view, channel))
          return sendFailure('phone apps get only real earthquakes and public drills', 'recipient', { isFinal: true });
        return await publish(channel, message, earthquake);
      },
      close() {
        for (const round of rounds) clearTimeout(round);
        alerts.close();
      },
    };
  },
};

async function sendTest(api: FcmApi, { configuration }: ChannelOf<'fcm'>, message: OutgoingMessage): Promise<Sent> {
  const { alert_topic: topic } = configuration;
  const { sent } = await api.send(() => testMessage(configuration, message));
  if (!sent.ok || message.purpose !== 'test' || typeof topic !== 'string') return sent;
  return (await api.send(() => alertTestMessage(configuration, topic, message.language))).sent;
}

const hasEnded = ({ kind }: AppEarthquake['view']): boolean => kind === 'cleared' || kind === 'cancelled';

function isForApps(view: AppEarthquake['view'], { configuration }: ChannelOf<'fcm'>): boolean {
  const hasEstimate = (view.evidence.shaking ?? view.evidence.origin) !== undefined;
  return isForResidents('on', view) && (hasEstimate || view.kind === 'cancelled' || configuration.graded_loudness);
}

function plan({ view, zones, isUnwatched }: AppEarthquake, ledger: TopicFields, { configuration }: ChannelOf<'fcm'>) {
  const { graded_loudness: isGraded, language: only } = configuration;
  const earthquake = { ...earthquakeOfTransition(view), ...(isUnwatched === true && { end: 'unwatched' as const }) };
  const topics = new EarthquakeTopics(earthquake, zones, ledger);
  // Closings wait for the end of the alert, so that they never hold up its warnings.
  const sendsClosings = isGraded && hasEnded(view);
  const isDue = (warning: PlaceWarning, language: ResidentLanguage): boolean =>
    isOngoing(warning)
      ? (only ?? language) === language && (isGraded || warning.level !== undefined)
      : sendsClosings || isCancellation(view, warning);
  const nowMs = Date.now();
  let [owesClosings, waiting] = [false, 0];
  const planned = RESIDENT_LANGUAGES.flatMap((language) => {
    const all = topics.decide(language, nowMs);
    owesClosings ||= sendsClosings && all.some(({ warning }) => isOngoing(warning));
    const due = all.filter(({ warning }) => warning.announce !== undefined && isDue(warning, language));
    const ready = due.filter(({ topic }) => !isHeld(ledger, topic, nowMs));
    waiting += due.length - ready.length;
    return batchTopics(ready).map((batch, rank) => ({ language, batch, rank }));
  });
  let budget = remainingRequests(ledger, view.version, nowMs);
  const requests = planned
    .sort((a, b) => a.rank - b.rank)
    .filter(({ batch }) => {
      // The end of a warning never waits for the budget.
      if (!isOngoing(batch[0].warning) || budget-- > 0) return true;
      waiting += batch.length;
      return false;
    });
  return { requests, waiting, owesClosings };
}

/** A warning that got no response may have arrived, so it is both repeated and ended. */
function fieldsAfter(batch: TopicBatch, sent: Sent, ledger: TopicFields): TopicFields {
  const [{ arrivalMs }] = batch;
  const fields = new Map<string, number>();
  for (const { topic, warning } of sent.ok || sent.mayHaveArrived === true ? batch : []) {
    if (sent.ok || !ledger.has(topic))
      fields.set(...toTopicField(topic, sent.ok ? warning.told : { level: TOLD_LEVEL.maybe }));
    if (arrivalMs !== undefined) fields.set(arrivalField(topic), arrivalMs);
  }
  return fields;
}
